/**
 * Since 0.8.0, a subagent is always told if it lacks earlier messages of its caller. Tasks that an
 * earlier release has kept as tests know their requests by a digest without that note.
 */
import { hash } from "node:crypto";
import type { EffectCall } from "../../effects/effect-call.ts";
import type { History } from "../history.ts";

const NOTE = /^Earlier messages of the conversation \S+ are left out\.$/;
const NOTE_IN_TEMPLATE = /triad: Earlier messages of the conversation \S+ are left out\.\n/;

/** Undefined if the history has no such note. */
export function omitCutNote(history: History): History | undefined {
  const entries = history.entries.filter(({ by, text }) => !(by === "triad" && NOTE.test(text)));
  return entries.length < history.entries.length ? { ...history, entries } : undefined;
}

/** The same for a call of `turn.generate`, whose first part has the prompt. */
export function omitCutNoteFromCall(call: EffectCall): EffectCall | undefined {
  const [first, ...rounds] = call.parts ?? [];
  const asked = Object(first?.value);
  if (typeof asked.prompt !== "string" || !NOTE_IN_TEMPLATE.test(asked.prompt)) {
    return undefined;
  }
  const prompt = asked.prompt.replace(NOTE_IN_TEMPLATE, "");
  const stableInput = { ...Object(first?.stableInput), prompt };
  // Only the author's own key is stable. The default one follows from the prompt.
  const value = { ...asked, prompt, key: stableInput.key ?? hash("sha256", prompt, "hex") };
  return { ...call, parts: [{ ...first, value, stableInput }, ...rounds] };
}
