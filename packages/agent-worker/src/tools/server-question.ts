/** Asks a person what an MCP server wants to know during a call (elicitation). */
import { type AnswerRules, type Json, limits, parsedJson, utf8Length } from "@triad/protocol";
import { wholeCharacters } from "../core/index.ts";
import type { StepJournal } from "../effects/journal/ports.ts";
import type { ElicitResult, ServerQuestion } from "../ports.ts";
import { askUntilValid, fitQuestion } from "./ask-person.ts";
import { hasAnswer } from "./tool-question.ts";

const DECLINE = "decline";

type Fields = readonly (readonly [name: string, schema: Json])[];

const isObject = (value: unknown): value is Readonly<Record<string, Json>> =>
  typeof value === "object" && value !== null && !Array.isArray(value);

const toQuestionText = (message: string): string =>
  wholeCharacters(fitQuestion(message || "The server of a tool needs an answer."));

/** Whether the running tool would get the answer at once. */
export function hasAnswerForServer({ message, sharing }: ServerQuestion): boolean {
  return hasAnswer({ words: toQuestionText(message), isExact: true, sharing });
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
  const questionOptions = {
    kind: "question",
    answer: { ...buildRules(form, fields), inChat: true },
    isExact: true,
    sharing,
  } as const;
  return (await askUntilValid(
    toQuestionText(message),
    questionOptions,
    async (given) => ({ value: readAnswer(given, fields) }),
    journal,
  )) as ElicitResult;
}

function buildRules(form: object, fields: Fields): AnswerRules {
  if (fields.length === 0) return { choices: ["yes", "no"] };
  const bareValues = fields.length === 1 ? fields.map(([, field]) => field) : [];
  const anyOf = [{ type: "object" }, ...bareValues, { const: DECLINE, title: "Decline" }];
  // If the form is too long to store, only the server checks it. Even then, a form with several
  // fields needs an object.
  const schema = [{ ...form, anyOf }, { anyOf }]
    .map((rules) => JSON.stringify(rules))
    .find((text) => utf8Length(text) <= limits.ANSWER_SCHEMA_BYTES_MAX);
  return schema === undefined ? {} : { schema };
}

function readAnswer(answer: unknown, fields: Fields): ElicitResult {
  const [first] = fields;
  if (first === undefined)
    return answer === "yes" ? { action: "accept", content: {} } : { action: "decline" };
  if (isObject(answer)) return { action: "accept", content: answer };
  const [name, field] = first;
  const text = typeof answer === "string" ? answer : "";
  // "Decline" may be one of the server's own choices.
  const isChoice = isObject(field) && ["enum", "oneOf", "anyOf"].some((key) => key in field);
  if ((isChoice ? text : text.trim().toLowerCase()) === DECLINE) return { action: "decline" };
  // JSON that is not the form counts as the text of the field.
  const parsed = parsedJson(text);
  const isForm =
    isObject(parsed) && (fields.length > 1 || name in parsed || Object.keys(parsed).length === 0);
  return { action: "accept", content: isForm ? parsed : { [name]: answer } };
}
