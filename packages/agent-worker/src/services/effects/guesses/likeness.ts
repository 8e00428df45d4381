/**
 * The journal's guesses about changed inputs (docs/effects.md, "What Triad guesses"). The journal knows this folder only by `likenessOf`. Programs rely on these
 * guesses, so they stay. Add no more: a call whose input changes in another way needs an `id`.
 */
import type { Json } from "@triad/protocol";
import { likeOf, particularsOf, sketchOf } from "../../../core/index.ts";
import type { EffectCall } from "../effect-call.ts";
import { digestOf } from "../input-digest.ts";
import { type StepBegin, withoutTransient } from "./transient-values.ts";

/** Returns the `like` of a call, by which a replay finds its record if the input has changed. @param lasting the part of the input that identifies the call */
export function likenessOf({ id, words, question }: EffectCall, lasting: Json, begin: StepBegin): string {
  return likeOf({
    isIdentified: id !== undefined,
    digest: digestOf(withoutTransient(lasting, begin)),
    version: begin.version,
    ...(words === undefined ? {} : { words: readWords(words, question !== undefined, begin) }),
  });
}

function readWords(words: string, isQuestion: boolean, begin: StepBegin): { readonly particulars: string; readonly sketch: string } {
  const lasting = withoutTransient(words, begin) as string;
  return { particulars: digestOf(particularsOf(lasting, isQuestion)), sketch: sketchOf(lasting) };
}
