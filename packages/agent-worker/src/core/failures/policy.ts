/**
 * Decides what a model call does next: send a request, back off, suspend the step, or fail. A call
 * has a list of models (the preferred one and its fallbacks), and the decision follows from how
 * each of them has responded so far. Pure.
 *
 * A *reduction* is a version of the request that leaves something out, such as a file. fault.ts
 * explains probes (`control`) and blame. The code refers to these rules by their labels:
 *
 * - F1: Each model is tried once before any model is retried.
 * - F2: A request that is too long is shortened, first by a summary of its history.
 * - F3: A rejected request is retried, and then reduced, beginning with the smallest loss.
 * - F4: The response to a reduced request is used only if the whole request is rejected again
 *   afterwards.
 * - F5: If the smallest reduction is rejected too, no other reduction is tried.
 * - F6: While any model may come back, the call waits. During that time, it does not reduce the
 *   request just so that a fallback model accepts it.
 * - F7: A call that can wait is neither reduced nor failed until probes have shown that the request
 *   is at fault. From then on, its failures count as rejections.
 */
import { computeBackoffMs } from "./backoff.ts";
import type { Failure } from "./classify.ts";
import { isRequestsFault, needsSummary, type ProbeResult } from "./fault.ts";

/** The whole request, or the index of one of its reductions. */
export type RequestForm = "whole" | number;

export interface Try {
  readonly form: RequestForm;
  /** Absent if the model has answered. */
  readonly failure?: Failure;
  /** The failure may be a rejection, whatever its kind. Some servers reject a picture with 500. */
  readonly mayBeRefusal?: boolean;
  /** Users have seen some of the response. Only running the step again can take that text back. */
  readonly isShown?: boolean;
  /** The result of the probe that followed this failure, if one was sent. */
  readonly control?: ProbeResult;
  /** The call's `waitedMs` at the time of this try. */
  readonly waitedMs: number;
}

export interface ModelState {
  /** The tries since the request was last shortened, oldest first. */
  readonly tries: readonly Try[];
  readonly reductionCount: number;
  readonly canShorten: boolean;
  /** The index of the reduction that drops old messages, if a summary could keep them instead. */
  readonly summarizableForm: number | undefined;
  readonly hasProbes: boolean;
  /** The request's strikes (see fault.ts), including those from earlier runs of the step. */
  readonly strikes: number;
  readonly isBlamed: boolean;
  readonly isLarge: boolean;
  /** The step would also wait until an operator fixes the API key or adds credit. */
  readonly waitsForAccess: boolean;
  /** Whether the cluster would let the step wait for this model, without a worker. */
  readonly waiting: "allowed" | "declined" | "expired";
}

export interface CallState {
  /** The index of the model that is asked first. */
  readonly first: number;
  /** How often the call has backed off for unavailable models. `waitedMs` is the total time. */
  readonly pauses: number;
  readonly waitedMs: number;
  readonly elapsedMs: number;
  /** The step was suspended for an outage, and has started only to see whether a model is back. */
  readonly isProbe: boolean;
}

export type Decision<M> =
  | {
      readonly action: "ask";
      readonly model: M;
      readonly form: RequestForm;
      readonly afterMs: number;
    }
  | { readonly action: "accept"; readonly model: M; readonly form: RequestForm }
  | { readonly action: "shorten" | "control" | "blame"; readonly model: M }
  /** Back off, while the step keeps its worker. */
  | { readonly action: "pause"; readonly model: M; readonly ms: number }
  /** The step gives its worker back until one of `awaited` may be back. */
  | { readonly action: "suspend"; readonly model: M; readonly awaited: readonly M[] }
  /** `retryable` overrides what the model's error says about another attempt of the step. */
  | { readonly action: "fail"; readonly model: M; readonly retryable?: boolean };

/** The backoffs before the second, third and fourth request, to outlast a burst of rejections. */
const REJECTION_BACKOFFS_MS = [250, 750, 2_000];
/** The backoff before the retry of a rejected request whose probe has succeeded. */
const STRIKE_BACKOFF_MS = 250;
/** A step that may be suspended keeps its worker only for this many backoffs, within this time. */
const QUICK_BACKOFFS_MAX = 2;
const QUICK_MS_MAX = 3_000;
/**
 * A step that can't be suspended backs off for this long in total. The first limit applies if the
 * service says when to retry.
 */
const RETRY_AFTER_WAIT_MS_MAX = 3_600_000;
const DEFAULT_WAIT_MS_MAX = 25_000;
/** A shorter `retryAfterMs` means nothing, because gateways round the time down. */
const RETRY_AFTER_MS_MIN = 1_000;
/** No step keeps its worker through a longer backoff. */
const RETRY_AFTER_MS_MAX = 300_000;

/**
 * Chooses the action that loses the least. In order: accept a response, ask a model that has not
 * been tried, continue without reducing the request, reduce it, wait, and only then fail.
 * @param models the preferred one first, at least one
 */
export function decideNext<M extends ModelState>(
  models: readonly M[],
  call: CallState,
): Decision<M> {
  const interruptedModel = models.find(({ tries }) => tries.at(-1)?.isShown === true);
  if (interruptedModel !== undefined) return decideAfterShownText(interruptedModel, models, call);

  const untriedModel = [...models.slice(call.first), ...models].find(
    ({ tries }) => tries.length === 0,
  );
  const moves = models.flatMap((model) => findImmediateAction(model, call) ?? []);
  const firstAwaited = models.findIndex(isAwaited);
  const mayReduceFor = (model: M): boolean =>
    firstAwaited < 0 || models.indexOf(model) <= firstAwaited;
  const move =
    moves.find(({ action }) => action === "accept") ??
    (untriedModel && createAskDecision(untriedModel, "whole")) ?? // F1
    moves.find((one) => !leadsToReduction(one)) ??
    moves.find(({ model }) => mayReduceFor(model)); // F6
  return move ?? decideToWait(models, call) ?? decideToFail(models);
}

/** How long all of the cluster's calls to the model back off after this failure, or 0. */
export function computeSharedBackoffMs(
  { isOfAccount, retryAfterMs = 0 }: Failure,
  pauses: number,
): number {
  if (isOfAccount !== true || retryAfterMs > RETRY_AFTER_MS_MAX) return 0;
  return Math.max(retryAfterMs, computeBackoffMs(pauses));
}

/**
 * Whether the service may have objected to the request's content or size, so that a reduction could
 * help.
 */
export function isRefusal({ failure, mayBeRefusal }: Try): boolean {
  return failure?.kind === "refused" || failure?.kind === "tooLong" || mayBeRefusal === true;
}

export const getLastFailure = ({ tries }: ModelState): Failure | undefined => tries.at(-1)?.failure;

/** Whether only a probe can tell if the service or the request has caused the last failure. */
function isCauseUnknown({ tries, hasProbes, waiting }: ModelState): boolean {
  const { form, failure } = tries.at(-1) ?? {};
  if (!hasProbes || form !== "whole" || failure === undefined) return false;
  if (failure.isCertain === true || failure.isBadAnswer === true) return false;
  if (waiting !== "allowed") return failure.mayBeContent === true;
  return ["away", "interrupted", "refused", "denied"].includes(failure.kind);
}

/**
 * Whether the service has rejected either the request or the account. Such a failure comes at once
 * and costs nothing, so the step keeps its worker while it finds the cause.
 */
const isRefusedOrDenied = (one: Try): boolean => isRefusal(one) || one.failure?.kind === "denied";

function leadsToReduction(move: Decision<ModelState>): boolean {
  if (move.action === "control") return isRefusedOrDenied(move.model.tries.at(-1) as Try);
  return move.action === "ask" && move.form !== "whole";
}

/** Whether the API key, the credit or the model's name is at fault, and not this request. */
export function lacksAccess({ tries }: ModelState): boolean {
  const { failure, control } = tries.at(-1) ?? {};
  return failure?.kind === "denied" && (control === "failed" || failure.isCertain === true);
}

function mayComeBack(model: ModelState): boolean {
  if (lacksAccess(model)) return model.waitsForAccess;
  if (model.tries.at(-1)?.control !== undefined) return true; // F7
  const kind = getLastFailure(model)?.kind;
  return kind === "away" || kind === "interrupted" || kind === "late";
}

const isAwaited = (model: ModelState): boolean => model.waiting === "allowed" && mayComeBack(model);

const createAskDecision = <M>(model: M, form: RequestForm, afterMs = 0): Decision<M> => ({
  action: "ask",
  model,
  form,
  afterMs,
});

/** Returns the next action for one model, if there is one that needs no waiting. */
function findImmediateAction<M extends ModelState>(
  model: M,
  call: CallState,
): Decision<M> | undefined {
  const last = model.tries.at(-1);
  if (last === undefined) return createAskDecision(model, "whole");
  const { form, failure } = last;
  if (failure === undefined && form === "whole") return { action: "accept", model, form };
  if (failure?.kind === "tooLong" && model.canShorten) return { action: "shorten", model }; // F2
  let move: Decision<M> | undefined;
  if (isCauseUnknown(model)) move = decideIfCauseUnknown(model, call);
  else if (failure === undefined || isRefusal(last)) move = decideAfterRefusal(model);
  const isBackoffOver =
    failure?.kind === "away" &&
    call.waitedMs > last.waitedMs &&
    computeRestOfBackoff(model, call) === 0;
  return move ?? (isBackoffOver ? createAskDecision(model, "whole") : undefined);
}

/** Sends probes and retries until the request can be blamed (rule F7 in this file's header). */
function decideIfCauseUnknown<M extends ModelState>(
  model: M,
  call: CallState,
): Decision<M> | undefined {
  const last = model.tries.at(-1) as Try & { readonly failure: Failure };
  const { control, failure } = last;
  // Only a rejection gets a probe at once. Most other failures are over after the first wait.
  if (control === undefined)
    return isRefusedOrDenied(last) || call.isProbe ? { action: "control", model } : undefined;
  if (control === "failed" || last.isShown === true) return undefined;
  if (needsSummary(model.strikes, failure) && model.canShorten) return { action: "shorten", model };
  if (isRequestsFault(model.strikes, failure, model.isLarge)) return { action: "blame", model };
  return isRefusedOrDenied(last) && failure.isOverload !== true
    ? createAskDecision(model, "whole", STRIKE_BACKOFF_MS)
    : undefined;
}

/**
 * Searches for the accepted version of the request that leaves out the least. It tries the first
 * reduction, then the smallest request to see whether any reduction helps, and then those in
 * between.
 */
function decideAfterRefusal<M extends ModelState>(model: M): Decision<M> | undefined {
  const { tries, reductionCount } = model;
  const refusals = tries.filter(isRefusal);
  const isRefused = (form: number): boolean => refusals.some((one) => one.form === form);
  const isAnswered = (form: number): boolean =>
    tries.some((one) => one.form === form && one.failure === undefined);
  // Reductions are ordered by how much they leave out, so the last one is the smallest request.
  // `best` is the first one that has not been rejected.
  const smallest = reductionCount - 1;
  let best = 0;
  while (isRefused(best)) best++;

  if (isAnswered(best)) {
    if (best === model.summarizableForm) return { action: "shorten", model }; // F2
    const isConfirmed = tries.at(-1)?.form === "whole"; // F4
    return isConfirmed
      ? { action: "accept", model, form: best }
      : createAskDecision(model, "whole");
  }
  if (isAnswered(smallest)) return createAskDecision(model, best);

  const mayBeTransient = refusals[0]?.failure?.isCertain !== true;
  const afterMs = mayBeTransient ? REJECTION_BACKOFFS_MS[refusals.length - 1] : undefined;
  const hasReduction = reductionCount > 0 && !isRefused(smallest); // F5
  const mustRepeat = afterMs !== undefined && (refusals.length === 1 || !hasReduction); // F3
  if (mustRepeat) return createAskDecision(model, "whole", afterMs);
  // The first reduction usually works. Trying it first saves paying for a response to the smallest
  // one.
  return hasReduction ? createAskDecision(model, best === 0 ? 0 : smallest, afterMs) : undefined;
}

/** Backs off or suspends the step while any model may come back (rule F6 in this file's header). */
function decideToWait<M extends ModelState>(
  models: readonly M[],
  call: CallState,
): Decision<M> | undefined {
  const returning = models.filter(mayComeBack);
  // `withinMs` only serves to switch to a fallback model. If no fallback can help, the slow model
  // is asked again without that timeout.
  const slowModel = returning.find((model) => getLastFailure(model)?.kind === "late");
  const hasFallback = returning.some(
    (model) => getLastFailure(model)?.kind !== "late" && !lacksAccess(model),
  );
  if (slowModel !== undefined && !hasFallback) return createAskDecision(slowModel, "whole");

  const [soonest] = returning
    .filter((model) => isWorthBackoff(model, call))
    .sort((a, b) => computeRestOfBackoff(a, call) - computeRestOfBackoff(b, call));
  if (soonest !== undefined) {
    const ms = Math.max(computeRestOfBackoff(soonest, call), computeBackoffMs(call.pauses));
    return { action: "pause", model: soonest, ms };
  }
  const awaited = returning.filter(isAwaited);
  return awaited[0] && { action: "suspend", model: awaited[0], awaited };
}

/** What is left of the backoff that the model has asked for. */
function computeRestOfBackoff({ tries }: ModelState, call: CallState): number {
  const { waitedMs = 0, failure } = tries.at(-1) ?? {};
  return Math.max(0, waitedMs + (failure?.retryAfterMs ?? 0) - call.waitedMs);
}

function isWorthBackoff(model: ModelState, call: CallState): boolean {
  const { kind, retryAfterMs = 0 } = getLastFailure(model) ?? {};
  if (kind !== "away" || retryAfterMs > RETRY_AFTER_MS_MAX) return false;
  if (model.waiting === "declined")
    return (
      call.waitedMs <
      (retryAfterMs >= RETRY_AFTER_MS_MIN ? RETRY_AFTER_WAIT_MS_MAX : DEFAULT_WAIT_MS_MAX)
    );
  const isQuick = call.pauses < QUICK_BACKOFFS_MAX && call.elapsedMs + retryAfterMs <= QUICK_MS_MAX;
  return model.waiting === "allowed" && !call.isProbe && isQuick;
}

/**
 * Prefers to report a transient failure, so that one model's permanent error does not cost the step
 * the attempts in which another model could respond.
 */
function decideToFail<M extends ModelState>(models: readonly M[]): Decision<M> {
  const isTransient = (one: M): boolean =>
    mayComeBack(one) || getLastFailure(one)?.kind === "unknown";
  const model = models.findLast(isTransient) ?? (models.at(-1) as M);
  const kind = getLastFailure(model)?.kind;
  const isFinal =
    kind === "tooLong" ||
    kind === "lasting" ||
    kind === "denied" ||
    model.isBlamed ||
    (model.waiting === "expired" && mayComeBack(model));
  return { action: "fail", model, ...(isFinal && { retryable: false }) };
}

/**
 * Decides after a stream has broken off in front of the user. The request is not sent again in this
 * run of the step, and the next run begins with the next model.
 */
function decideAfterShownText<M extends ModelState>(
  model: M,
  models: readonly M[],
  call: CallState,
): Decision<M> {
  const probeDecision = isCauseUnknown(model) ? decideIfCauseUnknown(model, call) : undefined;
  if (probeDecision !== undefined) return probeDecision;
  if (isAwaited(model)) return { action: "suspend", model, awaited: models };
  const hasFallback = models.some(({ tries }) => tries.length === 0);
  return hasFallback ? { action: "fail", model, retryable: true } : decideToFail([model]);
}
