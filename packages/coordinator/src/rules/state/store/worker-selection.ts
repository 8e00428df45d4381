/**
 * Lists the workers that may take a step, by their pools and their versions. The leader chooses among
 * them by their load.
 */

import { getPool, servesPool } from "@triad/protocol";
import type { Member, TaskRecord } from "../records/records.ts";
import type { WorkerRecord } from "../records/worker-records.ts";
import type { StateReader } from "./state-reader.ts";
import { chooseRolloutSide } from "./version-choice.ts";
import { getWorkerVersion, hasAgent, readAgentManifest } from "./version-lookup.ts";

/** The workers that may take a step, in two tiers of preference. */
export interface WorkerSelection {
  /** Workers of the step's own version. */
  readonly own: readonly WorkerRecord[];
  /** Workers that take the step if none of its own version has room. */
  readonly others: readonly WorkerRecord[];
}

/**
 * The workers that may take a step of this agent. Each one's own version names the agent's pool. If
 * a version has no worker, the other one takes its steps, provided that it has the agent. A canary
 * does not get more tasks because the stable version is busy.
 */
export function selectWorkers(
  tx: StateReader,
  agent: string,
  task: TaskRecord,
  member: Member | undefined,
): WorkerSelection {
  const isInPool = (worker: WorkerRecord): boolean =>
    servesPool(worker, getPool(readAgentManifest(tx, getWorkerVersion(tx, worker), agent)));
  const eligibleWorkers = tx
    .workers()
    .filter((worker) => worker.state === "up" && isInPool(worker));
  const rollout = tx.rollout();
  if (rollout === undefined) return { own: eligibleWorkers, others: [] };
  const withAgent = eligibleWorkers.filter((worker) =>
    hasAgent(tx, getWorkerVersion(tx, worker), agent),
  );
  if (withAgent.every((worker) => getWorkerVersion(tx, worker) === rollout.current))
    return { own: withAgent, others: [] };
  const rolloutSide = chooseRolloutSide(tx, rollout, task);
  const hasFailedOnNewVersion = member?.trialFailure?.version === rollout.current;
  const isNew = rolloutSide.isNew && !hasFailedOnNewVersion;
  const version = isNew ? rollout.current : rollout.before;
  const own = withAgent.filter((worker) => getWorkerVersion(tx, worker) === version);
  if (own.length === 0) return { own: withAgent, others: [] };
  return {
    own,
    others:
      isNew && !rolloutSide.isBound
        ? withAgent.filter((worker) => getWorkerVersion(tx, worker) === rollout.before)
        : [],
  };
}
