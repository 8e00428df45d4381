/**
 * Finds misspelt option names, to warn of them. Unknown options can't be rejected, because a step
 * may pass any object that has the right fields, such as the answer of another agent. TypeScript
 * finds such mistakes too, but `triad dev` runs files without checking types.
 */

import { findLikelyName } from "@triad/protocol/internal";
import type {
  AskOptions,
  BackgroundOptions,
  EffectOptions,
  HandoffOptions,
  ResultOptions,
  TimerOptions,
  WaitForOptions,
} from "../../authoring/turn.ts";

type Names<T> = Readonly<Record<keyof Required<T>, true>>;
const RESULT: Names<ResultOptions> = { output: true, facts: true, quality: true };
const HANDOFF: Names<HandoffOptions> = { ...RESULT, to: true, requires: true, input: true };
const ASK: Names<AskOptions> = {
  schema: true,
  choices: true,
  deadline: true,
  otherwise: true,
  inChat: true,
  answeredBy: true,
  id: true,
};
const WAIT_FOR: Names<WaitForOptions> = { schema: true, deadline: true, otherwise: true };
const EFFECT: Names<EffectOptions> = {
  onDoubt: true,
  id: true,
  certain: true,
  retry: true,
  retryForMs: true,
  undo: true,
  limits: true,
  readOnly: true,
  timeoutMs: true,
};
const START: Names<BackgroundOptions> = {
  input: true,
  facts: true,
  startAt: true,
  report: true,
  id: true,
};

const TIMER: Names<TimerOptions> = { startAt: true, every: true, handler: true, input: true };

type Method = "setTimer" | "start" | "effect" | "finish" | "handoff" | "ask" | "waitFor";
const KNOWN: Readonly<Record<Method, Readonly<Record<string, true>>>> = {
  effect: EFFECT,
  finish: RESULT,
  handoff: HANDOFF,
  ask: ASK,
  waitFor: WAIT_FOR,
  start: START,
  setTimer: TIMER,
};

export function findMisspeltOptions(method: Method, options: unknown): readonly string[] {
  if (typeof options !== "object" || options === null) return [];
  const known = Object.keys(KNOWN[method]);
  const absent = known.filter((one) => !Object.hasOwn(options, one));
  return Object.keys(options).flatMap((name) => {
    const meant = known.includes(name) ? undefined : findLikelyName(name, absent);
    return meant === undefined
      ? []
      : [`turn.${method} has no option \`${name}\`; did you mean \`${meant}\`?`];
  });
}
