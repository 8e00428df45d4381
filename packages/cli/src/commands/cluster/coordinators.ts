/**
 * `triad coordinators …` and `triad scale coordinators N`: list the cluster's members and change
 * them while it runs.
 */
import type { ClusterMembersView, ClusterMemberView, TriadClient } from "@triad/client";
import { isAlive } from "@triad/coordinator/process-identity";
import { limits, plural, TriadError } from "@triad/protocol/words";
import { describe, ManagedMembers } from "../../cluster/change-members.ts";
import { ClusterFiles } from "../../cluster/cluster-files.ts";
import { type ClusterFlags, connectCluster } from "../../connection/connect.ts";
import { readConfigFile, resolveSettings } from "../../settings/configuration.ts";
import { dataDir } from "../../settings/settings.ts";
import { parseIntegerInRange } from "../../settings/values.ts";
import { readState } from "../../supervisor/state-file.ts";
import { EXIT } from "../../terminal/exit-code.ts";
import { data, json, note, styled, table } from "../../terminal/output.ts";
import { withProgress } from "../../terminal/progress.ts";

type Flags = ClusterFlags & { readonly json?: boolean };
type ManagedFlags = Pick<Flags, "dataDir" | "json">;

export async function runCoordinatorsList(flags: Flags): Promise<number> {
  const client = await connectCluster(flags);
  const view = await client.coordinators();
  if (flags.json === true) json(view);
  else {
    const rows = view.coordinators.map((one) => [
      one.id,
      formatRole(one, view),
      one.live ? "up" : styled("red", "down"),
      one.http,
      one.node,
    ]);
    data(table(["COORDINATOR", "ROLE", "STATE", "HTTP", "NODE"], rows, { optional: ["NODE"] }));
  }
  await client.close();
  return EXIT.done;
}

function formatRole(
  { id, role, catchUp, replaces }: ClusterMemberView,
  { leader }: ClusterMembersView,
): string {
  if (id === leader) return styled("green", "leader");
  if (role === "voter") return "voter";
  return `learner${replaces === undefined ? "" : ` for ${replaces}`}${catchUp === undefined ? "" : ` (${describe(id, catchUp)})`}`;
}

export async function runCoordinatorsAdd(flags: ManagedFlags): Promise<number> {
  return runMembershipChange(
    flags,
    "adding a coordinator",
    async (members, say) => (await members.add(undefined, say)).view,
  );
}

export async function runCoordinatorsReplace(id: string, flags: ManagedFlags): Promise<number> {
  return runMembershipChange(
    flags,
    `replacing ${id}`,
    async (members, say) => (await members.add(id, say)).view,
  );
}

/**
 * Works on any cluster. If `triad up` does not manage it, the operator must end the removed
 * coordinator's process.
 */
export async function runCoordinatorsRemove(
  id: string,
  flags: Flags & { readonly force?: boolean },
): Promise<number> {
  const force = flags.force === true;
  if (
    flags.url === undefined &&
    flags.nats === undefined &&
    (await managedFiles(flags)) !== undefined
  )
    return runMembershipChange(flags, `removing ${id}`, (members, say) =>
      members.remove(id, force, say),
    );
  const client = await connectCluster(flags);
  report(await client.removeCoordinator(id, { force }), flags.json === true);
  await client.close();
  return EXIT.done;
}

export async function runScaleCoordinators(
  countText: string,
  flags: ManagedFlags,
): Promise<number> {
  const count = parseIntegerInRange(countText, 1, limits.COORDINATORS_MAX);
  if (!count.ok) throw new TriadError("TRIAD_USAGE", `scale coordinators: N ${count.problem}`);
  return runMembershipChange(
    flags,
    `scaling to ${plural(count.value, "coordinator")}`,
    async (members, say, client) => {
      let view = await client.coordinators();
      while (view.coordinators.length < count.value)
        view = (await members.add(undefined, say)).view;
      while (view.coordinators.length > count.value)
        view = await members.remove(chooseCoordinatorToRemove(view), false, say);
      return view;
    },
  );
}

/**
 * Chooses the coordinator to remove: one that is down first, then the newest. The leader comes
 * last, because it would have to hand over its leadership.
 */
function chooseCoordinatorToRemove({ coordinators, leader }: ClusterMembersView): string {
  const cost = ({ id, live }: ClusterMemberView): number => (id === leader ? 2 : live ? 1 : 0);
  return coordinators.toSorted((a, b) => cost(a) - cost(b) || b.raftId - a.raftId)[0]!.id;
}

type Change = (
  members: ManagedMembers,
  say: (line: string) => void,
  client: TriadClient,
) => Promise<ClusterMembersView>;

async function runMembershipChange(
  flags: ManagedFlags,
  title: string,
  run: Change,
): Promise<number> {
  const files = await managedFiles(flags);
  if (files === undefined) {
    throw new TriadError(
      "TRIAD_CLUSTER_UNREACHABLE",
      "no cluster started by `triad up` is running here; if you start coordinators by hand, run `triad coordinator --join` on the new one's machine (see docs/production/backups.md)",
    );
  }
  const client = await connectCluster({ dataDir: files.dataDir });
  const view = await withProgress(title, (say) =>
    run(new ManagedMembers(files, client), say, client),
  );
  report(view, flags.json === true);
  await client.close();
  return EXIT.done;
}

/** Undefined if no supervisor of `triad up` runs on the data directory. */
async function managedFiles(flags: ManagedFlags): Promise<ClusterFiles | undefined> {
  const settingFlags = flags.dataDir === undefined ? {} : { dataDir: flags.dataDir };
  const settings = resolveSettings(
    { dataDir },
    { flags: settingFlags, env: process.env, file: await readConfigFile(process.cwd()) },
  );
  const files = new ClusterFiles(settings.dataDir);
  const state = readState(files.stateFile);
  return state !== undefined && isAlive(state.supervisor) ? files : undefined;
}

function report(view: ClusterMembersView, asJson: boolean): void {
  const voters = view.coordinators.filter(({ role }) => role === "voter");
  const majority = Math.floor(voters.length / 2) + 1;
  if (asJson) json(view);
  else
    data(
      `${plural(voters.length, "coordinator votes", "coordinators vote")}: ${voters.map(({ id }) => id).join(" ")}; ${voters.length - majority} of them may fail at the same time`,
    );
  if (voters.length % 2 === 0)
    note(
      `an even number tolerates no more failures than ${voters.length - 1}: ${majority} of ${voters.length} must be up`,
    );
}
