/**
 * Builds a dispatch: the message that tells a worker to run a step. Workers don't have the state,
 * so it carries what the step needs, such as its input, the conversation and the results of its
 * earlier calls.
 *
 * A member is one agent's part in the step; only an ensemble has several. Effects are its recorded
 * calls. Its view is the conversation as it first saw it, so that a replay gets the same input.
 */

import { type DispatchBody, type DispatchHead, limits } from "@triad/protocol";
import { findTenantBudget } from "../../rules/state/accounts/spaces.ts";
import { getPinnedView, type PinnedView } from "../../rules/state/conversations/pinned-view.ts";
import { hasRoute } from "../../rules/state/features/chats/chat-store.ts";
import { describeTransfers } from "../../rules/state/learning/transfers.ts";
import { isReport } from "../../rules/state/records/background-records.ts";
import { keys } from "../../rules/state/records/keys.ts";
import type { Member, TaskRecord } from "../../rules/state/records/records.ts";
import { answersAgent } from "../../rules/state/store/callers.ts";
import { isInGuardrailStep } from "../../rules/state/store/guardrail-state.ts";
import { readJournalChanges, readKnownEffects } from "../../rules/state/store/journal.ts";
import { readRuntimeContext } from "../../rules/state/store/runtime-context.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { readTaskPatches } from "../../rules/state/store/task-patches.ts";
import { isResumed } from "../../rules/state/tasks/waits/kept-steps.ts";
import { describeChoice } from "../router/low-confidence.ts";
import { buildAgentInputFields } from "./agent-input.ts";
import {
  buildActorFields,
  buildBudgetFields,
  buildGuardrailFields,
  buildJoinFields,
  buildMemoryFields,
  buildNewerFactsField,
  buildOutageFields,
  buildUndoFields,
} from "./dispatch-fields.ts";
import { buildChatFields, type SentChat } from "./dispatched-chat.ts";
import { buildContextFields } from "./dispatched-context.ts";
import {
  readLastEvents,
  readWholeTranscript,
  type SentTranscript,
} from "./dispatched-transcript.ts";
import { readEndOfView } from "./end-of-view.ts";
import { buildScoringFields } from "./scored-dispatch.ts";

type BuiltDispatch = { readonly head: Omit<DispatchHead, "no">; readonly body: DispatchBody };
type TranscriptSource = (member: Member, view: PinnedView) => SentTranscript;

/**
 * Undefined if the task has no such open step any more.
 * @param readTranscript may leave out what the worker has already
 * @param mayResume false if the worker may have lost the step that it has kept
 * @param sentChat the request for a chat agent that the worker has already
 */
export function buildDispatch(
  tx: StateReader,
  id: string,
  memberIndex: number,
  readTranscript?: TranscriptSource,
  mayResume = false,
  sentChat?: SentChat,
): BuiltDispatch | undefined {
  const task = tx.task(id);
  return task && buildTaskDispatch(tx, task, memberIndex, readTranscript, mayResume, sentChat);
}

/** The same for a task's record that need not be the stored one. */
export function buildTaskDispatch(
  tx: StateReader,
  task: TaskRecord,
  memberIndex: number,
  readTranscript: TranscriptSource = (_member, view) => readWholeTranscript(tx, view),
  mayResume = false,
  sentChat?: SentChat,
): BuiltDispatch | undefined {
  const { id } = task;
  const member = task.step?.members[memberIndex];
  const input = tx.input(id);
  if (task.step === null || member === undefined || input === undefined) return undefined;
  const step = task.step.n;
  const agent = member.agent ?? "";
  const view = getPinnedView(tx, task, memberIndex);
  const { conversation } = view;

  // The head identifies this run of the step. The worker's results must carry the same fence
  // (fencing token). `start` counts the runs, and `alone` gives the step a thread of its own.
  const { fence, attempt, start, alone, lastSuspension: suspension } = member;
  const head = {
    fence,
    task: id,
    step,
    member: memberIndex,
    attempt,
    start,
    alone,
    conversation: conversation.id,
    agent,
  };

  // A worker that has kept the suspended step in memory needs only the new results.
  const resumes = mayResume && isResumed(member);
  const { effects, openEffects, undos } = resumes
    ? readJournalChanges(tx, { task: id, step, member: memberIndex }, member)
    : readKnownEffects(tx, id, step, member);
  const patches = readTaskPatches(tx, task, memberIndex);
  const runtimeContext = readRuntimeContext(tx, task);
  const calledUsage = task.isForChatAgent && tx.get(keys.calledUsage(id))?.sums;

  const body: DispatchBody = {
    // The request and the conversation. `view.sees` is the number of the last visible event.
    ...buildAgentInputFields(tx, { task, step, agent }, input),
    requires: member.requires,
    ...readTranscript(member, view),
    ...readEndOfView(tx, view),
    ...buildNewerFactsField(tx, task, step, view),
    ...buildContextFields(tx, {
      agent,
      transcript: () => readLastEvents(tx, conversation.id, view.sees, limits.DISPATCH_EVENTS_MAX),
    }),

    // Who asks, and what came with the request. `staffTry`: an operator reruns the step as a test.
    // `hasPage`: a chat UI can run browser tools. `hasRoute`: `client.streamChat` serves that UI.
    ...(task.user === undefined ? {} : { user: task.user }),
    ...(runtimeContext === undefined ? {} : { runtimeContext }),
    ...buildMemoryFields(tx, task, step, view.sees),
    ...(input.files === undefined ? {} : { files: input.files }),
    ...((answersAgent(task) || input.staffTry?.isCalled) && { called: true as const }),
    ...((task.isStandalone || task.background?.kind === "started") && {
      isStandalone: true as const,
    }),
    ...(conversation.sessions && { sessions: [...conversation.sessions.list] }),
    ...buildChatFields(tx, task, input, sentChat),
    ...(conversation.actor && buildActorFields(task, conversation.actor)),
    ...(conversation.trimmed && { firstEvent: conversation.trimmed.events + 1 }),
    ...(isReport(task) && { isReport: true as const }),
    ...(task.steered && { steered: task.steered }),
    ...(task.hasPage && { hasPage: task.hasPage }),
    ...(hasRoute(tx, task) && { hasRoute: true as const }),

    // What counts towards the task's limits.
    ...(task.rounds === undefined ? {} : { rounds: task.rounds.count }),
    ...(task.deadlineAt === null ? {} : { deadlineAt: task.deadlineAt }),
    ...(calledUsage && { calledUsage }),
    ...buildBudgetFields(tx, task, task.step),
    ...(findTenantBudget(tx, task) !== undefined && { hasTenantBudget: true as const }),

    // The kind of step.
    ensemble: task.strategy.kind === "ensemble" && !isInGuardrailStep(task),
    ...buildGuardrailFields(task, input, agent),

    // What earlier runs have recorded: calls with a result, and open ones without.
    ...(effects.length === 0 ? {} : { effects }),
    ...(openEffects.length === 0 ? {} : { openEffects }),
    level: tx.level(),
    ...(patches && { patches }),
    ...(task.undoing === undefined ? {} : buildUndoFields(tx, task, effects, openEffects)),
    ...(resumes && { resumes }),
    ...(undos === undefined ? {} : { undos }),
    ...buildOutageFields(member),
    // Another attempt may take another path.
    ...(suspension?.attempt === attempt && {
      lastSuspension: { start: suspension.start, effects: suspension.effects },
    }),
    // The number of attempts that don't count towards the limit.
    ...(member.forgiven !== undefined && { forgiven: member.forgiven }),

    // For special steps: joining answers, routing, trying a variant, and scoring.
    ...buildJoinFields(tx, task),
    ...describeChoice(tx, task.id, member.routing),
    ...describeTransfers(tx, task),
    ...(input.staffTry && { staffTry: agent === task.to ? input.staffTry : {} }),
    ...(member.variant === undefined ? {} : { variant: member.variant }),
    ...(task.scores === undefined ? {} : buildScoringFields(tx, task)),
  };
  return { head, body };
}
