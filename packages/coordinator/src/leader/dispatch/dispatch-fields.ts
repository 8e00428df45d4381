/**
 * The fields of a dispatch (the message that tells a worker to run a step) that only some steps
 * have. Each function serves one feature, and dispatch-body.ts puts them together.
 *
 * A member is one agent's part in the step; only an ensemble has several. Effects are its recorded
 * calls, numbered by `n`.
 */

import type { DispatchBody, JournalEntry } from "@triad/protocol";
import { isSameJson } from "@triad/protocol/internal";
import {
  findTightestBudget,
  getRemainingUsd,
  hasLastCall,
} from "../../rules/state/accounts/budget.ts";
import { readNewerFacts } from "../../rules/state/conversations/concurrent-facts.ts";
import type { PinnedView } from "../../rules/state/conversations/pinned-view.ts";
import { listEarlierMessages } from "../../rules/state/features/chats/imported-checks.ts";
import {
  hasOthersAnswer,
  readUserFactHistory,
  readUserFactsAt,
} from "../../rules/state/features/memory/user-facts.ts";
import { ownsUndo } from "../../rules/state/ledger/holders.ts";
import type { ActorAddress } from "../../rules/state/records/actor-records.ts";
import {
  getAgentInput,
  getAgentInputBody,
  type InputRecord,
} from "../../rules/state/records/input-records.ts";
import type { Member, OpenStep, TaskRecord } from "../../rules/state/records/records.ts";
import { isInGuardrailStep } from "../../rules/state/store/guardrail-state.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { sumStepUsage } from "../../rules/state/store/usage.ts";
import { listAnswersToJoin } from "../../rules/state/tasks/ensembles/joined-answer.ts";
import { isInFirstPass, isUndoWaiting } from "../../rules/state/tasks/undo/undo-passes.ts";
import { hasCalledWorkToUndo } from "../../rules/state/tasks/undo/undoable.ts";

export function buildInputFields(
  record: InputRecord | undefined,
): Pick<DispatchBody, "input" | "inputBody"> {
  const inputBody = getAgentInputBody(record);
  return inputBody === undefined ? { input: getAgentInput(record) } : { input: "", inputBody };
}

/** The user's long-term memory, and whether somebody else has answered a question of the task. */
export function buildMemoryFields(
  tx: StateReader,
  task: TaskRecord,
  step: number,
  sees: number,
): Pick<DispatchBody, "userFacts" | "userFactHistory" | "hasOthersAnswer"> {
  const userFacts = readUserFactsAt(tx, task, step);
  if (userFacts === undefined) return {};
  const history = readUserFactHistory(tx, task, sees);
  const differs = history && (history.later.length > 0 || !isSameJson(history.first, userFacts));
  return {
    userFacts,
    ...(differs && { userFactHistory: history }),
    ...(hasOthersAnswer(tx, task) && { hasOthersAnswer: true }),
  };
}

export function buildActorFields(
  { background }: TaskRecord,
  { key }: ActorAddress,
): Pick<DispatchBody, "actor"> {
  const isUndo = background?.kind === "sent" && background.undoes !== undefined;
  return { actor: { key, ...(isUndo && { isUndo }) } };
}

/** An undo and a score only need the facts of their snapshot. */
export function buildNewerFactsField(
  tx: StateReader,
  task: TaskRecord,
  step: number,
  view: PinnedView,
): Pick<DispatchBody, "newerFacts"> {
  if (task.undoing !== undefined || task.scores !== undefined) return {};
  const newerFacts = readNewerFacts(tx, task, step, view);
  return Object.keys(newerFacts).length === 0 ? {} : { newerFacts };
}

/**
 * Each member gets an equal share of the remaining budget. The cost of the step's own model calls
 * is added back, because the worker subtracts it again as it replays them.
 */
export function buildBudgetFields(
  tx: StateReader,
  task: TaskRecord,
  step: OpenStep,
): Pick<DispatchBody, "budgetLeftUsd" | "hasLastCall"> {
  const budget = findTightestBudget(tx, task);
  if (budget === undefined) return {};
  if (hasLastCall(tx, task)) return { budgetLeftUsd: 0, hasLastCall: true };
  const remainingUsd = getRemainingUsd(budget) + (sumStepUsage(tx, task.id, step)?.costUsd ?? 0);
  const clampedUsd = Math.min(budget.limitUsd, Math.max(0, remainingUsd));
  return { budgetLeftUsd: clampedUsd / step.members.length };
}

/**
 * The step that runs the input guardrails gets what they examine (`check`). Later steps learn that
 * the message has passed, so that they don't check it again.
 */
export function buildGuardrailFields(
  task: TaskRecord,
  input: InputRecord,
  agent: string,
): Pick<DispatchBody, "check" | "checked" | "checkedFor" | "isBackground"> {
  if (isInGuardrailStep(task))
    return {
      check: { openedAt: task.openedAt, facts: input.facts, ...listEarlierMessages(input) },
    };
  // Input guardrails are for a user's words, and skip a report as they skip a subagent's result.
  if (task.background !== undefined)
    return {
      checked: true,
      checkedFor: agent,
      ...(task.background.kind === "started" && { isBackground: true }),
    };
  const checkedFor = task.check?.passedFor;
  // Only an agent's first step needs to know whose guardrails have passed the message.
  const mayBeAgentsFirstStep = task.rounds === undefined || task.handoffs > 0;
  return {
    ...(task.check !== undefined && task.step?.n === 1 ? { checked: true } : {}),
    ...(checkedFor !== undefined && mayBeAgentsFirstStep ? { checkedFor } : {}),
  };
}

/**
 * For a step that undoes its work: names the subagent calls that have nothing to undo, or that wait
 * for a person and so come later. It also names the calls whose write another call undoes or needs.
 */
export function buildUndoFields(
  tx: StateReader,
  task: TaskRecord,
  effects: readonly JournalEntry[],
  openEffects: readonly Pick<JournalEntry, "n" | "call">[],
): Pick<DispatchBody, "undoes" | "callsWithoutUndo" | "asksLater" | "replaysAfterStop" | "cutOff"> {
  // An undo first does whatever needs no person, and asks its questions in a second pass.
  const asksLater = isInFirstPass(task);
  const finished = effects.filter(({ call }) => call !== undefined && hasNothingToUndo(tx, call));
  const waiting = [...effects, ...openEffects].filter(
    ({ call }) => asksLater && call !== undefined && isUndoWaiting(tx, tx.task(call)),
  );
  const { n: step = 0, members = [] } = task.step ?? {};
  const ofOthers = tx
    .effects(task.id, step, members.length - 1)
    .filter((effect) => !ownsUndo(tx, effect) && effect.undoes === undefined);
  const callsWithoutUndo = [...finished, ...waiting, ...ofOthers].map(({ n }) => n);
  return {
    undoes: true,
    ...(asksLater && { asksLater }),
    ...(task.replaysAfterStop && { replaysAfterStop: true }),
    ...(task.stoppedRun?.cutOff !== undefined && { cutOff: task.stoppedRun.cutOff }),
    ...(callsWithoutUndo.length > 0 && { callsWithoutUndo }),
  };
}

function hasNothingToUndo(tx: StateReader, taskId: string): boolean {
  const task = tx.task(taskId);
  // The search through a task without an index has no bound.
  const canSearch = task?.status === "completed" && task.isIndexed === true;
  return canSearch && !hasCalledWorkToUndo(tx, task);
}

/**
 * Tells the worker whether this run retries an unavailable service, and which waits were given up.
 */
export function buildOutageFields({
  outage,
  endedWaits = [],
}: Member): Pick<DispatchBody, "pastWaits"> {
  if (outage === undefined && endedWaits.length === 0) return {};
  const brokenModelField =
    outage?.brokenModel === undefined ? {} : { brokenModel: outage.brokenModel };
  const suspicionsField = outage?.suspicions && { suspicions: outage.suspicions };
  return {
    pastWaits: {
      isProbe: outage !== undefined,
      ended: [...endedWaits],
      ...brokenModelField,
      ...suspicionsField,
    },
  };
}

/** For a step that joins answers: the agents that gave them. The texts are in the transcript. */
export function buildJoinFields(tx: StateReader, task: TaskRecord): Pick<DispatchBody, "joins"> {
  const { strategy } = task;
  if (task.step?.joins !== true || strategy.kind !== "ensemble") return {};
  return {
    joins: {
      aggregate: strategy.aggregate,
      agents: listAnswersToJoin({ tx }, task).map(({ agent }) => agent),
    },
  };
}
