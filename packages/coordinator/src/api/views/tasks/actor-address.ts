/** Shows to which actor and handler a task or a timer is addressed. */
import {
  type ActorMessage,
  ASK_HANDLER,
  type Json,
  type TaskActor,
  type TimerView,
} from "@triad/protocol";
import { iso } from "../../../iso-time.ts";
import { listTimers } from "../../../rules/state/features/actors/timers.ts";
import { hasHandlers } from "../../../rules/state/records/actor-records.ts";
import { isReport } from "../../../rules/state/records/background-records.ts";
import type { ConversationRecord, TaskRecord } from "../../../rules/state/records/records.ts";
import type { StateReader } from "../../../rules/state/store/state-reader.ts";

/** The state has only the beginning of a large input, which is no valid JSON. */
const HANDLER = /^\{"handler":"([^"]+)"/;

export function showActor(state: StateReader, task: TaskRecord): { readonly actor?: TaskActor } {
  // Most tasks can't be an actor's, and need no read.
  if ((task.to ?? task.background) === undefined) return {};
  const { actor } = state.conversation(task.conversation) ?? {};
  if (actor === undefined) return {};
  const askHandler = isReport(task) ? undefined : ASK_HANDLER;
  const handler = actor.hasHistory
    ? askHandler
    : HANDLER.exec(state.input(task.id)?.input ?? "")?.[1];
  return { actor: { name: actor.name, key: actor.key, ...(handler && { handler }) } };
}

export function showTimers(state: StateReader, conversation: ConversationRecord): TimerView[] {
  const showMessage = (text: string): Pick<TimerView, "handler" | "input"> => {
    if (!hasHandlers(conversation) || !HANDLER.test(text)) return { input: text };
    const { handler, input }: ActorMessage = JSON.parse(text);
    return { handler, ...(input !== undefined && { input: input as Json }) };
  };
  return listTimers(state, conversation.id)
    .toSorted(([, a], [, b]) => a.at - b.at)
    .map(([name, { at, everyMs, input, user }]) => ({
      name,
      at: iso(at),
      ...(everyMs !== undefined && { everyMs }),
      ...showMessage(input),
      ...(user !== undefined && { user }),
    }));
}
