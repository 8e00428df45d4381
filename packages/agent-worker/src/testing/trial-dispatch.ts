/** Builds the dispatch that a leader would send, from the test's options. The transcript has a valid hash chain. */
import {
  type Dispatch,
  FEATURE_LEVEL,
  type JournalEntry,
  type Json,
  limits,
  type NegotiationManifest,
  type NegotiationTerms,
  type OpenEffect,
  type TranscriptEvent,
} from "@triad/protocol";
import { resolveAlpha } from "@triad/protocol/negotiation";
import { eventIdOf, type Sha256Hex } from "../core/index.ts";
import type { SaidBefore, StepGiven } from "./step-run.ts";

/** Fixed ids, so that keys are the same in every run. */
const TASK = "task-of-a-test";
const CONVERSATION = "conversation-of-a-test";
const STARTED_AT = 1_000;
/** Step number of the answers to judge or merge. No other event has it. */
const JOINED_STEP = 1_000_000;

export interface TrialTranscript {
  readonly events: readonly TranscriptEvent[];
  readonly root: string;
  readonly facts: Readonly<Record<string, Json>>;
}

/** Earlier messages, then the beginning of the task itself. */
export function transcriptOf(given: StepGiven, sha256: Sha256Hex): TrialTranscript {
  const facts: Record<string, Json> = { ...given.facts };
  const events: TranscriptEvent[] = [];
  const add = (type: TranscriptEvent["type"], task: string, { by, text, facts: set = {} }: SaidBefore, joined = false): void => {
    for (const [name, value] of Object.entries(set)) {
      if (value === null) delete facts[name];
      else facts[name] = value;
    }
    const seq = events.length + 1;
    const step = joined ? JOINED_STEP : type === "step" ? seq : 0;
    const event = { seq, prev: events.at(-1)?.id ?? "", type, at: STARTED_AT + seq, task, step, by, text, facts: set };
    events.push({ ...event, id: eventIdOf(event, sha256) });
  };
  for (const said of given.transcript ?? []) add(said.by === "user" ? "opened" : "step", "task-before", said);
  add("opened", TASK, { by: "user", text: given.input });
  for (const said of given.handedOn ?? []) add("step", TASK, said);
  for (const [by, text] of Object.entries(given.joins?.answers ?? {})) add("step", TASK, { by, text }, true);
  return { events, root: events.at(-1)?.id ?? "", facts };
}

/** All agents have the same weight, because a test has no statistics for trust. */
function termsOf(negotiation: NegotiationManifest): NegotiationTerms {
  const resolved = resolveAlpha(negotiation);
  return [resolved.ok ? resolved.alpha : resolved.alphaMax, negotiation.lambda, negotiation.beta, null];
}

export function dispatchOf(
  negotiation: NegotiationManifest,
  agent: string,
  given: StepGiven,
  said: TrialTranscript,
  start: { readonly fence: number; readonly effects: readonly JournalEntry[]; readonly openEffects: readonly OpenEffect[] },
): Dispatch {
  const attempt = given.attempt ?? 1;
  return {
    no: start.fence,
    fence: start.fence,
    task: TASK,
    step: given.joins === undefined ? 1 : JOINED_STEP + 1,
    member: 0,
    attempt,
    start: start.fence,
    alone: false,
    conversation: CONVERSATION,
    agent,
    input: given.input,
    requires: given.requires ?? {},
    facts: said.facts,
    events: said.events.slice(-limits.DISPATCH_EVENTS_MAX),
    eventsTotal: said.events.length,
    root: said.root,
    context: new Uint8Array(0),
    terms: termsOf(negotiation),
    ensemble: false,
    // A call that ended an attempt is made again in the next attempt, but not in another start of the same one.
    effects: start.effects.map(({ again, ...entry }) => (again === true && entry.attempt < attempt ? { ...entry, again } : entry)),
    openEffects: start.openEffects,
    level: FEATURE_LEVEL,
    ...(given.joins === undefined ? {} : { joins: { aggregate: given.joins.aggregate, agents: Object.keys(given.joins.answers) } }),
  };
}
