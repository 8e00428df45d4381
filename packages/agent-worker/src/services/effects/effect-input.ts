/** Converts an effect's input to what the log keeps: digests, and the beginning of the text for people. */
import { type Json, limits, TriadError, utf8Length } from "@triad/protocol";
import { type SoughtEffect, settledLike } from "../../core/index.ts";
import { type EffectCall, kindOf } from "./effect-call.ts";
import { likenessOf } from "./guesses/likeness.ts";
import type { StepBegin } from "./guesses/transient-values.ts";
import { digestOf } from "./input-digest.ts";
import { shortenedPrompt } from "./shortened-prompt.ts";
import { valueToText } from "./stored-value.ts";

export interface ReadInput {
  readonly sought: SoughtEffect;
  /** The beginning of the input as JSON text. */
  readonly shown: string;
}

export function readInput(call: EffectCall, begin: StepBegin): ReadInput {
  const { name, input, lasting: told, id, words, question } = call;
  const { text, value } = jsonOf(name, input);
  const inputDigest = digestOf(value);
  const like = likenessOf(call, told === undefined ? value : jsonOf(name, told).value, begin);
  const digests = id !== undefined ? { inputDigest: digestOf({ id }), plainDigest: inputDigest } : { inputDigest };
  const asks = question === undefined ? {} : { question: question.slice(0, limits.QUESTION_COMPARED_LENGTH) };
  const shown = kindOf(call).operation === "chat" ? shortenedPrompt(value, text, limits.INPUT_SHOWN_BYTES_MAX) : text;
  return {
    sought: { name, ...digests, like, isWorded: words !== undefined, ...asks },
    shown: beginningOf(shown, limits.INPUT_SHOWN_BYTES_MAX),
  };
}

/** For a call that may be a recorded one with another input. */
export function settled(input: ReadInput): ReadInput {
  return { ...input, sought: { ...input.sought, like: settledLike(input.sought.like) } };
}

/** Uses JSON, by which the first release compared inputs. Inputs that JSON can't tell apart, such as two maps, use the format of stored-value.ts. */
function jsonOf(name: string, input: unknown): { readonly text: string; readonly value: Json } {
  try {
    const text = holdsMore(input) ? JSON.stringify(valueToText(input, "input")) : (JSON.stringify(input) ?? "null");
    return { text, value: JSON.parse(text) as Json };
  } catch (cause) {
    const why = cause instanceof Error ? cause.message : String(cause);
    throw new TriadError("TRIAD_BODY_INVALID", `the input of effect "${name}" cannot be read: ${why}`, undefined, { cause });
  }
}

/** Whether the value holds maps, sets, big integers or references to itself. */
function holdsMore(value: unknown, open: ReadonlySet<unknown> = new Set()): boolean {
  if (typeof value === "bigint") return true;
  if (typeof value !== "object" || value === null || "toJSON" in value || ArrayBuffer.isView(value)) return false;
  if (value instanceof Map || value instanceof Set || open.has(value)) return true;
  const within = new Set([...open, value]);
  return Object.values(value).some((item) => holdsMore(item, within));
}

/** Cuts a text to a number of bytes, without splitting a character. */
export function beginningOf(text: string, bytesMax: number): string {
  if (text.length * 3 <= bytesMax || utf8Length(text) <= bytesMax) return text;
  const bytes = new Uint8Array(bytesMax);
  const { read } = new TextEncoder().encodeInto(text, bytes);
  return text.slice(0, read);
}
