/**
 * Collects what a subagent gets from its caller: the latest messages, the facts (named values), a
 * deadline and a budget. The subagent has its own conversation, so it knows only what is copied.
 *
 * `view` is the caller's conversation as the calling step sees it. `order` is what that step has
 * asked for.
 */

import {
  type CallOrder,
  type FactsDelta,
  type Heard,
  labelsOf,
  limits,
  spoken,
  type TranscriptEvent,
  utf8Length,
} from "@triad/protocol";
import { findTightestBudget, getRemainingUsd } from "../accounts/budget.ts";
import { countFactBytes } from "../conversations/facts.ts";
import type { PinnedView } from "../conversations/pinned-view.ts";
import { listUserFactNames } from "../conversations/user-facts.ts";
import type { TaskRecord } from "../records/records.ts";
import type { Application } from "../store/application.ts";

/** A subagent gets its caller's messages from at most this many of the latest events. */
const EVENTS_READ_MAX = 64;
/** How far back they are searched. The rounds of tool loops lie between them, and are skipped. */
const ROUNDS_READ_MAX = 256;
/** The newest texts of the caller's conversation, with a note if there are more. */
export function collectCallerMessages(
  app: Application,
  caller: TaskRecord,
  view: PinnedView,
  bytesMax: number,
): readonly Heard[] {
  const found: Heard[] = [];
  let bytesLeft = Math.min(bytesMax, limits.CALL_TEXT_BYTES_MAX);
  for (const event of spoken(readNewestEvents(app, view))) {
    // One place stays free for the note.
    if (found.length >= limits.OBSERVATIONS_MAX - 1) break;
    // A caller that is a subagent itself does not pass on what it remembers of earlier calls.
    if (caller.parent !== undefined && event.task !== caller.id) break;
    const { type, by, text, files, messages } = event;
    if ((text === "" && files === undefined) || type === "ended") continue;
    bytesLeft -= utf8Length(text) + utf8Length(messages ?? "");
    if (bytesLeft < 0)
      return [
        {
          by: "triad",
          text: `Earlier messages of the conversation ${view.conversation.id} are left out.`,
        },
        ...found,
      ];
    found.unshift({
      by,
      text,
      ...labelsOf(event),
      ...(files && { files }),
      ...(messages === undefined ? {} : { messages }),
    });
  }
  return found;
}

function readNewestEvents(
  { tx }: Application,
  { conversation: { id }, sees: lastSeenEvent, answered: answerEvents }: PinnedView,
): readonly TranscriptEvent[] {
  const events = answerEvents.toReversed().flatMap((seq) => tx.event(id, seq) ?? []);
  const searchEnd = Math.max(0, lastSeenEvent - ROUNDS_READ_MAX);
  let eventsLeft = EVENTS_READ_MAX;
  for (let seq = lastSeenEvent; seq > searchEnd && eventsLeft > 0; seq--) {
    const event = tx.event(id, seq);
    if (event === undefined || event.type === "round") continue;
    events.push(event);
    eventsLeft--;
  }
  return events;
}

/**
 * The subagent's facts: those given with the call, and then, as far as they fit, those that its
 * caller sees and those recalled from its earlier calls.
 */
export function collectCallFacts(
  { tx }: Application,
  caller: TaskRecord,
  view: PinnedView,
  given: FactsDelta,
  recalled: FactsDelta,
): FactsDelta {
  const facts: Record<string, FactsDelta[string]> = { ...given };
  let bytesLeft = limits.CALL_FACT_BYTES_MAX;
  const seen = view.facts();
  const candidates = [
    ...Object.entries(seen).map(([name, { value }]) => [name, value] as const),
    ...Object.entries(recalled).filter(([name]) => !Object.hasOwn(seen, name)),
  ];
  for (const [name, value] of candidates) {
    // Names of user facts are skipped. One that the conversation has from before the team had
    // memory would be written to the user's memory.
    if (Object.hasOwn(given, name) || listUserFactNames(tx, caller, { [name]: value }).length > 0)
      continue;
    bytesLeft -= countFactBytes(name, value);
    if (bytesLeft >= 0) facts[name] = value;
  }
  return facts;
}

/**
 * A call must end before its caller's deadline, and shares what is left of the caller's budget
 * (budget.ts).
 */
export function computeCallLimits(
  app: Application,
  caller: TaskRecord,
  order: CallOrder,
): { readonly deadlineAt?: number; readonly budgetUsd?: number } {
  const { deadlineAt } = caller;
  const budget = findTightestBudget(app.tx, caller);
  const deadlines = [
    deadlineAt ?? undefined,
    order.deadlineMs === undefined ? undefined : app.at + order.deadlineMs,
  ].filter((at) => at !== undefined);
  const budgetsUsd = [
    budget === undefined ? undefined : Math.max(0, getRemainingUsd(budget)),
    order.budgetUsd,
  ].filter((usd) => usd !== undefined);
  return {
    ...(deadlines.length === 0 ? {} : { deadlineAt: Math.min(...deadlines) }),
    ...(budgetsUsd.length === 0 ? {} : { budgetUsd: Math.min(...budgetsUsd) }),
  };
}
