/**
 * What this coordinator knows about the cluster: the last status of every other coordinator, and
 * the workers and tasks in its own state. It never asks the leader, so it also answers while there
 * is none. It also compares state hashes: a coordinator whose hash is not the majority's must stop.
 */
import {
  type ClusterView,
  type CoordinatorStatus,
  type CoordinatorView,
  type HealthView,
  type Heartbeat,
  type LevelStatus,
  limits,
} from "@triad/protocol";
import { isDiskFull } from "@triad/protocol/words";
import { iso } from "../../iso-time.ts";
import type { Clock } from "../../ports.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import type { LiveIndex } from "../live/live-index.ts";
import { findBottleneck } from "./bottleneck.ts";
import type { ClusterTime } from "./cluster-time.ts";
import { describePools } from "./pool-status.ts";
import { listVersionFaults } from "./version-faults.ts";
import { WorkerCrashes } from "./worker-crashes.ts";

export interface PeerAddress {
  readonly id: string;
  readonly http: string;
  readonly role?: "voter" | "learner";
}

interface ReceivedStatus {
  readonly status: CoordinatorStatus;
  readonly atMs: number;
}

interface WorkerLoad {
  readonly lagMs: number;
  readonly busyRatio: number | undefined;
  readonly atMs: number;
}

/** A status older than this no longer tells a coordinator's role. */
const STATUS_FRESH_MS = 1_500;
/** Stands in for the report of the first release, which knew no feature levels. */
const FIRST_RELEASE: LevelStatus = { supports: 0, holds: false, asks: false };
/** Limits the workers whose lag is remembered, because worker ids come from outside. */
const WORKER_LOADS_MAX = 1_024;

export interface ClusterViewPorts {
  readonly cluster: string;
  /** The current members. */
  readonly peers: readonly PeerAddress[];
  readonly state: StateReader;
  readonly index: LiveIndex;
  readonly clock: Clock;
  readonly time: Pick<ClusterTime, "hear">;
  /** Builds this coordinator's current status. */
  readonly own: () => CoordinatorStatus;
  readonly readLoadError?: (() => string | undefined) | undefined;
  readonly level: () => number;
  readonly retention?: { readonly expiringChats: ClusterView["expiringChats"] };
}

export class ClusterKnowledge {
  private readonly ports: ClusterViewPorts;
  private readonly statuses = new Map<string, ReceivedStatus>();
  /** Coordinator id → the index of its last counted difference. */
  private readonly differedAt = new Map<string, number>();
  private readonly workerLoads = new Map<string, WorkerLoad>();
  private readonly workerCrashes = new WorkerCrashes();

  private readonly startedMs: number;
  /** When another coordinator last knew a leader. */
  private leaderKnownAtMs: number | undefined;

  constructor(ports: ClusterViewPorts) {
    this.ports = ports;
    this.startedMs = ports.clock.monotonicMs();
  }

  /**
   * Records a status that a peer has published. Its `checkIndex` and `checkHash` are the log index
   * and the state hash of a checkpoint.
   */
  hear(status: CoordinatorStatus): void {
    if (!this.ports.peers.some((peer) => peer.id === status.id)) return;
    if (status.clockMs !== undefined) this.ports.time.hear(status.id, status.clockMs);
    if (status.leader !== "") this.leaderKnownAtMs = this.ports.clock.monotonicMs();
    this.statuses.set(status.id, { status, atMs: this.ports.clock.monotonicMs() });
  }

  /** The statuses of coordinators that are still members. */
  private listPeerStatuses(): readonly (readonly [string, ReceivedStatus])[] {
    const members = new Set(this.ports.peers.map(({ id }) => id));
    return [...this.statuses].filter(([id]) => members.has(id));
  }

  /** Remembers the worker's lag. It is lost when this process ends. */
  heartbeat({ worker, lagMs, busyRatio }: Heartbeat): void {
    this.workerLoads.set(worker, { lagMs, busyRatio, atMs: this.ports.clock.monotonicMs() });
    const oldest = this.workerLoads.keys().next();
    if (this.workerLoads.size > WORKER_LOADS_MAX && !oldest.done)
      this.workerLoads.delete(oldest.value);
  }

  health(): HealthView {
    const nowMs = this.ports.clock.monotonicMs();
    const localStatus = this.ports.own();
    const statuses = [localStatus, ...this.listPeerStatuses().map(([, { status }]) => status)];
    const freshLoads = [...this.workerLoads].filter(
      ([, { atMs }]) => nowMs - atMs <= STATUS_FRESH_MS,
    );
    return {
      checks: Object.fromEntries(
        statuses.map(({ id, checkIndex, checkHash }) => [
          id,
          { index: checkIndex, hash: checkHash },
        ]),
      ),
      lagMs: Object.fromEntries(freshLoads.map(([worker, { lagMs }]) => [worker, lagMs])),
    };
  }

  /**
   * True if at least three coordinators, this one included, reported a hash for the same index and
   * this coordinator's hash has no majority.
   * @param ownChecks index → own hash.
   */
  divergesFromMajority(ownChecks: ReadonlyMap<number, string>): boolean {
    const reports = this.listPeerStatuses()
      .map(([, { status }]) => status)
      .filter((status) => status.checkIndex > 0);
    for (const [index, localHash] of ownChecks) {
      const hashes = reports
        .filter((status) => status.checkIndex === index)
        .map((status) => status.checkHash);
      const all = [localHash, ...hashes];
      if (all.length < 3) continue;
      // This coordinator is in the minority, or no hash has a majority. In both cases it must not
      // serve writes.
      if (all.filter((hash) => hash === localHash).length * 2 <= all.length) return true;
    }
    return false;
  }

  /**
   * Counts coordinators whose hash differs from this one's, once per coordinator and index. The
   * same status is looked at many times, and the last one of a coordinator that is gone stays
   * forever. The result does not say who is right.
   */
  newDifferences(ownChecks: ReadonlyMap<number, string>): number {
    let differenceCount = 0;
    for (const [id, { status }] of this.listPeerStatuses()) {
      const { checkIndex, checkHash } = status;
      const localHash = checkIndex > 0 ? ownChecks.get(checkIndex) : undefined;
      if (
        localHash === undefined ||
        localHash === checkHash ||
        this.differedAt.get(id) === checkIndex
      )
        continue;
      this.differedAt.set(id, checkIndex);
      differenceCount++;
    }
    return differenceCount;
  }

  /**
   * Each coordinator's report on feature levels, or undefined if it has not been heard from lately.
   */
  levels(): readonly { readonly id: string; readonly levels: LevelStatus | undefined }[] {
    const nowMs = this.ports.clock.monotonicMs();
    const localStatus = this.ports.own();
    return this.ports.peers.map(({ id }) => {
      const received = this.statuses.get(id);
      const status =
        id === localStatus.id
          ? localStatus
          : received !== undefined && nowMs - received.atMs <= STATUS_FRESH_MS
            ? received.status
            : undefined;
      return { id, levels: status === undefined ? undefined : (status.levels ?? FIRST_RELEASE) };
    });
  }

  /**
   * Whether new work must be rejected because the disks are full. This runs for each new task, so
   * the usual case avoids building the cluster's view.
   */
  isDiskFull(ownIsFull: boolean): boolean {
    let isAnyFull = ownIsFull;
    for (const { status } of this.statuses.values()) isAnyFull ||= status.disk?.isFull === true;
    return isAnyFull && isDiskFull(this.view());
  }

  view(): ClusterView {
    const nowMs = this.ports.clock.monotonicMs();
    const localStatus = this.ports.own();
    const statusById = new Map<string, ReceivedStatus>(this.listPeerStatuses());
    statusById.set(localStatus.id, { status: localStatus, atMs: nowMs });
    const freshStatuses = [...statusById.values()]
      .filter(({ atMs }) => nowMs - atMs <= STATUS_FRESH_MS)
      .map(({ status }) => status);
    const term = Math.max(0, ...freshStatuses.map((status) => status.term));
    const ofNewestTerm = freshStatuses.filter((status) => status.term === term);
    // A paused leader of an older term still believes that it leads. Only the highest term counts.
    const leader =
      ofNewestTerm.find((status) => status.role === "leader")?.id ??
      ofNewestTerm.find((status) => status.leader !== "")?.leader ??
      "";
    const { state } = this.ports;
    const team = state.team()?.name;
    const outages = this.ports.index.outages.summaries
      .slice(0, limits.MODEL_LINES_SHOWN)
      .map((line) => ({ ...line, since: new Date(line.since).toISOString() }));
    const { awaitingSignals, stops } = this.ports.index.open;
    const callFailures = this.ports.index.calls.listFailures(state, this.ports.clock.wallMs());
    const versionFaults = listVersionFaults(state, this.ports.clock.wallMs());
    // Set if many recent messages were in a language that the router can't read.
    const unreadTexts = this.ports.index.texts.unread.summary;
    const leaderStatus = ofNewestTerm.find((status) => status.id === leader);
    const { expiringChats } = this.ports.retention ?? {};
    const { models = [] } = leaderStatus ?? {};
    const view: ClusterView = {
      cluster: this.ports.cluster,
      ...(team === undefined ? {} : { team }),
      defaults: "1.1",
      level: this.ports.level(),
      leader: leader === "" ? null : leader,
      ...(leader === ""
        ? {
            noLeaderSince: iso(
              this.ports.clock.wallMs() - (nowMs - (this.leaderKnownAtMs ?? this.startedMs)),
            ),
          }
        : {}),
      term,
      coordinators: this.ports.peers.map((peer) =>
        this.describeCoordinator(peer, statusById.get(peer.id), nowMs, leader),
      ),
      workers: this.describeWorkers(),
      tasks: this.countTasks(),
      ...describePools(state, leaderStatus),
      ...(models.length === 0 ? {} : { models }),
      ...(outages.length === 0 ? {} : { outages }),
      ...(stops.size > 0 && { stoppedTasks: stops.size }),
      ...(awaitingSignals > 0 && { awaitingSignals }),
      ...(callFailures.length === 0 ? {} : { callFailures }),
      ...(versionFaults.length > 0 && { versionFaults }),
      ...(unreadTexts && { unreadTexts }),
      ...(expiringChats && { expiringChats }),
      ...(state.meta().unlistedChatsAfter !== undefined && { isListingChats: true }),
    };

    const loadError = this.ports.readLoadError?.();
    if (loadError !== undefined) {
      return { ...view, loadError };
    }
    const { isBehind = false, lacksPlaces = false } = leaderStatus?.load ?? {};
    const lacksWorkers =
      this.ports.index.waiting().size > 0 && !view.workers.some((one) => one.state === "up");
    const bottleneck = findBottleneck(view, { isBehind, lacksPlaces: lacksPlaces || lacksWorkers });
    return bottleneck === undefined ? view : { ...view, bottleneck };
  }

  private describeCoordinator(
    peer: PeerAddress,
    received: ReceivedStatus | undefined,
    nowMs: number,
    leader: string,
  ): CoordinatorView {
    const { status, atMs = this.startedMs } = received ?? {};
    const isFresh = received !== undefined && nowMs - atMs <= STATUS_FRESH_MS;
    // A deposed leader that still claims to lead is shown as a follower.
    const role = !isFresh
      ? "down"
      : peer.id === leader
        ? "leader"
        : status?.role === "leader"
          ? "follower"
          : (status?.role ?? "down");
    const { startedAt, crashed = false, log, copyProblem } = status?.run ?? {};
    const disk = isFresh ? status?.disk : undefined;
    return {
      id: peer.id,
      pid: status?.pid ?? null,
      role,
      term: status?.term ?? 0,
      commitIndex: status?.commitIndex ?? 0,
      appliedIndex: status?.appliedIndex ?? 0,
      http: peer.http,
      stateHash: status?.stateHash ?? "",
      ...(status === undefined ? {} : { supportsLevel: status.levels?.supports ?? 0 }),
      ...(peer.role === "learner" ? { learner: true } : {}),
      ...(startedAt === undefined ? {} : { startedAt: iso(startedAt) }),
      ...(isFresh && status?.load && { busyRatio: status.load.busyRatio }),
      ...(crashed ? { crashed } : {}),
      ...(copyProblem === undefined || !isFresh ? {} : { copyProblem }),
      ...(disk === undefined
        ? {}
        : { diskFreeBytes: disk.freeBytes, ...(disk.isFull ? { diskFull: true } : {}) }),
      ...(disk?.fullInDays !== undefined && { diskFullInDays: disk.fullInDays }),
      ...(disk?.snapshotFitsDays !== undefined && { snapshotFitsDays: disk.snapshotFitsDays }),
      ...(disk?.erasureBytesPerDay !== undefined && {
        erasureBytesPerDay: disk.erasureBytesPerDay,
      }),
      ...(log === undefined ? {} : { log }),
      ...(isFresh ? {} : { downSince: iso(this.ports.clock.wallMs() - (nowMs - atMs)) }),
    };
  }

  private describeWorkers(): ClusterView["workers"] {
    const tx = this.ports.state;
    const agents = tx.team()?.agents.length ?? 0;
    const crashes = this.workerCrashes.read(tx);
    return tx.workers().map(({ id, pid, state, threads, http, version, pools, down }) => ({
      id,
      pid,
      state,
      threads,
      agents,
      inFlight: this.ports.index.getAssignedSteps(id).size,
      http,
      ...(version === undefined ? {} : { version }),
      ...(state !== "down" && this.describeLoad(id)),
      ...(pools && { pools: [...pools] }),
      ...(down === undefined ? {} : { downSince: iso(down.at), lost: down.isLost }),
      ...(crashes.has(id) && { crashedAt: iso(crashes.get(id)!) }),
    }));
  }

  private describeLoad(worker: string): { readonly busyRatio?: number } {
    const { busyRatio } = this.workerLoads.get(worker) ?? {};
    return busyRatio === undefined ? {} : { busyRatio };
  }

  private countTasks(): ClusterView["tasks"] {
    const { running, ended } = this.ports.state.meta();
    return { running, ...ended };
  }
}
