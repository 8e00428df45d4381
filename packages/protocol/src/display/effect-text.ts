/** Describes a step's effects for people. The dashboard and the CLI show the same texts. */
import type { AttemptView, EffectView, WaitingView } from "../api/api-types.ts";
import { effectKind, textOf } from "../tasks/effect-kinds.ts";

export interface EffectWords {
  /** "model call", "tool refund", "question", or the name that the agent chose. */
  readonly title: string;
  /** The prompt, the question, or the input as JSON text. Empty if there was none. */
  readonly input: string;
  /** The answer or the result. Empty if there is none yet. */
  readonly output: string;
}

export function effectWords(effect: EffectView): EffectWords {
  const { input = "", output, question } = effect;
  const kind = effectKind(effect);
  return {
    title: kind.title(effect),
    input: kind.input?.(input) ?? question ?? (input === "null" ? "" : input),
    output: output === undefined ? "" : (kind.output ?? textOf)(output),
  };
}

/**
 * Says who answered a question. `answeredBy` is the name that came with the answer. `sentBy` is the
 * authenticated sender, or "unchecked" if there was no authentication.
 */
export function answererOf({
  answeredBy,
  sentBy,
}: Pick<EffectView, "answeredBy" | "sentBy">): string | undefined {
  if (answeredBy === undefined) return sentBy === "unchecked" ? undefined : sentBy;
  return sentBy === undefined || sentBy === answeredBy ? answeredBy : `${answeredBy} (${sentBy})`;
}

/** Like `answererOf`, but marks an unverified name. Without a token, anybody can send any name. */
export function answererWords(
  effect: Pick<EffectView, "answeredBy" | "sentBy">,
): string | undefined {
  const { answeredBy, sentBy } = effect;
  return answeredBy !== undefined && sentBy === "unchecked"
    ? `${answeredBy} (not signed in)`
    : answererOf(effect);
}

/** The question for a person. For a call whose outcome is unknown, it asks what happened. */
export function questionWords({
  question,
  name,
  error,
}: Pick<WaitingView, "question" | "name" | "error">): string {
  if (question !== undefined) return question;
  if (error !== undefined)
    return `Did "${name}" succeed despite its error, and what did it return?`;
  return `Was "${name}" called, and what did it return?`;
}

/** The fields that tell when a step began. `startedAt` belongs to its latest start. */
interface BegunStep {
  readonly startedAt?: string;
  readonly effects?: readonly EffectView[];
  readonly failedAttempts?: readonly AttemptView[];
}

/**
 * When the step first began, over all its starts, in milliseconds since the epoch. NaN if it has
 * not begun.
 */
export function begunAt({ startedAt, effects = [], failedAttempts = [] }: BegunStep): number {
  const moments = [startedAt, ...[...effects, ...failedAttempts].map((one) => one.startedAt)];
  const first = Math.min(...moments.flatMap((at) => (at === undefined ? [] : [Date.parse(at)])));
  return Number.isFinite(first) ? first : Number.NaN;
}
