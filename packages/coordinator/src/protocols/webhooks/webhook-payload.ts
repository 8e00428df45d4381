/**
 * Builds the JSON body of a webhook from a message of the outbox. The outbox stores only which
 * event of which task to report, so the body is put together from the state each time it is sent.
 *
 * A webhook may be delivered long after its event. By then, a task that was waiting or had failed
 * may have continued. For those events the state keeps a snapshot of the task, so that the body
 * shows the task as it was at the event.
 */
import { isSleep, limits, spaceOf, type TaskView, type WaitingView } from "@triad/protocol";
import type { Reads } from "../../api/reads/reads.ts";
import { streamEvent } from "../../api/views/tasks/task-event-view.ts";
import { readWaitingFor } from "../../api/views/tasks/task-summary.ts";
import { buildWaitingView } from "../../leader/questions/waiting-view.ts";
import { isForUser } from "../../rules/state/records/effect-records.ts";
import { keys } from "../../rules/state/records/keys.ts";
import type {
  OutboxMessageRecord,
  TaskMessage,
  ToldRecord,
  VariantMessage,
} from "../../rules/state/records/outbox-records.ts";
import type { TaskRecord } from "../../rules/state/records/records.ts";
import type { TaskEventRecord } from "../../rules/state/records/task-event-records.ts";
import { findRequest } from "../../rules/state/store/callers.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";

export type PayloadReads = Pick<Reads, "task" | "earlierTask">;

export interface WebhookPayload {
  /** The same in every delivery of one event, so that the receiver can drop duplicates. */
  readonly id: string;
  readonly body: string;
}

/**
 * A larger output is left out, and a large input is truncated to this size. The body then lists the
 * field in `cut`, and `wholeAt` has the path at which the receiver can fetch the whole task.
 */
export const TEXT_BYTES_MAX: number = 64 * 1_024;

/** Returns undefined if the message's task has been deleted, by retention or on request. */
export async function buildWebhookPayload(
  state: StateReader,
  reads: PayloadReads,
  message: OutboxMessageRecord,
): Promise<WebhookPayload | undefined> {
  if ("stopped" in message) return buildVariantPayload(message);
  return await buildTaskPayload(state, reads, message);
}

function buildVariantPayload({ at, stopped }: VariantMessage): WebhookPayload {
  return {
    id: `variant.${at}.${stopped.agent}.${stopped.variant}`,
    body: serializeBody("variant.stopped", at, stopped),
  };
}

async function buildTaskPayload(
  state: StateReader,
  reads: PayloadReads,
  { task: taskId, event: eventNumber }: TaskMessage,
): Promise<WebhookPayload | undefined> {
  const eventRecord = state.taskEvent(taskId, eventNumber);
  const taskRecord = state.task(taskId);
  if (eventRecord === undefined || taskRecord === undefined) return undefined;

  const snapshot = state.get(keys.told(taskId, eventNumber));
  const view = await (snapshot === undefined
    ? reads.task(taskId)
    : buildViewOfSnapshot(state, reads, snapshot));
  const { data: event, event: eventName } = streamEvent(state, taskId, eventRecord);
  const isWaiting = eventName === "waiting";

  // A webhook has neither the task's steps nor the subagents that it waits for.
  const { steps: _steps, awaits: _awaits, output: taskOutput, ...task } = view;
  const input = task.input ?? "";
  const output = isWaiting ? undefined : taskOutput;
  const isInputCut = Buffer.byteLength(input) > limits.INLINE_BODY_BYTES_MAX;
  const isOutputCut = Buffer.byteLength(output ?? "") > TEXT_BYTES_MAX;
  const cut = [...(isInputCut ? ["input"] : []), ...(isOutputCut ? ["output"] : [])];
  const space = spaceOf(taskId);

  const data = {
    ...task,
    ...(isInputCut && { input: truncate(input) }),
    ...(cut.length > 0 && { cut, wholeAt: `/v1/tasks/${encodeURIComponent(taskId)}` }),
    // As in a list of tasks, a long question is shown only by its beginning.
    ...(snapshot === undefined &&
      task.waitingFor && { waitingFor: readWaitingFor(state, taskRecord) }),
    ...(space !== "" && { space }),
    ...(output !== undefined && !isOutputCut && { output }),
    event,
    ...(isWaiting && describeQuestion(state, taskRecord, eventRecord)),
  };
  return {
    id: `${taskId}.${eventNumber}`.slice(0, limits.KEY_LENGTH_MAX),
    body: serializeBody(`task.${eventName}`, eventRecord.at, data),
  };
}

function serializeBody(type: string, atMs: number, data: object): string {
  return JSON.stringify({ type, timestamp: new Date(atMs).toISOString(), data });
}

/**
 * Returns the question of a `waiting` event, or undefined if the task only sleeps. Its `task` says
 * where to send the answer, which is a subagent's task if a subagent has asked. A background task
 * has no `replyTo`, but its question for the user gets that of the user's request.
 */
function describeQuestion(
  state: StateReader,
  waiting: TaskRecord,
  event: TaskEventRecord,
): { question: WaitingView & { readonly task: string }; replyTo?: string } | undefined {
  if (event.effect === undefined) return undefined;
  const { task, step } = event.called ?? { task: waiting.id, step: event.step };
  const effect = state.effect(task, step, event.member, event.effect);
  if (effect === undefined || isSleep(effect)) return undefined;
  const question = { task, ...buildWaitingView(task, step, event, effect) };
  const { replyTo } = state.input(findRequest(state, waiting).id) ?? {};
  return { question, ...(replyTo !== undefined && isForUser(effect) && { replyTo }) };
}

/** Shows the task with the questions that were open at the snapshot, even if answered since. */
async function buildViewOfSnapshot(
  state: StateReader,
  reads: PayloadReads,
  { task, asked: openQuestions }: ToldRecord<TaskRecord>,
): Promise<TaskView> {
  const view = await reads.earlierTask(task);
  const { step } = task;
  if (view.waitingFor === undefined || step === null) return view;

  const waitingFor = openQuestions.flatMap(([memberNumber, effectNumber]) => {
    const member = step.members[memberNumber];
    const effect = state.effect(task.id, step.n, memberNumber, effectNumber);
    if (member === undefined || effect === undefined) return [];
    return [buildWaitingView(task.id, step.n, member, effect)];
  });
  return { ...view, waitingFor };
}

/** Returns as many whole characters as fit into TEXT_BYTES_MAX bytes of UTF-8. */
function truncate(text: string): string {
  const { read } = new TextEncoder().encodeInto(text, new Uint8Array(TEXT_BYTES_MAX));
  return text.slice(0, read);
}
