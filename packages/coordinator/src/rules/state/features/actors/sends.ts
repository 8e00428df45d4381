/**
 * Delivers the messages that a step has sent to actors. The log entry that commits the step also
 * opens their tasks, so they arrive once and in order. They have no owner: nothing that happens to
 * the sender afterwards cancels them.
 */
import {
  idIn,
  labelsOf,
  limits,
  type OpenTask,
  type Send,
  type StepMessages,
  spaceOf,
  type TaskError,
  utf8Bytes,
} from "@triad/protocol";
import type { BackgroundRecord } from "../../records/background-records.ts";
import type { TaskRecord } from "../../records/records.ts";
import type { Application } from "../../store/application.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { markUndoable } from "../../store/undo-index.ts";
import { addTask } from "../../tasks/lifecycle/open-task.ts";
import { isInEnsemble } from "../../tasks/repeats/alternatives.ts";
import { copyRuntimeContext, ID_LENGTH } from "../background/background-order.ts";
import { checkAddress, resolveAddress } from "./addresses.ts";
import { checkTimers } from "./timers.ts";

/** The fields that the tasks of all sends and timers have. @param name identifies the task */
export function createOrder(
  { sha256 }: Application,
  space: string,
  name: string,
  fields: Pick<OpenTask, "to" | "input" | "assign"> & Partial<OpenTask>,
): OpenTask {
  const id = sha256(utf8Bytes(`${space} ${name}`)).slice(0, ID_LENGTH);
  return {
    type: "OpenTask",
    task: idIn(space, `t-${id}`),
    conversation: idIn(space, `c-${id}`),
    requestDigest: "",
    strategy: { kind: "single" },
    maxTransitions: limits.MAX_TRANSITIONS_DEFAULT,
    observations: [],
    facts: {},
    ...fields,
  };
}

function toOrder(app: Application, sender: TaskRecord, { id, to, key, input }: Send): OpenTask {
  const fields = { to, actorKey: key, input, assign: [], ...labelsOf(sender) };
  return resolveAddress(app.tx, createOrder(app, spaceOf(sender.id), `send ${id}`, fields));
}

/** Returns why the task may neither reach an actor nor set a timer, or undefined. */
export function checkSender(tx: StateReader, task: TaskRecord): TaskError | undefined {
  const reject = (subject: string, reason: string): TaskError => ({
    code: "TRIAD_STEP_INVALID",
    message: `${subject} can't use actors or timers, because ${reason}`,
  });
  if (task.isStaffTry) return reject("an operator's trial of a step", "their changes would stay");
  if (task.isTemporary) return reject("a temporary chat", "they would outlast it");
  return isInEnsemble(tx, task) ? reject("an ensemble", "each member would do so") : undefined;
}

/** Returns why the step can't be committed, or undefined. */
export function checkMessages(
  app: Application,
  task: TaskRecord,
  messages: StepMessages,
): TaskError | undefined {
  const [refusal] = messages.sends.flatMap(
    (send) => checkAddress(app.tx, toOrder(app, task, send)) ?? [],
  );
  if (refusal !== undefined) return { code: refusal.code ?? "", message: refusal.message ?? "" };
  return checkSender(app.tx, task) ?? checkTimers(app.tx, task, messages);
}

export function deliver(
  app: Application,
  sender: TaskRecord,
  send: Send,
  mark: BackgroundRecord = { kind: "sent", by: sender.id },
): void {
  const order = toOrder(app, sender, send);
  if (app.tx.task(order.task) !== undefined) return;
  copyRuntimeContext(app, sender, order.task);
  addTask(app, order, { background: mark });
}

/** Returns the called message with the input of its handler's `undo`. */
export function keepUndo(
  { tx }: Application,
  task: TaskRecord,
  undo: string | undefined,
): TaskRecord {
  const { parent } = task;
  if (undo === undefined || parent === undefined) return task;
  markUndoable(tx, parent.task, parent.step);
  return { ...task, parent: { ...parent, undo } };
}

/** Later messages have built on a completed one, so it is never rolled back. Its undo is a new one. */
export function sendUndo(app: Application, called: TaskRecord): void {
  const { actor } = app.tx.conversation(called.conversation) ?? {};
  if (called.parent === undefined || actor === undefined) return;
  const { undo: input, ...parent } = called.parent;
  if (input === undefined) return;
  app.putTask({ ...called, parent: { ...parent, isUndone: true } });
  const send = { id: `undo ${called.id}`, to: actor.name, key: actor.key, input };
  deliver(app, called, send, { kind: "sent", by: parent.task, undoes: called.id });
}
