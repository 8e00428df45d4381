/**
 * Converts a call's input to what the log stores of it: the digests by which a replay finds the
 * record, and the beginning of the text for people to read.
 */
import { limits, utf8Length } from "@triad/protocol";
import type { DrawRun } from "@triad/protocol/internal";
import { addRepeatMark } from "../../core/effects/effect-matcher.ts";
import type { SoughtEffect } from "../../core/index.ts";
import { type EffectCall, getCallKind, type InputPart } from "../effect-call.ts";
import { shortenPrompt } from "../journal/shortened-prompt.ts";
import { createFingerprint } from "./changed-input/fingerprint.ts";
import type { StepBegin } from "./changed-input/volatile-values.ts";
import { combineDigests, hashInputPart, hashJson, serializeInput } from "./input-digest.ts";

export interface ReadInput {
  /** What the matcher needs to find the call's record. */
  readonly sought: SoughtEffect;
  /** The random values that are recorded with the call. */
  readonly draws?: readonly DrawRun[];
  /** The beginning of the input as JSON text. A replay does not need it. */
  shown(): string;
}

export function readInput(call: EffectCall, begin: StepBegin): ReadInput {
  const { name, input, parts, identifyingPart, id, contentId, words, question } = call;
  const { text, value } = serializeInput(name, input);
  const hashParts = (list: readonly InputPart[]): string =>
    combineDigests(list.map((part) => hashInputPart(name, part)));
  const plainDigest = parts === undefined ? hashJson(value) : hashParts(parts);
  const identity =
    id === undefined
      ? identifyingPart && parts && hashParts(parts.with(0, identifyingPart))
      : hashJson({ id });
  const digests =
    identity === undefined ? { inputDigest: plainDigest } : { inputDigest: identity, plainDigest };
  const questionField =
    question === undefined ? {} : { question: question.slice(0, limits.QUESTION_COMPARED_LENGTH) };
  const bytesMax = limits.INPUT_SHOWN_BYTES_MAX;
  return {
    sought: {
      name,
      ...digests,
      ...(contentId !== undefined && { contentDigest: hashJson({ id: contentId }) }),
      like: createFingerprint(call, value, begin),
      isWorded: words !== undefined || parts !== undefined,
      ...questionField,
    },
    shown: () =>
      truncateToBytes(
        getCallKind(call).operation === "chat"
          ? shortenPrompt(call.sent?.() ?? value, bytesMax)
          : text,
        bytesMax,
      ),
  };
}

/** Marks a call that gets a new record although it may be a recorded call with another input. */
export function markPossibleRepeat(input: ReadInput): ReadInput {
  return { ...input, sought: { ...input.sought, like: addRepeatMark(input.sought.like) } };
}

/** Cuts a text to a number of bytes, without splitting a character. */
export function truncateToBytes(text: string, bytesMax: number): string {
  // A UTF-16 code unit takes at most three bytes in UTF-8.
  if (text.length * 3 <= bytesMax || utf8Length(text) <= bytesMax) return text;
  const bytes = new Uint8Array(bytesMax);
  const { read } = new TextEncoder().encodeInto(text, bytes);
  return text.slice(0, read);
}
