/**
 * Adds coordinators to a cluster that `up` has started with the ones in its data directory. They
 * join one after another, and each copies the whole state.
 */
import { type ClusterMembersView, TriadClient } from "@triad/client";
import type { Say } from "../terminal/progress.ts";
import { ManagedMembers } from "./change-members.ts";
import type { ClusterFiles } from "./cluster-files.ts";
import type { ClusterPlan } from "./plan.ts";

/** @returns the plan with the new members */
export async function addCoordinators(
  count: number,
  plan: ClusterPlan,
  files: ClusterFiles,
  {
    token,
    signal,
    say,
  }: { readonly token: string | undefined; readonly signal: AbortSignal; readonly say: Say },
): Promise<ClusterPlan> {
  const urls = plan.identity.coordinators.map(({ http }) => http);
  const client = await TriadClient.connect({ urls, ...(token === undefined ? {} : { token }) });
  try {
    const members = new ManagedMembers(files, client);
    let view: ClusterMembersView = await client.coordinators();
    while (view.coordinators.length < count) {
      signal.throwIfAborted();
      view = (await members.add(undefined, say)).view;
    }
    const coordinators = view.coordinators.map(({ id, raftId, node, http }) => ({
      id,
      raftId,
      node,
      http,
    }));
    return {
      ...plan,
      identity: { ...plan.identity, coordinators },
      ports: coordinators.map(({ http }) => Number(new URL(http).port)),
    };
  } finally {
    await client.close();
  }
}
