/**
 * Adds and removes members of a cluster that `triad up` manages, and reports the progress. This is
 * the command's side only: the leader and the supervisor finish a change even if the command ends
 * early.
 */
import { setTimeout as pause } from "node:timers/promises";
import type {
  CatchUpView,
  ClusterMembersView,
  ClusterMemberView,
  TriadClient,
} from "@triad/client";
import { isAlive } from "@triad/coordinator/process-identity";
import { limits, messageOf, plural, TriadError } from "@triad/protocol/words";
import { portFree } from "../nats/ports.ts";
import { signal } from "../processes/cluster-processes.ts";
import { PORT_MAX } from "../settings/settings.ts";
import { readLastError } from "../supervisor/log-file.ts";
import { type ChildState, readState, type SupervisorState } from "../supervisor/state-file.ts";
import type { Say } from "../terminal/progress.ts";
import type { ClusterFiles } from "./cluster-files.ts";
import { claimJoiner, endJoiner, type Joiner } from "./joiners.ts";
import { readPlan } from "./plan.ts";

const POLL_MS = 200;
/** Time to start, connect and be accepted as a learner. Catching up has no limit. */
const START_MS_MAX = 60_000;
/** A process that died this often in a row will not recover by waiting. */
const CRASH_LOOP_DEATHS = 5;
/** Time for the supervisor to end the process of a removed coordinator, or to note a new one. */
const END_MS_MAX = 20_000;

export class ManagedMembers {
  private readonly files: ClusterFiles;
  private readonly client: TriadClient;

  constructor(files: ClusterFiles, client: TriadClient) {
    this.files = files;
    this.client = client;
  }

  /**
   * Starts a coordinator. Returns when it votes and, if it replaces another one, when that one has
   * left.
   */
  async add(
    replaces: string | undefined,
    say: Say,
  ): Promise<{ readonly id: string; readonly view: ClusterMembersView }> {
    const before = await this.client.coordinators();
    const joiner = await this.planJoiner(before, replaces);
    // The supervisor reads the joiner's file on SIGHUP, and starts its process.
    claimJoiner(this.files, joiner);
    signal(this.requireSupervisor().supervisor, "SIGHUP");
    try {
      const view = await this.waitUntilJoined(joiner, say);
      await this.waitUntilInClusterFile(joiner.id);
      endJoiner(this.files, joiner.id);
      return { id: joiner.id, view };
    } catch (error) {
      if (error instanceof TriadError && error.code === "TRIAD_JOIN_FAILED")
        await this.cancelJoin(joiner.id);
      throw error;
    }
  }

  /** Returns when the cluster has removed the coordinator and its process has ended. */
  async remove(id: string, force: boolean, say: Say): Promise<ClusterMembersView> {
    assertMember(await this.client.coordinators(), id);
    const view = await this.client.removeCoordinator(id, { force });
    endJoiner(this.files, id);
    say(`${id} has left the cluster and is stopping`);
    const until = performance.now() + END_MS_MAX;
    while (this.findChild(id) !== undefined && performance.now() < until) await pause(POLL_MS);
    return view;
  }

  /** Chooses a free name, and the lowest free port from the cluster's first port on. */
  private async planJoiner(
    view: ClusterMembersView,
    replaces: string | undefined,
  ): Promise<Joiner> {
    const { coordinators } = view;
    const joining = coordinators.find(({ role }) => role === "learner");
    if (joining !== undefined)
      throw new TriadError(
        "TRIAD_MEMBERS_CHANGING",
        `${joining.id} is still joining the cluster; wait until it votes, or cancel with \`triad coordinators remove ${joining.id}\``,
      );
    if (replaces !== undefined) assertMember(view, replaces);
    if (replaces === undefined && coordinators.length >= limits.COORDINATORS_MAX)
      throw new TriadError(
        "TRIAD_MEMBERS_MAX",
        `the cluster has ${coordinators.length} coordinators, the maximum`,
      );
    const { host } = readPlan(this.files);
    const usedPorts = new Set(coordinators.map(({ http }) => Number(new URL(http).port)));
    let port = Math.min(...usedPorts);
    while (usedPorts.has(port) || !(await portFree(host, port))) {
      port++;
      if (port > PORT_MAX)
        throw new TriadError(
          "TRIAD_PORT_TAKEN",
          `no port above ${Math.min(...usedPorts)} is free on ${host}`,
        );
    }
    return { id: this.freeId(coordinators), port, ...(replaces === undefined ? {} : { replaces }) };
  }

  /**
   * Never reuses the name of an earlier coordinator: someone may still need to look into its
   * folder.
   */
  private freeId(coordinators: readonly ClusterMemberView[]): string {
    let n = Math.max(...coordinators.map(({ raftId }) => raftId)) + 1;
    while (coordinators.some(({ id }) => id === `c${n}`) || this.files.hasStore(`c${n}`)) n++;
    return `c${n}`;
  }

  private async waitUntilJoined({ id, replaces }: Joiner, say: Say): Promise<ClusterMembersView> {
    const startedAt = performance.now();
    for (;;) {
      const view = await this.fetchMembers();
      const member = view?.coordinators.find((one) => one.id === id);
      if (view !== undefined && member?.role === "voter") {
        const hasLeft =
          replaces === undefined || !view.coordinators.some((one) => one.id === replaces);
        if (hasLeft && (replaces === undefined || this.findChild(replaces) === undefined))
          return view;
        say(
          hasLeft
            ? `${replaces} has left the cluster and is stopping`
            : `${id} votes now; ${replaces} is leaving`,
        );
      } else {
        this.assertNoCrashLoop(
          id,
          member === undefined && performance.now() - startedAt > START_MS_MAX,
        );
        say(member?.catchUp === undefined ? `${id} is starting` : describe(id, member.catchUp));
      }
      await pause(POLL_MS);
    }
  }

  /** Undefined while there is no leader; the caller asks again. */
  private async fetchMembers(): Promise<ClusterMembersView | undefined> {
    this.requireSupervisor();
    try {
      return await this.client.coordinators();
    } catch (error) {
      if (error instanceof TriadError && error.retryable) return undefined;
      throw error;
    }
  }

  private assertNoCrashLoop(id: string, isLate: boolean): void {
    const child = this.findChild(id);
    const isPermanent =
      child !== undefined && (child.lastDeath === "final" || child.deaths >= CRASH_LOOP_DEATHS);
    if (!isPermanent && !isLate) return;
    const log = this.files.logFile(id);
    const lastError = readLastError(log);
    const why = isPermanent ? "cannot start" : `did not join within ${START_MS_MAX / 1_000} s`;
    throw new TriadError(
      "TRIAD_JOIN_FAILED",
      `${id} ${why}${lastError === undefined ? "" : `: ${lastError}`} (log: ${log})`,
    );
  }

  private async cancelJoin(id: string): Promise<void> {
    endJoiner(this.files, id);
    try {
      await this.client.removeCoordinator(id);
    } catch (error) {
      // Either it never became a member, or there is no leader. In the second case it stays listed
      // as joining.
      if (!(error instanceof TriadError)) throw new Error(messageOf(error));
    }
  }

  /**
   * The supervisor writes the members to cluster.json a moment later. Without a new voter, the next
   * `up` may find no majority.
   */
  private async waitUntilInClusterFile(id: string): Promise<void> {
    const until = performance.now() + END_MS_MAX;
    while (!this.files.readIdentity()?.coordinators.some((one) => one.id === id)) {
      this.requireSupervisor();
      if (performance.now() > until)
        throw new TriadError(
          "TRIAD_MEMBERS_CHANGING",
          `${id} votes, but ${this.files.clusterFile} does not list it yet; don't stop the cluster until it does (log: ${this.files.logFile("supervisor")})`,
        );
      await pause(POLL_MS);
    }
  }

  private findChild(id: string): ChildState | undefined {
    return readState(this.files.stateFile)?.children.find(({ name }) => name === id);
  }

  private requireSupervisor(): SupervisorState {
    const state = readState(this.files.stateFile);
    if (state !== undefined && isAlive(state.supervisor)) return state;
    throw new TriadError(
      "TRIAD_CLUSTER_UNREACHABLE",
      `the cluster in ${this.files.dataDir} was stopped in the meantime`,
    );
  }
}

function assertMember({ coordinators }: ClusterMembersView, id: string): void {
  if (coordinators.some((one) => one.id === id)) return;
  throw new TriadError(
    "TRIAD_COORDINATOR_NOT_FOUND",
    `${id} is not a coordinator of this cluster; its coordinators are ${coordinators.map((one) => one.id).join(", ")}`,
  );
}

const MB = 1_000_000;

/** `c4 catches up: 3.1 of 12.0 MB` */
export function describe(
  id: string,
  { bytes, bytesTotal, entriesLeft, outputsLeft }: CatchUpView,
): string {
  if (bytesTotal > 0)
    return `${id} is catching up: ${(bytes / MB).toFixed(1)} of ${(bytesTotal / MB).toFixed(1)} MB`;
  if (entriesLeft > 0)
    return `${id} is catching up: ${plural(entriesLeft, "entry", "entries")} left`;
  return outputsLeft === null || outputsLeft === 0
    ? `${id} has caught up`
    : `${id} is fetching large outputs: ${outputsLeft} left`;
}
