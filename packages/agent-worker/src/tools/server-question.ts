/** Asks a person what an MCP server wants to know during a call (elicitation). */
import { type Json, limits, parsedJson, utf8Length } from "@triad/protocol";
import { wholeCharacters } from "../core/index.ts";
import type { StepJournal } from "../effects/effect-call.ts";
import type { ElicitResult, ServerQuestion } from "../ports.ts";
import { askUntilFits } from "./ask-person.ts";
import { hasAnswer } from "./tool-question.ts";

const DECLINE = "decline";

const isObject = (value: unknown): value is Readonly<Record<string, Json>> =>
  typeof value === "object" && value !== null && !Array.isArray(value);

const toWords = (message: string): string =>
  wholeCharacters(
    (message || "The server of a tool needs an answer.").slice(0, limits.QUESTION_LENGTH_MAX / 2),
  );

/** Whether the running tool would get the answer at once. */
export function hasAnswerForServer({ message, sharing }: ServerQuestion): boolean {
  return hasAnswer({ words: toWords(message), isExact: true, sharing });
}

/**
 * A person may answer with the whole form, with the value of its only field, or with "decline". A
 * form without fields takes yes or no.
 */
export async function askForServer(
  { message, requestedSchema, sharing }: ServerQuestion,
  journal: StepJournal,
): Promise<ElicitResult> {
  const { type: _, ...form } = isObject(requestedSchema) ? requestedSchema : {};
  const fields = Object.entries(isObject(form["properties"]) ? form["properties"] : {});
  const [only] = fields.length === 1 ? fields : [];
  const schema = JSON.stringify({
    ...form,
    anyOf: [{ type: "object" }, ...(only === undefined ? [] : [only[1]]), { const: DECLINE }],
  });
  const rules =
    fields.length === 0
      ? { choices: ["yes", "no"] }
      : utf8Length(schema) > limits.ANSWER_SCHEMA_BYTES_MAX
        ? {}
        : { schema };
  const resultOf = (given: unknown): ElicitResult => {
    if (given === DECLINE || (fields.length === 0 && given !== "yes")) return { action: "decline" };
    const typed = typeof given === "string" ? parsedJson(given) : given;
    return {
      action: "accept",
      content: isObject(typed) ? typed : only === undefined ? {} : { [only[0]]: given as Json },
    };
  };
  const about = {
    kind: "question",
    answer: { ...rules, inChat: true },
    isExact: true,
    sharing,
  } as const;
  return (await askUntilFits(
    toWords(message),
    about,
    async (given) => ({ value: resultOf(given) }),
    journal,
  )) as ElicitResult;
}
