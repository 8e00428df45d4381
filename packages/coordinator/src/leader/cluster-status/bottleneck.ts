/** Says what limits a cluster now, and so whether more workers would help. Pure. */
import { type ClusterView, type CoordinatorStatus, servesPool } from "@triad/protocol";

/** The shipped alerts have the same limits. */
const COORDINATOR_BUSY = 0.8;
const WORKERS_BUSY = 0.7;

/**
 * `isBehind`: commands queue up at the leader. `lacksPlaces`: tasks wait for a slot on a worker.
 */
type LeaderLoad = Omit<NonNullable<CoordinatorStatus["load"]>, "busyRatio">;

export function findBottleneck(view: ClusterView, load: LeaderLoad): ClusterView["bottleneck"] {
  const coordinators = view.coordinators.filter(
    ({ id, learner, busyRatio = 0 }) =>
      (busyRatio > COORDINATOR_BUSY && learner !== true) || (id === view.leader && load.isBehind),
  );
  if (coordinators.length > 0) {
    return { kind: "coordinator", names: coordinators.map(({ id }) => id) };
  }

  // Models are checked before workers: a step that waits for a model keeps its slot, so full
  // workers may only be a consequence. Queues named "key …" belong to tools, and are left out
  // because they may contain the names of users.
  const { models = [], pools = [], workers } = view;
  const limited = models.filter(({ model, waiting }) => waiting > 0 && !model.startsWith("key "));
  if (limited.length > 0) {
    return { kind: "model", names: limited.map(({ model }) => model) };
  }

  const fullPools = pools.filter(
    ({ pool, waiting }) =>
      (waiting > 0 && load.lacksPlaces) || areBusy(workers.filter((one) => servesPool(one, pool))),
  );
  if (fullPools.length > 0 || load.lacksPlaces || areBusy(workers)) {
    return { kind: "workers", names: fullPools.map(({ pool }) => pool) };
  }
  return undefined;
}

function areBusy(workers: ClusterView["workers"]): boolean {
  const ratios = workers.flatMap(({ state, busyRatio }) =>
    state === "up" ? (busyRatio ?? []) : [],
  );
  return ratios.reduce((sum, ratio) => sum + ratio, 0) > WORKERS_BUSY * ratios.length;
}
