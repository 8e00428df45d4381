/**
 * Computes the fingerprint of a call, which the log stores as `like`. With it, a replay finds the
 * record even if the input differs in a time, a random value or its wording
 * (docs/reference/effect-limits.md, "What Triad guesses").
 *
 * Programs rely on these heuristics, so they must stay. Don't add more: a call whose input changes
 * in another way needs an `id`.
 */

import type { Json } from "@triad/protocol";
import { ExpiringMap } from "@triad/protocol/internal";
import { encodeLike } from "../../../core/effects/effect-matcher.ts";
import { extractNamesAndNumbers } from "../../../core/effects/names-and-numbers.ts";
import { sketchOf } from "../../../core/index.ts";
import type { EffectCall, InputPart } from "../../effect-call.ts";
import { combineDigests, hashInputPart, hashJson, serializeInput } from "../input-digest.ts";
import { type StepBegin, withoutVolatileValues } from "./volatile-values.ts";

/**
 * A sketch is a short signature by which similar texts are recognized. It uses only this many
 * characters from the beginning of a text, and as many from its end.
 */
const SKETCHED_LENGTH = 8_192;

interface StableInput {
  /** The digest of the input without the values that differ between starts. */
  readonly digest: string;
  /** The text of a prompt or a question. `particulars` is the digest of its names and numbers. */
  readonly words?: { readonly text: string; readonly particulars: string };
}

/** @param input the call's input as JSON */
export function createFingerprint(call: EffectCall, input: Json, begin: StepBegin): string {
  const { name, id, stableInput, parts } = call;
  const { digest, words } =
    parts === undefined
      ? describeInput(
          stableInput === undefined ? input : serializeInput(name, stableInput).value,
          call.words,
          begin,
        )
      : joinParts(parts.map((part) => describePart(call, part, begin)));
  return encodeLike({
    isIdentified: id !== undefined,
    digest,
    version: begin.version,
    ...(words === undefined
      ? {}
      : { words: { particulars: words.particulars, sketch: sketchOnce(words.text) } }),
  });
}

function describeInput(
  stableInput: Json,
  words: string | undefined,
  begin: StepBegin,
): StableInput {
  const digest = hashJson(withoutVolatileValues(stableInput, begin));
  if (words === undefined) return { digest };
  const text = withoutVolatileValues(words, begin) as string;
  return {
    digest,
    words: { text, particulars: hashJson(extractNamesAndNumbers(text)) },
  };
}

/** Caching is safe, because a part is used in only one start of a step. */
const describedParts = new WeakMap<InputPart, StableInput>();

function describePart(call: EffectCall, part: InputPart, begin: StepBegin): StableInput {
  if (part.isExact === true) return { digest: hashInputPart(call.name, part) };
  const description =
    describedParts.get(part) ??
    describeInput(
      serializeInput(call.name, part.stableInput ?? part.value).value,
      part.words,
      begin,
    );
  describedParts.set(part, description);
  return description;
}

function joinParts(parts: readonly StableInput[]): StableInput {
  const worded = parts.flatMap(({ words }) => words ?? []);
  const texts = worded.map(({ text }) => text);
  const first = takeSketchedTexts(texts);
  const last = takeSketchedTexts(texts.slice(first.length).reverse()).reverse();
  const words = {
    text: [...first, ...last].join("\n"),
    particulars: combineDigests(worded.map(({ particulars }) => particulars)),
  };
  return { digest: combineDigests(parts.map(({ digest }) => digest)), words };
}

/** The first texts, as many as a sketch needs. */
function takeSketchedTexts(texts: readonly string[]): string[] {
  let length = 0;
  const end = texts.findIndex((text) => {
    length += text.length;
    return length >= SKETCHED_LENGTH;
  });
  return texts.slice(0, end === -1 ? texts.length : end + 1);
}

/** Caches the last sketch, because all rounds of a `turn.generate` have the same words. */
const lastSketch = new ExpiringMap<string>(1);

function sketchOnce(text: string): string {
  const sketch = lastSketch.get(text) ?? sketchOf(text);
  lastSketch.set(text, sketch, 1);
  return sketch;
}
