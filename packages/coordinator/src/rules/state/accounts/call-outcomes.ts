/**
 * Records how the calls of tools and models end. A model may apologise for a failed tool, and a
 * fallback model may answer for a broken one. The task then completes, but the operator must still
 * learn of the failure.
 */
import {
  CHECK_STEP,
  calledName,
  type EffectDone,
  effectKind,
  encodeCanonical,
  kindOf,
  limits,
  modelName,
  withoutServer,
} from "@triad/protocol";
import { isQuestionOutcome } from "@triad/protocol/internal";
import type { EffectRecord } from "../records/effect-records.ts";
import type { Member } from "../records/records.ts";
import type { CallTarget, FailedCall } from "../records/report-records.ts";
import type { Application } from "../store/application.ts";
import { findRootTask } from "../store/callers.ts";
import { countToolCalls } from "../team/version-tools.ts";
import { addUsageOfTool, shortenName } from "./usage-sums.ts";

const INVALID_INPUT = "the model's input does not fit the tool's schema";

export function noteCallOutcome(
  app: Application,
  member: Member,
  effect: EffectRecord,
  command: EffectDone,
): void {
  const { task, outcome, serviceMs = 0, failedModels = [], invalidCalls = [] } = command;
  // Views show the calls of guardrails with those of the first step.
  const step = command.step === CHECK_STEP ? 1 : command.step;
  const target = findTarget(effect, command);
  // A tool that has only asked a person has not ended yet.
  if (target === undefined || isQuestionOutcome(outcome)) return;
  const agent = member.agent ?? "";
  // A model is only ever retried with the same request, so its input needs no digest.
  const digestInput = (): string =>
    target.kind === "model" ? "" : app.sha256(encodeCanonical(effect.input ?? "")).slice(0, 8);
  /**
   * @param failedInput the digest of the input by which a later retry is recognized. It is empty if
   * any input counts, and undefined if the failure was already retried
   */
  const recordOutcome = (
    called: CallTarget,
    error: string | undefined,
    failedInput?: string,
  ): void => {
    if (command.isCustomersFault !== true)
      app.emit({ kind: "callEnded", task, target: called, hasFailed: error !== undefined });
    if (error === undefined) return;
    const failure = { ...called, agent, step, error };
    updateFailedCalls(app, task, (calls) => addFailure(calls, failure, failedInput));
  };

  countRetry(app, task, target, digestInput);
  for (const { model, error } of failedModels) recordOutcome(createModelTarget(model), error);
  if (outcome.kind === "threw") recordOutcome(target, outcome.error.message, digestInput());
  else recordOutcome(target, undefined);
  if (target.kind === "tool")
    addUsageOfTool(app, agent, target.name, {
      task,
      hasFailed: outcome.kind === "threw",
      serviceMs,
    });
  // The calls of a tool with `effect: false` are counted when their step finishes.
  if (kindOf(effect) === "tool") {
    const bug = command.isBug && outcome.kind === "threw" ? outcome.error.message : undefined;
    const failedCalls = outcome.kind === "threw" ? 1 : 0;
    countToolCalls(app, task, member, { tool: target.name, calls: 1, failedCalls, bug });
  }
  for (const name of invalidCalls) {
    countToolCalls(app, task, member, { tool: name, calls: 1, failedCalls: 1 });
    recordOutcome({ kind: "tool", name }, INVALID_INPUT, "");
    addUsageOfTool(app, agent, name, { task, hasFailed: true, serviceMs: 0 });
  }
}

function findTarget(effect: EffectRecord, { fallback }: EffectDone): CallTarget | undefined {
  const kind = kindOf(effect);
  if (kind === "tool") return { kind, name: calledName(effect) };
  // A tool with `effect: false` has no record, so the effects inside it stand for it.
  if (kind === "effect" && effect.inTool) return { kind: "tool", name: effect.inTool.name };
  if (effectKind(effect).work !== "model") return undefined;
  const model = fallback ?? modelName(effect.input);
  return model === undefined ? undefined : createModelTarget(model);
}

function createModelTarget(model: string): CallTarget {
  return { kind: "model", name: shortenName(withoutServer(model)) };
}

const hasTarget = (call: CallTarget, { kind, name }: CallTarget): boolean =>
  call.kind === kind && call.name === name;

/** Counts a call as a retry if it repeats the task's latest failed call of its tool or model. */
function countRetry(
  app: Application,
  id: string,
  target: CallTarget,
  digestInput: () => string,
): void {
  const { failedInput } =
    app.tx.task(id)?.failedCalls?.find((call) => hasTarget(call, target)) ?? {};
  if (failedInput === undefined || (failedInput !== "" && failedInput !== digestInput())) return;
  updateFailedCalls(app, id, (calls) =>
    calls.map((call) => {
      if (!hasTarget(call, target)) return call;
      const { failedInput: _, retries = 0, ...rest } = call;
      return { ...rest, retries: Math.min(call.count, retries + 1) };
    }),
  );
}

function updateFailedCalls(
  app: Application,
  id: string,
  update: (calls: readonly FailedCall[]) => readonly FailedCall[],
): void {
  const task = app.tx.task(id);
  if (task === undefined) return;
  app.putTask({ ...task, failedCalls: update(task.failedCalls ?? []) });
  // A list that leaves out the tasks of subagents must still show their failures.
  const root = findRootTask(app.tx, task);
  if (root.id !== id) app.putTask({ ...root, failedBelow: update(root.failedBelow ?? []) });
}

function addFailure(
  failedCalls: readonly FailedCall[],
  failure: Omit<FailedCall, "count">,
  failedInput: string | undefined,
): readonly FailedCall[] {
  const earlier = failedCalls.find((call) => hasTarget(call, failure));
  const retries = (earlier?.retries ?? 0) + (failedInput === undefined ? 1 : 0);
  const latest: FailedCall = {
    ...failure,
    count: (earlier?.count ?? 0) + 1,
    error: shortenError(failure.error),
    ...(retries > 0 && { retries }),
    ...(failedInput !== undefined && { failedInput }),
  };
  const others = failedCalls.filter((call) => call !== earlier);
  return [latest, ...others].slice(0, limits.FAILED_CALLS_KEPT);
}

/** Cuts out the middle of a long error, because the cause often comes after a long query. */
export function shortenError(error: string): string {
  if (error.length <= limits.CALL_ERROR_LENGTH_MAX) return error;
  const half = limits.CALL_ERROR_LENGTH_MAX / 2;
  return `${error.slice(0, half - 1)}…${error.slice(-half)}`.toWellFormed();
}
