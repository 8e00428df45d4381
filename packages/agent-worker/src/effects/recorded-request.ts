/**
 * Puts the request of a round into the command with its outcome. Instructions and tools seldom
 * change, so a task sends each text once.
 */
import { hash } from "node:crypto";
import {
  BoundedMap,
  cutWithMark,
  type Dispatch,
  type RecordedRequest,
  SELECTION_LENGTH_MAX,
  SENT_DIGEST_LENGTH,
  SENT_TEXT_LENGTH_MAX,
  type SentRequest,
  utf8Length,
} from "@triad/protocol";
import type { EffectRecorder } from "../ports.ts";

const TEXTS_KEPT = 16_384;
/** The texts that each task has in the cluster of this recorder. */
const known = new WeakMap<EffectRecorder, BoundedMap<true>>();

export interface RequestToRecord {
  readonly request: RecordedRequest;
  readonly bytes: number;
  /** Call this when the command has taken effect. */
  stored(): void;
}

export function prepareRequestRecord(
  { task }: Dispatch,
  recorder: EffectRecorder,
  sent: SentRequest | undefined,
): RequestToRecord | undefined {
  if (sent === undefined || sent.selection.length > SELECTION_LENGTH_MAX) return undefined;
  const digests = known.get(recorder) ?? new BoundedMap<true>(TEXTS_KEPT);
  known.set(recorder, digests);
  const all = sent.texts.map((whole, position) => {
    const { text, digest } = hashText(whole, position);
    return { text, digest, key: `${task} ${digest}` };
  });
  const texts = all.map(({ text, digest, key }) =>
    digests.get(key) === true ? { digest } : { text },
  );
  return {
    request: { selection: sent.selection, texts },
    bytes: texts.reduce(
      (sum, { text = "" }) => sum + SENT_DIGEST_LENGTH + utf8Length(text),
      utf8Length(sent.selection),
    ),
    stored() {
      for (const { key } of all) digests.set(key, true, 1);
    },
  };
}

interface HashedText {
  readonly whole: string;
  /** The part of it that is stored. */
  readonly text: string;
  readonly digest: string;
}

/** The texts of the last request. The next one mostly has the same, and comparing is cheaper. */
const lastTexts: HashedText[] = [];

function hashText(whole: string, position: number): HashedText {
  const last = lastTexts[position];
  if (last?.whole === whole) return last;
  // The instructions come first. The settings are JSON, whose beginning must stay readable.
  const text =
    position === 0
      ? cutWithMark(whole, SENT_TEXT_LENGTH_MAX)
      : whole.slice(0, SENT_TEXT_LENGTH_MAX).toWellFormed();
  const hashed = { whole, text, digest: hash("sha256", text, "hex").slice(0, SENT_DIGEST_LENGTH) };
  lastTexts[position] = hashed;
  return hashed;
}
