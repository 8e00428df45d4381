/** What clients ask for, once the HTTP server has parsed it. */
import type { EffectVerdict, ScheduleFields, Strategy, SubmitFields } from "@triad/protocol";
import type { Answerer } from "../access/answer-rights.ts";

/** `startAt`: see the protocol's `parseStart`. */
export type SubmitRequest = SubmitFields<Strategy, string>;
export type ScheduleRequest = ScheduleFields<Strategy>;

/** The effect that a person answers. */
export interface AskedEffect extends Answerer {
  readonly n: number;
  /** The step that asked. A later step may ask something else at the same position. */
  readonly step?: number;
  readonly member?: number;
  /** The question that was read. A retried step may ask again at the same position. */
  readonly questionId?: string;
  /** `n` was only looked up, so the sender has not named it. */
  readonly isUnnamed?: boolean;
  /** See EffectResolved. */
  readonly isUser?: true;
  readonly expectsMessage?: boolean;
}

/** A person's answer: a verdict, or a text that is converted to a value the question allows. */
export type PersonAnswer = EffectVerdict | { readonly kind: "said"; readonly text: string };
