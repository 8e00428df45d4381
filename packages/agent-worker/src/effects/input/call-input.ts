/**
 * Converts a call's input to what the log stores of it: the digest by which a replay finds the
 * record, a fingerprint, and the beginning of the text for people to read.
 *
 * With the fingerprint (`like`), a replay finds the record even if the input differs in a time or a
 * random value (volatile-values.ts). Programs rely on these heuristics, so they must stay. Don't add
 * more: a call whose input changes in another way needs an `id`.
 */
import { hash } from "node:crypto";
import {
  type Canonical,
  type Dispatch,
  encodeCanonical,
  encodeEffectKey,
  type Json,
  limits,
  TriadError,
  utf8Length,
} from "@triad/protocol";
import type { DrawRun } from "@triad/protocol/internal";
import { valueToText } from "../../authoring/results/stored-value.ts";
import { addRepeatMark, encodeLike } from "../../core/effects/fingerprint.ts";
import type { SoughtEffect } from "../../core/index.ts";
import { shortenPrompt } from "../../core/text/shortened-prompt.ts";
import { sha256 } from "../../sha256.ts";
import type { EffectCall, InputPart, QuestionCall, RecordedModelCall } from "../call.ts";
import { type StepBegin, withoutVolatileValues } from "./volatile-values.ts";

export interface ReadInput {
  /** What the matcher needs to find the call's record. */
  readonly sought: SoughtEffect;
  /** The random values that are recorded with the call. */
  readonly draws?: readonly DrawRun[];
  /** The beginning of the input as JSON text. A replay does not need it. */
  shown(): string;
}

/** The fields of any kind of call that say more about its input. */
type InputFields = Pick<EffectCall, "name"> &
  Pick<RecordedModelCall, "parts" | "identifyingPart" | "contentId" | "words" | "request"> &
  Pick<QuestionCall, "askingRun">;

export function readInput(call: EffectCall, begin: StepBegin): ReadInput {
  const { name, input, id } = call;
  const { parts, identifyingPart, contentId, words, request, askingRun }: InputFields = call;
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
  const bytesMax = limits.INPUT_SHOWN_BYTES_MAX;
  return {
    sought: {
      name,
      ...digests,
      ...(contentId !== undefined && { contentDigest: hashJson({ id: contentId }) }),
      like: createFingerprint(call, value, begin),
      isWorded: words !== undefined || parts !== undefined,
      ...(askingRun !== undefined && { askingRun }),
    },
    shown: () =>
      truncateToBytes(
        call.kind === "model" ? shortenPrompt(request?.show?.() ?? value, bytesMax) : text,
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

/** The order of an object's fields does not count. */
export const hashJson = (value: Json): string => sha256(encodeCanonical(value as Canonical));

const combineDigests = (digests: readonly string[]): string =>
  hash("sha256", digests.join(""), "hex");

const partDigests = new WeakMap<InputPart, string>();

/** Hashes each part only once. */
function hashInputPart(name: string, part: InputPart): string {
  const digest = partDigests.get(part) ?? hashJson(serializeInput(name, part.value).value);
  partDigests.set(part, digest);
  return digest;
}

/**
 * Serializes an input as JSON, which must not change because stored digests depend on it. Inputs
 * that JSON can't tell apart, such as two maps, use the format of stored-value.ts.
 */
export function serializeInput(
  name: string,
  input: unknown,
): { readonly text: string; readonly value: Json } {
  try {
    const text = exceedsJson(input)
      ? JSON.stringify(valueToText(input, "input"))
      : (JSON.stringify(input) ?? "null");
    return { text, value: JSON.parse(text) as Json };
  } catch (cause) {
    const why = cause instanceof Error ? cause.message : String(cause);
    throw new TriadError(
      "TRIAD_BODY_INVALID",
      `the input of effect "${name}" cannot be read: ${why}`,
      undefined,
      { cause },
    );
  }
}

/** Whether the value holds maps, sets, big integers or references to itself. */
function exceedsJson(value: unknown, ancestors: ReadonlySet<unknown> = new Set()): boolean {
  if (typeof value === "bigint") return true;
  if (typeof value !== "object" || value === null || "toJSON" in value || ArrayBuffer.isView(value))
    return false;
  if (value instanceof Map || value instanceof Set || ancestors.has(value)) return true;
  const path = new Set([...ancestors, value]);
  return Object.values(value).some((item) => exceedsJson(item, path));
}

/** @param input the call's input as JSON */
function createFingerprint(call: EffectCall, input: Json, begin: StepBegin): string {
  const { name, id, stableInput } = call;
  const { parts }: InputFields = call;
  const stableValue = stableInput === undefined ? input : serializeInput(name, stableInput).value;
  const digest =
    parts === undefined
      ? hashJson(withoutVolatileValues(stableValue, begin))
      : combineDigests(parts.map((part) => hashStablePart(name, part, begin)));
  return encodeLike({ isIdentified: id !== undefined, digest, version: begin.version });
}

/** Caching is safe, because a part is used in only one run of a step. */
const stablePartDigests = new WeakMap<InputPart, string>();

/** Hashes a part without the values that differ between runs. */
function hashStablePart(name: string, part: InputPart, begin: StepBegin): string {
  const { value, stableInput, isExact } = part;
  if (isExact === true) return hashInputPart(name, part);
  const digest =
    stablePartDigests.get(part) ??
    hashJson(withoutVolatileValues(serializeInput(name, stableInput ?? value).value, begin));
  stablePartDigests.set(part, digest);
  return digest;
}

/** Returns the idempotency key of a call. `round` counts how often the cluster has given it a new one. */
export function createEffectKey(dispatch: Dispatch, n: number, round: number): string {
  return sha256(encodeEffectKey(dispatch, n, round));
}
