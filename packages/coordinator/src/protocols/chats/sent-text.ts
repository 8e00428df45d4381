/** Compares a text that a client sends again with a message of which Triad has only the redacted text. */
import { hash } from "node:crypto";
import type { StateReader } from "../../rules/state/store/state-reader.ts";

/** Whether a guardrail has rewritten this text, as the task's message or as a typed answer to it. */
export function wasRedacted(state: StateReader, task: string, text: string): boolean {
  const { originals } = state.input(task) ?? {};
  // The digest of a long text is that of its stored body, which is not trimmed.
  return [text.trim(), text].some((one) => originals?.includes(hash("sha256", one, "hex")));
}

/** Whether the task was opened with this text. */
export const isTaskInput = (state: StateReader, task: string, text: string): boolean =>
  state.input(task)?.input === text || wasRedacted(state, task, text);
