/** The digests by which the log identifies the input of a call. */
import { hash } from "node:crypto";
import { type Canonical, encodeCanonical, type Json, TriadError } from "@triad/protocol";
import { valueToText } from "../../authoring/results/stored-value.ts";
import { sha256 } from "../../sha256.ts";
import type { InputPart } from "../effect-call.ts";

/** The order of an object's fields does not count. */
export const hashJson = (value: Json): string => sha256(encodeCanonical(value as Canonical));

export const combineDigests = (digests: readonly string[]): string =>
  hash("sha256", digests.join(""), "hex");

const partDigests = new WeakMap<InputPart, string>();

/** Hashes each part only once. */
export function hashInputPart(name: string, part: InputPart): string {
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
