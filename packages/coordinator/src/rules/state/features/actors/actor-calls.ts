/**
 * A call of an actor works like that of a subagent (tasks/subagents/calls.ts), but its task joins
 * the actor's queue. This finds the calls that would wait for ever, and those that were made already.
 */
import { type CallOrder, spaceOf, type TaskError, utf8Bytes } from "@triad/protocol";
import { isFree } from "../../conversations/conversation-order.ts";
import type { ConversationRecord, TaskRecord } from "../../records/records.ts";
import type { Application } from "../../store/application.ts";
import { findRootTask } from "../../store/callers.ts";
import { readOpenCalls } from "../../store/journal-index.ts";
import type { PlacedEffect } from "../../store/placed-effects.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { areAlternatives } from "../../tasks/repeats/alternatives.ts";
import { addToList, listNames, readListOfChat } from "../../tasks/repeats/call-index.ts";
import { findActor } from "./addresses.ts";

/** How many actors the error names. */
const CYCLE_SHOWN_MAX = 16;

/** Returns an error if the called actor waits for the caller, directly or through other actors. */
export function checkCycle(
  tx: StateReader,
  caller: TaskRecord,
  { to: name = "", actorKey: key }: CallOrder,
): TaskError | undefined {
  const root = findRootTask(tx, caller);
  const called = key === undefined ? undefined : findActor(tx, spaceOf(caller.id), { name, key });
  // Only a task that occupies an actor can keep others waiting.
  if (called === undefined || tx.conversation(root.conversation)?.actor === undefined)
    return undefined;

  // A breadth-first search. For each actor that it reaches, the map has the one that waits for it.
  const waiters = new Map<string, string | undefined>([[called.id, undefined]]);
  for (const id of waiters.keys()) {
    const actor = tx.conversation(id);
    if (actor?.busy == null || isFree(tx, actor)) continue;
    if (actor.busy === root.id) return describeCycle(tx, actor, waiters);
    for (const awaited of listAwaitedActors(tx, tx.task(actor.busy)))
      if (!waiters.has(awaited)) waiters.set(awaited, id);
  }
  return undefined;
}

/** The conversations of the actors whose results the task or its subagents await. */
function* listAwaitedActors(tx: StateReader, task: TaskRecord | undefined): Generator<string> {
  if (task?.step == null) return;
  for (const { member } of task.step.members) {
    for (const id of readOpenCalls(tx, { task: task.id, step: task.step.n, member })) {
      const called = tx.task(id);
      if (called === undefined || called.phase === "ended") continue;
      if (called.parent?.isMessage) yield called.conversation;
      else yield* listAwaitedActors(tx, called);
    }
  }
}

function describeCycle(
  tx: StateReader,
  caller: ConversationRecord,
  waiters: ReadonlyMap<string, string | undefined>,
): TaskError {
  const ids: string[] = [];
  for (let id: string | undefined = caller.id; id !== undefined; id = waiters.get(id)) ids.push(id);
  const names = [caller.id, ...ids.reverse()].slice(0, CYCLE_SHOWN_MAX).map((id) => {
    const { name, key } = tx.conversation(id)?.actor ?? {};
    return `${name} ${JSON.stringify(key)}`;
  });
  const message = `these actors would wait for each other for ever: ${names.join(" → ")}. Use \`send\` for one of the calls`;
  return { code: "TRIAD_CALL_CYCLE", message };
}

/**
 * After Regenerate, a chat agent answers the same message anew, and its model does not know of the
 * earlier answer's calls. Returns the message of such a call, if it is equal and has completed.
 */
export function reuseMessage(
  app: Application,
  call: PlacedEffect,
  { to, actorKey, input, inputBody }: CallOrder,
): TaskRecord | undefined {
  const { tx } = app;
  const root = actorKey === undefined ? undefined : findRootTask(tx, call.task);
  if (root?.isForChatAgent !== true) return undefined;

  const content = JSON.stringify([to, actorKey, inputBody?.ref ?? input]);
  const list = listNames.message(app.sha256(utf8Bytes(content)));
  const calls = readListOfChat(tx, root, list);
  const ofOtherAnswers = calls.filter((other) => areAlternatives(tx, other, call));
  const completed = ofOtherAnswers.flatMap(({ effect }) => {
    const message = tx.task(effect.call ?? "");
    return message?.status === "completed" && !message.parent?.isUndone ? [message] : [];
  });
  addToList(app, root, list, call, () => true);
  // An answer may make the same call twice, on purpose.
  return completed[calls.filter(({ task }) => task.id === call.task.id).length];
}
