/**
 * Returns a warning about workers whose pool no agent uses. Such a pool is allowed, because the
 * next version of the team may need it, but its name may also be a typo.
 */
import { type ClusterView, DEFAULT_POOL, servesPool } from "@triad/protocol/words";

export function describeUnusedPools({ pools = [], workers }: ClusterView): string | undefined {
  const known = [DEFAULT_POOL, ...pools.map(({ pool }) => pool)];
  const idle = workers.filter(
    (worker) => worker.state === "up" && !known.some((pool) => servesPool(worker, pool)),
  );
  if (idle.length === 0) return undefined;
  return `no agent has the pool of ${idle.map(({ id, pools: own }) => `${id} (${own})`).join(", ")}`;
}
