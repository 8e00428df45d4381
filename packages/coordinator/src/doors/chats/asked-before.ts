/** Compares what a chat shows as an agent's last message with what a task has asked and answered. */
import { bodyHead } from "@triad/protocol";
import type { TaskRecord } from "../../rules/state/records.ts";
import type { StateReader } from "../../rules/state/state-reader.ts";
import { type Question, questionOf } from "../parts/questions.ts";

export interface AskedBefore extends Question {
  readonly isOpen: boolean;
}

/** How much of a long output is compared. */
const COMPARED_LENGTH = 1_000;

/** Clients trim messages, and streams show more than the output. */
const squeezed = (text: string): string => text.replaceAll(/\s+/g, " ").trim();

/** Whether the message ends with the task's output, or has the beginning of a long one. */
export function isAnsweredWith({ phase, output }: TaskRecord, message: string): boolean {
  if (phase !== "ended" || output === null) return false;
  const text = squeezed(typeof output === "string" ? output : bodyHead(output.head));
  return text.length <= COMPARED_LENGTH ? squeezed(message).endsWith(text) : squeezed(message).includes(text.slice(0, COMPARED_LENGTH));
}

/**
 * The latest question of the task, or of one that it called. An open one comes first.
 * @param message contains the question. If absent, any question counts
 */
export function questionIn(state: StateReader, { id, events }: TaskRecord, message?: string): AskedBefore | undefined {
  const shown = message === undefined ? undefined : squeezed(message);
  let over: AskedBefore | undefined;
  for (let n = events; n > 0; n--) {
    const event = state.taskEvent(id, n);
    if (event?.event !== "waiting" || event.effect === undefined) continue;
    const asker = { task: id, step: event.step, ...event.called, member: event.member };
    const effect = state.effect(asker.task, asker.step, asker.member, event.effect);
    if (effect === undefined || shown?.includes(squeezed(effect.question ?? effect.name)) === false) continue;
    const found = { ...questionOf(asker, effect), isOpen: effect.state === "asked" };
    if (found.isOpen) return found;
    over ??= found;
  }
  return over;
}
