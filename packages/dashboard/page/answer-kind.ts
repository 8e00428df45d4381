/** Chooses how a person can answer a question: with buttons or in a field. Pure. */
import type { Json, WaitingView } from "@triad/protocol/words";

export type AnswerKind =
  | {
      readonly kind: "buttons";
      readonly choices: readonly { readonly name: string; readonly value: Json }[];
    }
  | { readonly kind: "number" | "text" }
  /** It is unknown whether an outside call was made. */
  | { readonly kind: "doubt" };

type Schema = { readonly type?: Json; readonly enum?: Json };

const YES_AND_NO = [
  { name: "Yes", value: true },
  { name: "No", value: false },
] as const;
const UNDO_ANSWERS = [
  { name: "Run the undo again", value: "retry" },
  { name: "I have undone it", value: "done" },
] as const;
/** With more values, the person types the answer. */
const BUTTONS_MAX = 32;

export function answerKind({
  question,
  choices,
  schema,
  undo,
}: Pick<WaitingView, "question" | "choices" | "schema" | "undo">): AnswerKind {
  if (undo === true) return { kind: "buttons", choices: UNDO_ANSWERS };
  if (question === undefined) return { kind: "doubt" };
  if (choices !== undefined)
    return { kind: "buttons", choices: choices.map((name) => ({ name, value: name })) };
  const { type, enum: values } = (
    typeof schema === "object" && schema !== null ? schema : {}
  ) as Schema;
  if (type === "boolean") return { kind: "buttons", choices: YES_AND_NO };
  if (Array.isArray(values) && values.length > 0 && values.length <= BUTTONS_MAX) {
    return {
      kind: "buttons",
      choices: (values as Json[]).map((value) => ({
        name: typeof value === "string" ? value : JSON.stringify(value),
        value,
      })),
    };
  }
  return { kind: type === "number" || type === "integer" ? "number" : "text" };
}
