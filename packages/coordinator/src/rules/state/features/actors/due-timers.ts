/**
 * Opens the tasks of the timers that are due. Like a report, such a task is no message of the user.
 * Its timer stays until the task begins, so that a step which runs meanwhile can still move it.
 */
import { limits, spaceOf } from "@triad/protocol";
import type { Timer } from "../../records/actor-records.ts";
import { keys } from "../../records/keys.ts";
import type { MetaRecord } from "../../records/meta-record.ts";
import type { Application } from "../../store/application.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { addTask } from "../../tasks/lifecycle/open-task.ts";
import { findConversationChat } from "../chats/chat-store.ts";
import { createOrder } from "./sends.ts";
import { putTimer } from "./timers.ts";

const TIMERS_PER_TICK = 64;

/** A million timers may be due at once. They wait while the cluster has no room for tasks. */
export const isTimerDue = ({ nextTimer, running, resting = 0 }: MetaRecord, at: number): boolean =>
  nextTimer !== undefined && nextTimer <= at && running - resting < limits.OPEN_TASKS_MAX;

export function fireDueTimers(app: Application): void {
  const { tx } = app;
  if (!isTimerDue(tx.meta(), app.at)) return;
  for (const { at, id } of tx.first(keys.dues("timer"), TIMERS_PER_TICK).values()) {
    if (at > app.at) break;
    const separatorIndex = id.indexOf(" ");
    fire(app, id.slice(0, separatorIndex), id.slice(separatorIndex + 1));
  }

  const [next] = tx.first(keys.dues("timer"), 1).values();
  const { nextTimer: _, ...meta } = tx.meta();
  tx.put(keys.meta, next === undefined ? meta : { ...meta, nextTimer: next.at });
}

function fire(app: Application, scope: string, name: string): void {
  const { tx } = app;
  const record = tx.get(keys.timer(scope, name));
  if (record?.value == null) throw new Error(`conversation ${scope} lacks a timer that is due`);

  const { at: _at, everyMs: _every, ...fields } = record.value;
  // In a stored chat, the message goes to the branch that the user sees.
  const head = findConversationChat(tx, tx.conversation(scope))?.head;
  const order = createOrder(app, spaceOf(scope), `timer ${app.seq} ${scope} ${name}`, {
    ...fields,
    conversation: tx.task(head ?? "")?.conversation ?? scope,
    input: writeMessage(tx, name, record.value),
    assign: [],
  });
  putTimer(app, scope, name, { ...record, queued: order.task });
  addTask(app, order, { background: { kind: "timer", name } });
}

/** A model gets the message as a note from Triad, so the text that a tool has given is quoted. */
function writeMessage(tx: StateReader, name: string, { to, input }: Timer): string {
  if (tx.agent(to)?.manifest.instructed === undefined) return input;
  const quote = input === "" ? "" : ` Its message: ${JSON.stringify(input)}`;
  return `The timer ${JSON.stringify(name)} is due.${quote}`;
}
