/**
 * What metrics and statistics need to know of an entry. A follower that stores the leader's checkpoint gets these summaries with it, and so counts the same
 * as the others. They are lists without field names, because the leader sends five of them for each step.
 */
import type { EndStatus } from "@triad/protocol";
import type { StateEvent } from "../rules/state/application.ts";
import type { StepRecord } from "../rules/state/records.ts";
import type { StateReader } from "../rules/state/state-reader.ts";

export type StepSummary = readonly [
  kind: "step",
  startedAt: number,
  finishedAt: number,
  agent: string,
  worker: string,
  outcome: StepRecord["outcome"],
  conversation: string,
  task: string,
  n: number,
];

export type EventSummary =
  | StepSummary
  | readonly [kind: "routed", agent: string, reason: string]
  | readonly [kind: "attempt", agent: string, outcome: string, serviceMs: number]
  | readonly [kind: "journal", outcome: string]
  | readonly [kind: "taskEnded", task: string, status: EndStatus]
  | readonly [kind: "negotiated", agreement: number, rejected: string | null, secantSquare: number]
  | readonly [kind: "referred", chunks: readonly string[]]
  | readonly [kind: "handoff" | "team"];

export interface EntrySummary {
  readonly index: number;
  /** The entry's log time, in milliseconds since the epoch. */
  readonly at: number;
  readonly summaries: readonly EventSummary[];
}

/** @param state has the writes of the entry already */
export function summariesOf(events: readonly StateEvent[], state: StateReader): readonly EventSummary[] {
  const summaries: EventSummary[] = [];
  for (const event of events) {
    const summary = summaryOf(event, state);
    if (summary !== undefined) summaries.push(summary);
  }
  return summaries;
}

function summaryOf(event: StateEvent, state: StateReader): EventSummary | undefined {
  switch (event.kind) {
    case "routed":
      return [event.kind, event.pick.agent, event.pick.routing.reason];
    case "attempt":
      return [event.kind, event.agent, event.outcome, event.serviceMs];
    case "journal":
      return [event.kind, event.outcome];
    case "taskEnded":
      return [event.kind, event.task, event.status];
    case "negotiated":
      return [event.kind, event.agreement, event.rejected, event.secantSquare];
    case "referred":
      return [event.kind, event.chunks];
    case "handoff":
    case "team":
      return [event.kind];
    case "taskEvent":
      return event.record.event === "step" ? stepSummary(state, event.task, event.record.step) : undefined;
    default:
      return undefined;
  }
}

function stepSummary(state: StateReader, task: string, n: number): StepSummary | undefined {
  const step = state.step(task, n);
  const conversation = state.task(task)?.conversation;
  if (step === undefined || conversation === undefined) return undefined;
  return ["step", step.startedAt, step.finishedAt, step.agent, step.worker, step.outcome, conversation, task, n];
}
