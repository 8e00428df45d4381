/**
 * Builds a dispatch: the message that tells a worker to run a step. Workers don't have the state,
 * so it carries what the step needs, such as its input, the conversation and the results of its
 * earlier calls.
 *
 * A member is one agent's part in the step; only an ensemble has several. Effects are its recorded
 * calls. Its view is the conversation as it first saw it, so that a replay gets the same input.
 */

import type { JournalEntry } from "@triad/protocol";
import {
  type DispatchBody,
  type DispatchHead,
  eventBytes,
  limits,
  type TranscriptEvent,
} from "@triad/protocol";
import { findTightestBudget, getRemainingUsd } from "../../rules/state/accounts/budget.ts";
import { listEarlierMessages } from "../../rules/state/conversations/imported-checks.ts";
import { getPinnedView, type PinnedView } from "../../rules/state/conversations/pinned-view.ts";
import { hasOthersAnswer, readUserFactsAt } from "../../rules/state/conversations/user-facts.ts";
import { describeTransfers } from "../../rules/state/learning/transfers.ts";
import { getAgentInput } from "../../rules/state/records/input-records.ts";
import type {
  InputRecord,
  Member,
  OpenStep,
  TaskRecord,
} from "../../rules/state/records/records.ts";
import { isInGuardrailStep } from "../../rules/state/store/guardrail-state.ts";
import { readJournalChanges, readKnownEffects } from "../../rules/state/store/journal.ts";
import { readRuntimeContext } from "../../rules/state/store/runtime-context.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { sumStepUsage } from "../../rules/state/store/usage.ts";
import { listAnswersToJoin } from "../../rules/state/tasks/joined-answer.ts";
import { isResumed } from "../../rules/state/tasks/kept-steps.ts";
import { findStepToUndo } from "../../rules/state/tasks/undoable.ts";
import { describeChoice } from "../router/doubt.ts";
import { buildContextFields } from "./dispatched-context.ts";
import { readEndOfView } from "./end-of-view.ts";
import { sortFactsByAge } from "./facts-by-age.ts";
import { buildScoringFields } from "./scored-dispatch.ts";

export type SentTranscript = Pick<DispatchBody, "since" | "facts" | "events">;

/** For a worker that has nothing of the conversation. */
export function readWholeTranscript(
  tx: StateReader,
  { conversation, sees, facts }: PinnedView,
): SentTranscript {
  return {
    since: 0,
    facts: sortFactsByAge(tx, facts()),
    events: readLastEvents(tx, conversation.id, sees, limits.DISPATCH_EVENTS_MAX),
  };
}

/**
 * Undefined if the task has no such open step any more.
 * @param transcriptOf may leave out what the worker has already
 * @param mayResume false if the worker may have lost the step that it has kept
 */
export function buildDispatch(
  tx: StateReader,
  id: string,
  memberIndex: number,
  transcriptOf: (member: Member, view: PinnedView) => SentTranscript = (_member, view) =>
    readWholeTranscript(tx, view),
  mayResume = false,
): { readonly head: Omit<DispatchHead, "no">; readonly body: DispatchBody } | undefined {
  const task = tx.task(id);
  const member = task?.step?.members[memberIndex];
  const input = tx.input(id);
  if (task?.step == null || member === undefined || input === undefined) return undefined;
  const { fence, attempt, start, alone } = member;
  const [step, agent] = [task.step.n, member.agent ?? ""];
  const view = getPinnedView(tx, task, memberIndex);
  const { conversation } = view;
  // A worker that has kept the suspended step in memory needs only the new results.
  const resumes = mayResume && isResumed(member);
  const { effects, openEffects, undos } = resumes
    ? readJournalChanges(tx, { task: id, step, member: memberIndex }, member)
    : readKnownEffects(tx, id, step, member);
  const userFacts = readUserFactsAt(tx, task, step);
  const runtimeContext = readRuntimeContext(tx, task);
  const body: DispatchBody = {
    input: getAgentInput(input),
    requires: member.requires,
    ...transcriptOf(member, view),
    ...readEndOfView(tx, view),
    ...buildContextFields(tx, {
      agent,
      transcript: () => readLastEvents(tx, conversation.id, view.sees, limits.DISPATCH_EVENTS_MAX),
    }),
    ...(task.user === undefined ? {} : { user: task.user }),
    ...(runtimeContext === undefined ? {} : { runtimeContext }),
    ...(userFacts === undefined ? {} : { userFacts }),
    ...(userFacts !== undefined && hasOthersAnswer(tx, task) && { hasOthersAnswer: true as const }),
    ...(input.files === undefined ? {} : { files: input.files }),
    ...(task.parent === undefined ? {} : { called: true as const }),
    ...(conversation.sessions && { sessions: [...conversation.sessions.list] }),
    ...(task.hasPage && { hasPage: task.hasPage }),
    ...(task.rounds === undefined ? {} : { rounds: task.rounds.count }),
    ...(task.deadlineAt === null ? {} : { deadlineAt: task.deadlineAt }),
    ...buildBudgetFields(tx, task, task.step),
    ensemble: task.strategy.kind === "ensemble" && !isInGuardrailStep(task),
    ...buildGuardrailFields(task, input),
    ...(effects.length === 0 ? {} : { effects }),
    ...(openEffects.length === 0 ? {} : { openEffects }),
    level: tx.level(),
    ...(task.undoing === undefined ? {} : describeUndo(tx, effects)),
    ...(resumes && { resumes }),
    ...(undos === undefined ? {} : { undos }),
    ...describePastWaits(member),
    ...buildJoinFields(tx, task),
    ...describeChoice(tx, task.id, member.routing),
    ...describeTransfers(tx, task),
    ...(member.variant === undefined ? {} : { variant: member.variant }),
    ...(task.scores === undefined ? {} : buildScoringFields(tx, task)),
  };
  return {
    head: {
      fence,
      task: id,
      step,
      member: memberIndex,
      attempt,
      start,
      alone,
      conversation: conversation.id,
      agent,
    },
    body,
  };
}

/** For a step that undoes its work: names the subagent calls that have nothing to undo. */
function describeUndo(
  tx: StateReader,
  effects: readonly JournalEntry[],
): Pick<DispatchBody, "undoes" | "callsWithoutUndo"> {
  const callsWithoutUndo = effects.flatMap(({ n, call: calledTaskId }) => {
    const called = calledTaskId === undefined ? undefined : tx.task(calledTaskId);
    // The search through a task without an index has no bound.
    const canSearch = called?.status === "completed" && called.isIndexed === true;
    return canSearch && findStepToUndo(tx, called) === undefined ? [n] : [];
  });
  return {
    undoes: true,
    ...(tx.level() >= 6 && callsWithoutUndo.length > 0 && { callsWithoutUndo }),
  };
}

/**
 * Tells the worker whether this run retries an unavailable service, and which waits were given up.
 */
function describePastWaits({ outage, endedWaits = [] }: Member): Pick<DispatchBody, "pastWaits"> {
  if (outage === undefined && endedWaits.length === 0) return {};
  const broken = outage?.brokenModel === undefined ? {} : { brokenModel: outage.brokenModel };
  const suspected = outage?.suspicions && { suspicions: outage.suspicions };
  return {
    pastWaits: { isProbe: outage !== undefined, ended: [...endedWaits], ...broken, ...suspected },
  };
}

function buildGuardrailFields(
  task: TaskRecord,
  input: InputRecord,
): Pick<DispatchBody, "check" | "checked" | "checkedFor"> {
  if (isInGuardrailStep(task))
    return {
      check: { openedAt: task.openedAt, facts: input.facts, ...listEarlierMessages(input) },
    };
  const checkedFor = task.check?.passedFor;
  // Only an agent's first step needs to know whose guardrails have passed the message.
  const isFirst = task.rounds === undefined || task.handoffs > 0;
  return {
    ...(task.check !== undefined && task.step?.n === 1 ? { checked: true } : {}),
    ...(checkedFor !== undefined && isFirst ? { checkedFor } : {}),
  };
}

/** For a step that joins answers: the agents that gave them. The texts are in the transcript. */
function buildJoinFields(tx: StateReader, task: TaskRecord): Pick<DispatchBody, "joins"> {
  const { strategy } = task;
  if (task.step?.joins !== true || strategy.kind !== "ensemble") return {};
  return {
    joins: {
      aggregate: strategy.aggregate,
      agents: listAnswersToJoin({ tx }, task).map(({ agent }) => agent),
    },
  };
}

/**
 * Each member gets an equal share of the remaining budget. The cost of the step's own model calls
 * is added back, because the worker subtracts it again as it replays them.
 */
function buildBudgetFields(
  tx: StateReader,
  task: TaskRecord,
  step: OpenStep,
): Pick<DispatchBody, "budgetLeftUsd"> {
  const budget = findTightestBudget(tx, task);
  if (budget === undefined) return {};
  const leftUsd = getRemainingUsd(budget) + (sumStepUsage(tx, task.id, step)?.costUsd ?? 0);
  return { budgetLeftUsd: Math.min(budget.limitUsd, Math.max(0, leftUsd)) / step.members.length };
}

/** The last events of a conversation, oldest first, limited in number and bytes. */
export function readLastEvents(
  tx: StateReader,
  conversation: string,
  lastEvent: number,
  eventsMax: number,
): readonly TranscriptEvent[] {
  const events: TranscriptEvent[] = [];
  let bytes = 0;
  for (let seq = lastEvent; seq > 0 && events.length < eventsMax; seq--) {
    const event = tx.event(conversation, seq);
    if (event === undefined) break;
    bytes += eventBytes(event);
    if (bytes > limits.DISPATCH_TRANSCRIPT_BYTES_MAX && events.length > 0) break;
    events.push(event);
  }
  return events.reverse();
}
