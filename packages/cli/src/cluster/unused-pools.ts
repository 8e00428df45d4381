/**
 * A pool without an agent is allowed, because the next version may need it. It may be a typo too.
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
