/**
 * Recognizes calls that belong to different answers to the same message. Each member of an ensemble
 * gives such an answer, and so does a chat agent after Regenerate or an edit. Their models don't know
 * of each other's calls, although the user has asked only once.
 */

import { findAnsweringTask } from "../../features/chats/chat-agents.ts";
import type { TaskRecord } from "../../records/records.ts";
import { listCallChain } from "../../store/callers.ts";
import type { PlacedEffect } from "../../store/placed-effects.ts";
import type { StateReader } from "../../store/state-reader.ts";

export const isInEnsemble = (tx: StateReader, task: TaskRecord): boolean =>
  listCallChain(tx, task).some(({ strategy }) => strategy.kind === "ensemble");

/** For each message on which the call works, the answer to which it belongs. */
function listAnswers(tx: StateReader, call: PlacedEffect): ReadonlyMap<string, string | number> {
  const answers = new Map<string, string | number>();
  let place: { readonly step: number; readonly member: number } = call.place;
  for (const task of listCallChain(tx, call.task)) {
    if (task.strategy.kind === "ensemble") answers.set(`${task.id} ${place.step}`, place.member);
    const first = task.isForChatAgent && findAnsweringTask(tx, task);
    if (first) answers.set(first.message, first.task);
    place = task.parent ?? place;
  }
  return answers;
}

export function areAlternatives(tx: StateReader, a: PlacedEffect, b: PlacedEffect): boolean {
  const answers = listAnswers(tx, a);
  if (answers.size === 0) return false;
  return [...listAnswers(tx, b)].some(
    ([message, answer]) => (answers.get(message) ?? answer) !== answer,
  );
}
