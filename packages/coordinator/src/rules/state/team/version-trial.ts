/**
 * Tests a new version of the team while workers of the previous one run. Each agent has its own
 * trial, because one that works says nothing about the model or the code of another.
 *
 * - T1: An agent passes with a successful step that only the new version has run. If it has
 *   instructions, its model must have answered in that step. A replayed answer proves nothing.
 * - T2: Until then, the previous version repeats each step that it fails, at no cost for the task.
 * - T3: Until any agent has passed, each failure counts. Afterwards only confirmed ones do: the
 *   repeat has succeeded, or the previous version lacks the agent.
 * - T4: After VERSION_TRIES failures that count, the previous version takes over again.
 */

import { kindOf, limits, type StepFinished, type TaskError } from "@triad/protocol";
import { keys } from "../records/keys.ts";
import type { Member, TaskRecord } from "../records/records.ts";
import type { VersionTrial } from "../records/version-records.ts";
import type { Application } from "../store/application.ts";
import { isInGuardrailStep } from "../store/guardrail-state.ts";
import { noteHistory } from "../store/history.ts";
import type { StateReader } from "../store/state-reader.ts";
import {
  findVersionByWorkerId,
  getWorkerVersion,
  hasAgent,
  isOnTrial,
  selectWorkers,
} from "../store/version-choice.ts";
import { setCurrentVersion } from "./versions.ts";

const REASON_LENGTH = 512;

const hasWorkerUp = (tx: StateReader, version: string | undefined): boolean =>
  tx.workers().some((worker) => worker.state === "up" && getWorkerVersion(tx, worker) === version);

/** Whether the version was taken back, and the one that has replaced it still runs. */
export function isRejected(tx: StateReader, version: string | undefined): boolean {
  const { takenBack, current } = tx.rollout() ?? {};
  return takenBack !== undefined && takenBack.version === version && hasWorkerUp(tx, current);
}

/** Whether the version has failures that count, while a good one runs. It is not ready then. */
export function isVersionFailing(tx: StateReader, version: string): boolean {
  const { current, before, trial } = tx.rollout() ?? {};
  if (version !== current) return isRejected(tx, version);
  return trial !== undefined && trial.failures > 0 && hasWorkerUp(tx, before);
}

/** Call this when a step has succeeded in any version, with the records from before its end. */
export function noteVersionSuccess(
  app: Application,
  task: TaskRecord,
  member: Member,
  result: StepFinished,
): void {
  const { tx } = app;
  const rollout = tx.rollout();
  const { agent, trialFailure } = member;
  if (task.isStaffTry) return;
  if (rollout?.trial === undefined || agent === null || !isOnTrial(rollout, agent)) return;
  const { trial, current, before } = rollout;
  if (member.onlyVersion === current && provesAgent(tx, task, member, result)) {
    const confirmed = (trial.confirmed ?? []).filter((name) => name !== agent);
    const passed = [...(trial.passed ?? []), agent];
    tx.put(keys.rollout, { ...rollout, trial: { failures: confirmed.length, confirmed, passed } });
    return;
  }
  const isRepeat =
    trialFailure?.version === current &&
    trialFailure.agent === agent &&
    findVersionByWorkerId(tx, member.worker) === before;
  if (isRepeat && hasWorkerUp(tx, before))
    judgeTrial(app, confirmFailure(trial, agent), trialFailure.error);
}

/** Follows T1. */
function provesAgent(
  tx: StateReader,
  task: TaskRecord,
  member: Member,
  result: StepFinished,
): boolean {
  // Routing, scoring, input guardrails and summaries are not the agent's own work.
  const isOtherWork =
    member.routing?.reason === "deferred" ||
    task.scores !== undefined ||
    isInGuardrailStep(task) ||
    result.refusal === "input" ||
    result.goesOn === "summary";
  if (isOtherWork || tx.task(task.id)?.status === "failed") return false;
  if (tx.agent(member.agent ?? "")?.manifest.instructed === undefined) return true;
  return tx
    .effects(task.id, result.step, member.member)
    .some((effect) => kindOf(effect) === "model" && effect.state === "done");
}

function confirmFailure(trial: VersionTrial, agent: string): VersionTrial {
  const confirmed = [...(trial.confirmed ?? []), agent];
  return { ...trial, confirmed, ...(trial.passed && { failures: confirmed.length }) };
}

/**
 * Call this when a step has failed. If its version may be at fault, returns the member that repeats
 * the step (T2).
 */
export function noteVersionFailure(
  app: Application,
  task: TaskRecord,
  member: Member,
  error: TaskError,
): Member | undefined {
  const { tx } = app;
  const version = findVersionByWorkerId(tx, member.worker);
  // These steps were running when the version was taken back.
  if (isRejected(tx, version)) return member;
  const agent = member.agent ?? "";
  const rollout = tx.rollout();
  if (rollout?.trial === undefined || rollout.current !== version) return undefined;
  const { trial, before } = rollout;
  if (before === undefined || !isOnTrial(rollout, agent) || !hasWorkerUp(tx, before))
    return undefined;

  const repeating = { ...member, trialFailure: { version, agent, error } };
  const isNewAgent = !hasAgent(tx, before, agent);
  if (trial.passed !== undefined && !isNewAgent) {
    // The repeat decides (T3). The agent's pool may have no worker of the previous version left.
    const { own } = selectWorkers(tx, agent, task, repeating);
    return own.some((worker) => getWorkerVersion(tx, worker) === before) ? repeating : undefined;
  }
  const counted = { ...trial, failures: trial.failures + 1 };
  judgeTrial(app, isNewAgent ? confirmFailure(counted, agent) : counted, error);
  return repeating;
}

/** Stores the trial, or takes the version back (T4). */
function judgeTrial(app: Application, trial: VersionTrial, { code, message }: TaskError): void {
  const { tx } = app;
  const rollout = tx.rollout();
  if (rollout?.before === undefined) throw new Error("a trial has no previous version");
  const { current: version, before } = rollout;
  if (trial.failures < limits.VERSION_TRIES) {
    tx.put(keys.rollout, { ...rollout, trial });
    return;
  }
  const what =
    trial.passed === undefined
      ? `its first ${trial.failures} steps failed`
      : `${trial.failures} steps failed in ${[...new Set(trial.confirmed)].join(" and ")}`;
  const reason = `${what}, the last one with ${code}: ${message}`.slice(0, REASON_LENGTH);
  noteHistory(app, { kind: "rolledBack", of: version });
  setCurrentVersion(app, before, 1);
  const after = tx.rollout();
  if (after !== undefined)
    tx.put(keys.rollout, { ...after, takenBack: { version, at: app.at, reason } });
  app.emit({ kind: "takenBack", version, reason });
}
