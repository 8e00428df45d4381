/**
 * Predicts, for `triad deploy --check`, what will happen to a waiting step under the new code. A
 * dry run (dry-start.ts) has replayed the step from its records, without making any call. This file
 * turns the way in which that run ended into a verdict for the operator.
 */
import { type Dispatch, type EffectIntended, effectKind } from "@triad/protocol";
import { isStop } from "../effects/match/stop-question.ts";
import type { StepOutcome } from "../ports.ts";
import type { DryResult, Obstacle } from "./dry-start.ts";

/**
 * The most serious one first. `stops`: the task would fail, or wait for an operator. `asksAgain`: a
 * person would get a new question. `fits`: the new code matches the recorded calls.
 */
export const CHECK_VERDICTS = ["stops", "asksAgain", "unknown", "fits"] as const;
export type CheckVerdict = (typeof CHECK_VERDICTS)[number];

export interface Forecast {
  readonly verdict: CheckVerdict;
  readonly reason: string;
  /** The recorded call that the new code does not fit. */
  readonly recorded?: { readonly effect: number; readonly name: string };
  /** The call that the new code makes, with the beginning of its input. */
  readonly call?: { readonly name: string; readonly input: string };
  readonly remedy?: string;
  /** The task would or may stop for an operator, as opposed to failing. */
  readonly needsOperator?: true;
}

const FITS: Forecast = { verdict: "fits", reason: "The new code fits the recorded calls." };
const KEEP_OLD_PATH =
  'Before you deploy, keep the old code for these tasks with `turn.patched("name")`.';

/** @param forecasts at least one */
export function pickMostSerious<T extends Forecast>(forecasts: readonly T[]): T {
  const rank = ({ verdict }: Forecast): number => CHECK_VERDICTS.indexOf(verdict);
  return forecasts.reduce((worst, one) => (rank(one) < rank(worst) ? one : worst));
}

/**
 * A dry run ends in one of three ways: at an obstacle to the check itself, with an outcome of the
 * step, or with the calls that the code wants to make next (`intents`). An intent with `stop` is
 * the question that an operator would get because the code no longer matches its records.
 */
export function forecastStep(dispatch: Dispatch, { end, position }: DryResult): Forecast {
  if (end.kind === "obstacle") return forecastObstacle(end.obstacle);

  const records = [...(dispatch.effects ?? []), ...(dispatch.openEffects ?? [])];
  const hasOpenWait = dispatch.openEffects?.some((one) => one.isOpen && !isStop(one)) === true;
  // A step without an open wait continues right after its last record, for example after a retry's
  // backoff. If the new code has come that far, a call without a record is expected.
  const isPastRecords = !hasOpenWait && position?.isInPast === false;
  const arrivalForecast = forecastArrival(position?.blockingWrite);
  if (end.kind === "outcome") return forecastOutcome(end.outcome, hasOpenWait, arrivalForecast);

  return pickMostSerious(
    end.intents.map((intent) => {
      const recorded = records.find(({ n }) => n === (intent.stop?.recorded ?? intent.n));
      if (intent.stop !== undefined) return describeStop(intent, recorded);
      return recorded !== undefined || isPastRecords ? arrivalForecast : describeNewCall(intent);
    }),
  );
}

/**
 * The verdict for code that has reached the point where the task was waiting.
 * @param blockingWrite the name of a recorded write that the new code has left out on its way
 */
function forecastArrival(blockingWrite: string | undefined): Forecast {
  if (blockingWrite === undefined) return FITS;
  return {
    verdict: "unknown",
    reason: `The task may stop: the new code reaches the wait without the recorded "${blockingWrite}". Unless it makes that call after the wait, the task stops at its next write.`,
    remedy: KEEP_OLD_PATH,
    needsOperator: true,
  };
}

function forecastOutcome(
  outcome: StepOutcome,
  hasOpenWait: boolean,
  arrivalForecast: Forecast,
): Forecast {
  if (outcome.kind === "waits") return arrivalForecast;
  if (outcome.kind === "failed") return describeFailure(outcome);
  if (outcome.kind !== "finished")
    return { verdict: "unknown", reason: "The step would have to start once more." };
  if (!hasOpenWait) return FITS;
  return { verdict: "unknown", reason: "The step ends without what it is waiting for." };
}

function describeFailure({ error, terminal }: Extract<StepOutcome, { kind: "failed" }>): Forecast {
  if (error.code === "TRIAD_AGENT_UNKNOWN") {
    return {
      verdict: "stops",
      reason: "The new team lacks this agent, so the task would fail with TRIAD_AGENT_UNKNOWN.",
      remedy: "Keep the agent in the team until its tasks have ended.",
    };
  }
  if (!terminal) return { verdict: "unknown", reason: `The new code throws: ${error.message}` };
  return {
    verdict: "stops",
    reason: `The task would fail with ${error.code}: ${error.message}`,
    remedy: "Fix the code, or let these tasks end before you deploy.",
  };
}

function describeStop(
  { stop, question = "" }: EffectIntended,
  recorded: { readonly n: number; readonly name: string } | undefined,
): Forecast {
  return {
    verdict: "stops",
    reason: question,
    needsOperator: true,
    ...(recorded && { recorded: { effect: recorded.n, name: recorded.name } }),
    ...(stop?.call && { call: { name: stop.call.name, input: stop.call.arguments } }),
    remedy: `${KEEP_OLD_PATH} Or deploy, and answer the stops with \`triad stops\`.`,
  };
}

function describeNewCall(intent: EffectIntended): Forecast {
  const { name, question, input = "" } = intent;
  const { endedBy, work } = effectKind(intent);
  const call = { name, input: question ?? input };
  if (endedBy === "person")
    return {
      verdict: "asksAgain",
      reason: "The new code asks a question that has no answer yet.",
      call,
    };

  const what =
    endedBy === "time"
      ? "begins a new wait"
      : work === "model"
        ? "makes a new model call"
        : "makes a new call";
  return {
    verdict: "unknown",
    reason: `The new code ${what}, and the check can't know what follows it.`,
    call,
  };
}

export const forecastObstacle = (obstacle: Obstacle): Forecast => ({
  verdict: "unknown",
  ...describeObstacle(obstacle),
});

function describeObstacle({ kind, detail }: Obstacle): Pick<Forecast, "reason" | "remedy"> {
  switch (kind) {
    case "seal":
      return {
        reason: `Code outside of an effect has tried to ${detail}, which the check does not allow.`,
        remedy: "Move that code into `turn.effect`, so that replays use its recorded result.",
      };
    case "contextKey":
      return {
        reason: "The check can't decrypt the task's `runtimeContext`.",
        remedy: "Set TRIAD_CONTEXT_KEY or TRIAD_CONTEXT_KEY_FILE as for the workers.",
      };
    case "read":
      return { reason: `A request of the step to the cluster has failed: ${detail}` };
    case "model":
      return { reason: `A model can't be loaded to replay its recorded answer: ${detail}` };
    case "silence":
      return {
        reason: `The code has made no progress for ${detail}. It may await a timer or a lock outside of an effect.`,
      };
  }
}
