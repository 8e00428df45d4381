/**
 * Reports the end of a background task to the conversation that has started it. A report is a task
 * of that conversation, whose message is a note that quotes the result.
 *
 * - R1: The log entry that ends the task also queues its report, so there is exactly one.
 * - R2: A result joins a report that still waits in the queue, so that one model call reads both.
 * - R3: A long result is not quoted in the note. It enters the conversation just before the note.
 * - R4: Every task of a background task's conversation is reported, because nobody else reads there.
 *   So if a background task gets a report itself, its answer is passed on.
 */

import { type Heard, limits, nameIn, type OpenTask, withoutHead } from "@triad/protocol";
import { isQueuedReport } from "../../conversations/conversation-order.ts";
import { putInput } from "../../conversations/input-store.ts";
import { truncateText } from "../../conversations/notes.ts";
import {
  CANCELLED,
  type ReportRecord,
  type StartRecord,
} from "../../records/background-records.ts";
import { isRealEnd } from "../../records/deletion.ts";
import type { InputRecord } from "../../records/input-records.ts";
import { keys } from "../../records/keys.ts";
import type { TaskRecord } from "../../records/records.ts";
import { checkRemoval } from "../../retention/forget.ts";
import { sortedEntries } from "../../sorted-fields.ts";
import type { Application } from "../../store/application.ts";
import { listOrigins } from "../../store/callers.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { countRequestBytes } from "../../tasks/lifecycle/admission.ts";
import { addTask } from "../../tasks/lifecycle/open-task.ts";
import { countInputBytes } from "../../tasks/lifecycle/task-counts.ts";
import { tracePath } from "../chats/chat-branches.ts";
import { findTaskChat } from "../chats/chat-store.ts";
import { takeFiles } from "../files/files.ts";
import { deriveId, inheritOrder } from "./background-order.ts";

/** As JSON, a quote of this length fits an event in any writing system. */
const QUOTE_LENGTH_MAX = 16_000;
/** How much of its input reminds the model of a task. */
const REQUEST_LENGTH_MAX = 200;

/** @param context the encrypted `runtimeContext` that the ended task had */
export function reportEnd(app: Application, id: string, context: string | undefined): void {
  const { tx } = app;
  const task = tx.task(id);
  if (task?.phase !== "ended" || isCancelledSilently(task)) return;
  const started = findStartedTask(tx, task);
  if (started?.background.reportTo === undefined) return;
  // Nothing is passed on after a cancellation.
  if (started.id !== id && (started.undoing ?? started).status === "cancelled") return;
  const { background: start } = started;
  const owner = tx.task(start.owner);
  // The owner is being removed, and somebody else may use the id of its conversation afterwards.
  if (owner === undefined || (owner.phase === "ended" && !isRealEnd(owner.endedAt))) return;

  const { replyTo } = tx.input(owner.id) ?? {};
  const order: OpenTask = {
    ...inheritOrder(app, task),
    ...describeEnd(tx, started, task),
    task: deriveId(app, "t", task, `report after ${start.report}`),
    conversation: chooseConversation(tx, owner),
    to: started.background.reportTo,
    facts: {},
    ...(task.outputFiles && { files: task.outputFiles }),
    ...(replyTo !== undefined && { replyTo }),
    assign: [],
  };
  if (checkRemoval(tx, order) !== undefined) return;

  const queued = findQueuedReport(tx, task, order);
  app.putTask({ ...started, background: { ...start, report: queued?.id ?? order.task } });
  if (queued !== undefined) joinReport(app, queued, started, order);
  else {
    if (context !== undefined) tx.put(keys.runtimeContext(order.task), { sealed: context });
    const { chat } = start;
    const of = [started.id];
    addTask(app, order, { background: { kind: "report", of, ...(chat && { chat }) } });
  }
  attachFiles(app, queued?.id ?? order.task);
}

const isCancelledSilently = ({ status, error }: TaskRecord): boolean =>
  status === "cancelled" &&
  sortedEntries(CANCELLED).some(([, { message }]) => message === error?.message);

type StartedTask = TaskRecord & { readonly background: StartRecord };

/** The background task in whose conversation this task runs: itself, or the one that gets it as a report. */
function findStartedTask(tx: StateReader, task: TaskRecord): StartedTask | undefined {
  return listOrigins(tx, task).find(
    (one): one is StartedTask =>
      one.background?.kind === "started" && one.conversation === task.conversation,
  );
}

/** As with a subagent, the files that the reported tasks have made come with the answer. */
function attachFiles(app: Application, id: string): void {
  const report = app.tx.task(id);
  const { files } = app.tx.input(id) ?? {};
  if (report !== undefined && files !== undefined) app.putTask({ ...report, outputFiles: files });
}

function describeEnd(
  tx: StateReader,
  started: TaskRecord,
  { id: endedId, status, output, error }: TaskRecord,
): Pick<OpenTask, "input" | "observations"> {
  const { id } = started;
  const request = JSON.stringify(truncateText(tx.input(id)?.input ?? "", REQUEST_LENGTH_MAX));
  const agent = started.to ?? started.firstAgent;
  const subject = `The background task ${id} (${agent === null ? "" : `agent ${agent}, `}input ${request})`;
  if (status === "cancelled")
    return { input: `${subject} was cancelled, and has no result.`, observations: [] };
  if (output === null) {
    const reason = truncateText(error?.message ?? status, QUOTE_LENGTH_MAX);
    return { input: `${subject} has failed: ${JSON.stringify(reason)}`, observations: [] };
  }
  const news = `${subject} ${endedId === id ? "has completed" : "has heard from the tasks that it started"}.`;
  if (typeof output === "string" && output.length <= QUOTE_LENGTH_MAX)
    return { input: `${news} It said: ${JSON.stringify(output)}`, observations: [] };

  // A model reads this message as a quote (R3), because its author is neither the user nor itself.
  const by = nameIn(id);
  const result: Heard =
    typeof output === "string"
      ? { by, text: output }
      : { by, text: output.head, body: withoutHead(output) };
  return { input: `${news} What it said is above.`, observations: [result] };
}

/** After an edit of a later message, the owner is also a part of the chat's new branch. */
function chooseConversation(tx: StateReader, owner: TaskRecord): string {
  const chat = findTaskChat(tx, owner);
  const head = chat && tx.task(chat.head);
  if (chat === undefined || head === undefined) return owner.conversation;
  const isShown = (tracePath(tx, chat, head).get(owner.conversation) ?? 0) >= owner.place;
  return isShown ? head.conversation : owner.conversation;
}

/** Finds a report that has room for this result, and would treat it as its own report would (R2). */
function findQueuedReport(
  tx: StateReader,
  task: TaskRecord,
  order: OpenTask,
): TaskRecord | undefined {
  const findPayer = (one: TaskRecord): string | undefined =>
    listOrigins(tx, one).findLast(({ budget }) => budget !== undefined)?.id;
  const payer = findPayer(task);
  const fits = (report: TaskRecord): boolean => {
    const input = tx.input(report.id);
    return (
      input !== undefined &&
      report.background?.kind === "report" &&
      report.background.cancelledWith === undefined &&
      report.to === order.to &&
      report.user === order.user &&
      input.replyTo === order.replyTo &&
      input.bytes + countRequestBytes(order) < limits.INLINE_BODY_BYTES_MAX &&
      (input.files?.length ?? 0) + (order.files?.length ?? 0) <= limits.FILES_MAX &&
      findPayer(report) === payer
    );
  };
  const queue = tx.conversation(order.conversation)?.queue ?? [];
  return queue
    .slice(-limits.CONVERSATION_QUEUE_MAX)
    .flatMap((id) => tx.task(id) ?? [])
    .findLast((report) => isQueuedReport(report) && fits(report));
}

function joinReport(app: Application, report: TaskRecord, task: TaskRecord, order: OpenTask): void {
  const before = app.tx.input(report.id) as InputRecord;
  const background = report.background as ReportRecord;
  const files = [...(before.files ?? []), ...(takeFiles(app, order).files ?? [])];
  const addedBytes = countRequestBytes(order) + 1;
  putInput(app, report, {
    ...before,
    input: `${before.input}\n${order.input}`,
    observations: [...before.observations, ...order.observations],
    bytes: before.bytes + addedBytes,
    ...(files.length > 0 && { files }),
  });
  countInputBytes(app, report, addedBytes);
  const of = [...new Set([...background.of, task.id])];
  app.putTask({ ...report, background: { ...background, of } });
}
