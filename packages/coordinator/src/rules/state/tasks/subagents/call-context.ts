/**
 * Collects what a subagent gets from its caller: the messages, the facts (named values), a
 * deadline and a budget. The subagent has its own conversation, so it knows only what it inherits.
 *
 * `view` is the caller's conversation as the calling step sees it. `order` is what that step has
 * asked for.
 */

import { type CallOrder, type FactsDelta, type Heard, limits, STATE_FACT } from "@triad/protocol";
import { findTightestBudget, getRemainingUsd } from "../../accounts/budget.ts";
import { countDeltaBytes, countFactBytes } from "../../conversations/facts.ts";
import { truncateText } from "../../conversations/notes.ts";
import { getPinnedView, type PinnedView } from "../../conversations/pinned-view.ts";
import { inheritFacts } from "../../conversations/shared-facts.ts";
import { inheritHistory, pickMessage } from "../../conversations/shared-history.ts";
import { listUserFactNames } from "../../features/memory/user-facts.ts";
import type { SharedFactsRecord } from "../../records/inherited-records.ts";
import type { ConversationRecord, TaskRecord } from "../../records/records.ts";
import { sortedEntries } from "../../sorted-fields.ts";
import type { Application } from "../../store/application.ts";
import type { JournalAddress } from "../../store/journal.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { findEarlierCalls, recallEvents, recallFacts } from "./earlier-calls.ts";

/** Facts up to this total size are copied, because that takes fewer records than sharing them. */
const COPIED_FACT_BYTES_MAX = 2_048;
/** The room that is reserved for the notes that say what was left out. */
const NOTE_BYTES = 1_024;

export interface CallContext {
  /** These two become part of the subagent's request. */
  readonly facts: FactsDelta;
  readonly observations: readonly Heard[];
  /** Gives its new conversation what is shared, and what it remembers of earlier calls. */
  readonly inherit: (empty: ConversationRecord) => ConversationRecord;
}

export function collectCallContext(
  app: Application,
  caller: TaskRecord,
  address: JournalAddress,
  order: CallOrder,
): CallContext {
  // An actor has its own conversation, and gets only the message.
  if (order.actorKey !== undefined)
    return { facts: {}, observations: [], inherit: (empty) => empty };
  const { tx } = app;
  const view = getPinnedView(tx, caller, address.member);
  const earlierCalls = findEarlierCalls(tx, caller, address, view, order);
  return shareCallerContext(app, caller, address, view, order, earlierCalls);
}

/** @param earlierCalls the tasks that the subagent remembers */
export function shareCallerContext(
  app: Application,
  caller: TaskRecord,
  address: JournalAddress,
  view: PinnedView,
  order: Pick<CallOrder, "task" | "facts" | "withoutMessages">,
  earlierCalls: readonly TaskRecord[],
): CallContext {
  const { tx } = app;
  const recalledFacts = omitCallerFacts(tx, caller, view, recallFacts(tx, earlierCalls));
  const { factBytes, factChanges = 0 } = view.conversation;
  const sharesFacts = factBytes > COPIED_FACT_BYTES_MAX;
  const copiedFacts = sharesFacts
    ? [recalledFacts]
    : [readCallerFacts(tx, caller, view), recalledFacts];
  const remainingFactBytes =
    limits.FACTS_BYTES_MAX - countDeltaBytes(order.facts) - (sharesFacts ? factBytes : 0);
  const { facts, notes } = fitFacts(order.facts, copiedFacts, remainingFactBytes);
  const onlyFiles = order.withoutMessages === true;
  const answers = onlyFiles
    ? []
    : view.answered.flatMap((seq) => tx.event(view.conversation.id, seq) ?? []);
  const inherit = (empty: ConversationRecord): ConversationRecord => {
    let conversation = recallEvents(
      app,
      inheritHistory(app, empty, caller, view, onlyFiles),
      earlierCalls,
    );
    for (const message of answers.flatMap((event) => pickMessage(event) ?? []))
      conversation = app.append(conversation, {
        type: "observed",
        task: order.task,
        step: 0,
        facts: {},
        ...message,
      });
    if (!sharesFacts) return conversation;
    // The id names this snapshot of the facts, so subagents that are called with it share one
    // record.
    const id = `${caller.id} ${address.step} ${address.member} ${view.sees} ${factChanges}`;
    return inheritFacts(app, conversation, id, () =>
      toSharedFacts(readCallerFacts(tx, caller, view)),
    );
  };
  return { facts, observations: notes, inherit };
}

/** The facts that the caller sees. */
function readCallerFacts(tx: StateReader, caller: TaskRecord, view: PinnedView): FactsDelta {
  const callerFacts = Object.fromEntries(
    sortedEntries(view.facts()).flatMap(([name, { value }]) =>
      name === STATE_FACT ? [] : [[name, value]],
    ),
  );
  return omitUserFacts(tx, caller, callerFacts);
}

/** The facts that the subagent has set in earlier calls, unless the caller has them too. */
function omitCallerFacts(
  tx: StateReader,
  caller: TaskRecord,
  view: PinnedView,
  recalled: FactsDelta,
): FactsDelta {
  if (Object.keys(recalled).length === 0) return recalled;
  const callerFacts = view.facts();
  return omitUserFacts(
    tx,
    caller,
    Object.fromEntries(
      sortedEntries(recalled).filter(([name]) => !Object.hasOwn(callerFacts, name)),
    ),
  );
}

/**
 * Drops facts that are named like user facts. The conversation may have one from before the team
 * had memory, and passing it on would write it to the user's memory.
 */
function omitUserFacts(tx: StateReader, caller: TaskRecord, facts: FactsDelta): FactsDelta {
  const userFactNames = listUserFactNames(tx, caller, facts);
  return Object.fromEntries(sortedEntries(facts).filter(([name]) => !userFactNames.includes(name)));
}

function toSharedFacts(values: FactsDelta): SharedFactsRecord {
  const facts = sortedEntries(values).map(([name, value]) => [
    name,
    { value, version: 1, task: "", step: 0, agent: "" },
  ]);
  return { shared: Object.fromEntries(facts), bytes: countDeltaBytes(values) };
}

/** The given facts, the others as far as they fit, and a note that names the rest. */
function fitFacts(
  explicitFacts: FactsDelta,
  inheritedFacts: readonly FactsDelta[],
  bytesMax: number,
): { readonly facts: FactsDelta; readonly notes: readonly Heard[] } {
  const facts = { ...explicitFacts };
  const leftOut: string[] = [];
  let bytesLeft = bytesMax;
  for (const [name, value] of inheritedFacts.flatMap(sortedEntries)) {
    if (Object.hasOwn(explicitFacts, name)) continue;
    bytesLeft -= countFactBytes(name, value);
    if (bytesLeft >= 0) facts[name] = value;
    else leftOut.push(name);
  }
  const text = `These facts are left out, because they are too large: ${truncateText(leftOut.join(", "), NOTE_BYTES / 5)}`;
  return { facts, notes: leftOut.length === 0 ? [] : [{ by: "triad", text }] };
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
