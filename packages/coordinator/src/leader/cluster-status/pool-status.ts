/**
 * Reports the workers and waiting tasks of each pool, so that an operator sees which pool needs
 * more workers. A pool is a named group of workers for certain agents, such as "gpu".
 *
 * Only the leader knows which agent a task waits for. So it publishes the counts in its status,
 * where the other coordinators read them.
 */
import {
  type ClusterView,
  type CoordinatorStatus,
  getPool,
  limits,
  servesPool,
} from "@triad/protocol";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { addTo } from "../live/step-counts.ts";
import type { WaitingQueue } from "../live/waiting-queue.ts";

type PoolQueues = Pick<CoordinatorStatus, "poolQueues">;

export function countPoolQueues(state: StateReader, queue: WaitingQueue): PoolQueues {
  if (state.team()?.pools === undefined) return {};
  const counts = new Map<string, number>();
  for (const [agent, tasks] of queue.countByAgent())
    addTo(counts, getPool(state.agent(agent)?.manifest), tasks);
  const poolQueues = [...counts].map(([pool, waiting]) => ({ pool, waiting }));
  return { poolQueues: poolQueues.slice(0, limits.POOLS_MAX) };
}

/** @param leader the leader's last status */
export function describePools(
  state: StateReader,
  leader: PoolQueues | undefined,
): Pick<ClusterView, "pools"> {
  const up = state.workers().filter((worker) => worker.state === "up");
  const pools = state.team()?.pools?.map((pool) => ({
    pool,
    workers: up.filter((worker) => servesPool(worker, pool)).length,
    waiting: leader?.poolQueues?.find((queue) => queue.pool === pool)?.waiting ?? 0,
  }));
  return pools === undefined ? {} : { pools };
}
