/**
 * Removes the originals of the texts that input guardrails have rewritten. Only their digests stay,
 * because a chat client sends the original again with its history, and that must not count as an
 * edit.
 */

import type { Rewritten } from "@triad/protocol";
import { type Heard, utf8Bytes } from "@triad/protocol";
import type { EffectRecord } from "../records/effect-records.ts";
import { applyRewrite, type InputRecord } from "../records/input-records.ts";
import type { Application } from "../store/application.ts";
import { type JournalAddress, writeEffect } from "../store/journal.ts";
import { releaseInputTexts } from "../store/sent-texts.ts";

type Text = Pick<Heard, "text" | "body">;

/** Notes that a message of the task had this text before it was rewritten. */
export function addOriginal(
  app: Application,
  input: InputRecord,
  { text, body }: Text,
): InputRecord {
  const digest = body?.ref ?? app.sha256(utf8Bytes(text.trim()));
  return { ...input, originals: [...(input.originals ?? []), digest] };
}

/** Replaces the request's message and its earlier messages with the rewritten ones. */
export function redactRequest(
  app: Application,
  before: InputRecord,
  rewritten: Rewritten,
): InputRecord {
  const find = (n: number | undefined): Rewritten[number] | undefined =>
    rewritten.find(({ observation }) => observation === n);
  const observations = before.observations.map((message, n) => applyRewrite(message, find(n)));
  const own = find(undefined);
  if (own === undefined) return { ...before, observations };
  const { inputBody: body, ...rest } = before;
  const redacted = {
    ...rest,
    observations,
    input: own.text,
    ...(own.body && { inputBody: own.body }),
  };
  return addOriginal(app, redacted, { text: before.input, ...(body && { body }) });
}

/** A guardrail may have passed the original to a model. A call's input is only stored for display. */
export function removeCallInputs(
  app: Application,
  address: JournalAddress,
  isOfGuardrail: (effect: EffectRecord) => boolean,
): void {
  const { task, step, member } = address;
  for (const effect of app.tx.effects(task, step, member).filter(isOfGuardrail)) {
    const { input: _input, inputTexts: _inputTexts, ...rest } = effect;
    releaseInputTexts(app, effect);
    writeEffect(app, address, rest);
  }
}
