/**
 * Brings the processes and files of a data directory in line with the cluster's member list. It
 * ends coordinators that have left, starts missing ones, and writes the current members to
 * cluster.json, for the next `up` and for clients that look for an address.
 *
 * - F1: A coordinator is ended only after the leader reports that it has left. The leader does so
 *   when the others can work without it.
 * - F2: A coordinator that is still joining is left alone.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { ClusterMembersView, ClusterMemberView } from "@triad/client";
import { readJson } from "../files/durable-file.ts";
import type { Supervisor } from "../supervisor/supervisor.ts";
import { coordinatorChild } from "./cluster-children.ts";
import type { ClusterFiles, ClusterIdentity, CoordinatorIdentity } from "./cluster-files.ts";
import { endJoiner, readJoiners } from "./joiners.ts";
import { type ClusterPlan, readPlan } from "./plan.ts";
import { membersView } from "./readiness.ts";

export interface FollowOptions {
  readonly supervisor: Supervisor;
  readonly files: ClusterFiles;
  readonly token: string | undefined;
  readonly log: (line: string) => void;
}

export async function followMembers({
  supervisor,
  files,
  token,
  log,
}: FollowOptions): Promise<void> {
  const identity = files.readIdentity();
  if (identity === undefined || supervisor.state.stopping) return;
  // Must be read before the leader is asked: a joiner that had joined by now and is missing from
  // the answer was removed.
  // A joiner is a coordinator that is being added. `endJoiner` deletes only the file that announces
  // it.
  const joiners = readJoiners(files).map((joiner) => ({
    joiner,
    hadJoined: existsSync(join(files.storeFolder(joiner.id), "identity.json")),
  }));
  const view = await fetchMembers(identity, token);
  if (view === undefined || supervisor.state.stopping) return;
  const roleOf = (id: string): ClusterMemberView["role"] | undefined =>
    view.coordinators.find((one) => one.id === id)?.role;
  for (const { joiner, hadJoined } of joiners) {
    const role = roleOf(joiner.id);
    if (role === "voter" || (role === undefined && hadJoined)) endJoiner(files, joiner.id);
  }
  // `change` counts the membership changes. Without any, the processes and files are still right.
  if (view.change === 0) return;
  const localMembers = view.coordinators.filter((member) => isLocalMember(files, identity, member));
  writeMembers(files, identity, localMembers);
  const joining = new Set(readJoiners(files).map(({ id }) => id)); // F2
  const plan = readPlan(files);
  for (const { name } of supervisor.active("coordinator")) {
    if (roleOf(name) !== undefined || joining.has(name)) continue;
    log(
      `${name} has left the cluster and is stopping; you can delete its folder ${files.storeFolder(name)}`,
    );
    supervisor.remove(name).catch((error: unknown) => log(String(error)));
  }
  addMissing(supervisor, plan, files, localMembers);
}

function addMissing(
  supervisor: Supervisor,
  plan: ClusterPlan,
  files: ClusterFiles,
  localMembers: readonly CoordinatorIdentity[],
): void {
  for (const { id, http } of localMembers) {
    if (!supervisor.names.has(id))
      supervisor.add(coordinatorChild(plan, files, { id, port: Number(new URL(http).port) }));
  }
}

async function fetchMembers(
  { coordinators }: ClusterIdentity,
  token: string | undefined,
): Promise<ClusterMembersView | undefined> {
  for (const { http } of coordinators) {
    const view = await membersView(http, token);
    if (view !== undefined) return view;
  }
  return undefined;
}

/**
 * A member on another machine has no folder here. A member whose folder was lost is still listed in
 * cluster.json.
 */
function isLocalMember(
  files: ClusterFiles,
  identity: ClusterIdentity,
  { id, node }: CoordinatorIdentity,
): boolean {
  if (identity.coordinators.some((one) => one.node === node)) return true;
  return ["identity.json", "joining.json"].some((name) => {
    const value = readJson(join(files.storeFolder(id), name));
    return typeof value === "object" && value !== null && "node" in value && value.node === node;
  });
}

function writeMembers(
  files: ClusterFiles,
  identity: ClusterIdentity,
  localMembers: readonly CoordinatorIdentity[],
): void {
  // `up` decides the addresses and the coordinators report them to the cluster, so the local
  // address wins over the reported one.
  const addressOf = ({ node, http }: CoordinatorIdentity): string =>
    identity.coordinators.find((one) => one.node === node)?.http ?? http;
  const coordinators = localMembers.map((member) => ({
    id: member.id,
    raftId: member.raftId,
    node: member.node,
    http: addressOf(member),
  }));
  if (!existsSync(files.clusterFile)) return; // removed meanwhile: do not create it again
  if (
    coordinators.length > 0 &&
    JSON.stringify(coordinators) !== JSON.stringify(identity.coordinators)
  )
    files.writeIdentity({ cluster: identity.cluster, coordinators });
}
