/**
 * A person approves a tool call with "yes", or with `{ arguments }` if the tool must get other
 * arguments than the model chose. A person refuses it with "no", or with `{ no: reason }` if the
 * model must know why.
 */

import type { Json } from "../text/json.ts";
import { textOf } from "./effect-kinds.ts";

function onlyField(answer: unknown, name: string): unknown {
  const isOnly =
    typeof answer === "object" &&
    answer !== null &&
    name in answer &&
    Object.keys(answer).length === 1;
  return isOnly ? (answer as Readonly<Record<string, unknown>>)[name] : undefined;
}

/** Returns the arguments of an answer `{ arguments }`, or undefined for any other answer. */
export function changedArguments(answer: unknown): Json | undefined {
  return onlyField(answer, "arguments") as Json | undefined;
}

/**
 * Returns the reason of an answer `{ no: reason }`. Undefined for all others, even a plain "no".
 */
export function refusalReason(answer: unknown): string | undefined {
  const reason = onlyField(answer, "no");
  return typeof reason === "string" ? reason : undefined;
}

/** Formats any answer of a person for display. */
export function answerWords(answer: Json): string {
  const reason = refusalReason(answer);
  return reason === undefined ? textOf(answer) : `no: ${reason}`;
}
