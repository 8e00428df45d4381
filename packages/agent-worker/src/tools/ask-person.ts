/**
 * Implements `turn.ask`, which asks a person and waits for the answer. The cluster rejects answers
 * that don't fit the choices or the JSON Schema. Rules that only the author's own schema knows are
 * checked here, and the person is asked again if the answer breaks one.
 */
import { type AnswerRules, limits, TriadError, truncateText, utf8Length } from "@triad/protocol";
import {
  type Checked,
  checkBySchema,
  isSchema,
  stringifyAnySchema,
} from "../authoring/answer-schema.ts";
import { ANSWERER_NAMES, isAnswerer } from "../authoring/answered-by.ts";
import { valueToText } from "../authoring/results/stored-value.ts";
import type { AnswerSchema, AskOptions } from "../authoring/turn.ts";
import { wholeCharacters } from "../core/index.ts";
import type { QuestionCall } from "../effects/call.ts";
import type { StepJournal } from "../effects/journal/ports.ts";
import { parseDeadline } from "./arguments.ts";
import { askFromTool, askOnce } from "./tool-question.ts";

export async function askPerson(
  text: string,
  options: AskOptions,
  journal: StepJournal,
  kind: "question" | "approval" = "question",
): Promise<unknown> {
  if (typeof text !== "string") throw invalid("the question must be a text");
  const answer = buildAnswerRules(options);
  const { id } = options;
  const questionOptions = {
    kind,
    ...(id === undefined ? {} : { id }),
    ...(answer === undefined ? {} : { answer }),
  };
  return askUntilValid(
    text,
    questionOptions,
    (given) => validateAnswer(given, options, answer),
    journal,
  );
}

/**
 * Truncates a question that is too long, and marks the cut. This is for questions from other
 * systems, which can't be rejected for their length.
 */
export function fitQuestion(text: string): string {
  const fits = utf8Length(text) <= limits.VALUE_BYTES_MAX;
  return fits ? text : truncateText(text, limits.QUESTION_LENGTH_MAX / 2);
}

/**
 * Asks again and again until `read` accepts the answer, and returns the value that it makes of it.
 */
export async function askUntilValid(
  text: string,
  questionOptions: Pick<
    QuestionCall,
    "kind" | "id" | "answer" | "toolCall" | "approves" | "equality" | "isExact" | "sharing"
  > & { readonly name?: string },
  read: (given: unknown) => Promise<Checked>,
  journal: StepJournal,
): Promise<unknown> {
  const question = wholeCharacters(text);
  for (let complaint = ""; ; ) {
    const call: QuestionCall = {
      name: "ask",
      input: question,
      words: question,
      onDoubt: "ask",
      ...questionOptions,
      question: question + complaint,
    };
    const result = await read((await (askFromTool(call) ?? askOnce(call, journal))) ?? null);
    if ("value" in result) return result.value;
    // A question that fits the log must still fit it with the complaint.
    const remainingLength = limits.QUESTION_LENGTH_MAX - question.length;
    complaint = `\n\nThe last answer did not fit: ${result.problem}`.slice(
      0,
      remainingLength < 0 ? limits.QUESTION_LENGTH_MAX : remainingLength,
    );
  }
}

function buildAnswerRules({
  schema,
  choices,
  deadline,
  otherwise,
  inChat,
  answeredBy = !inChat && isYesOrNo(choices) ? "staff" : "anyone",
}: AskOptions): AnswerRules | undefined {
  if (!isAnswerer(answeredBy)) throw invalid(`\`answeredBy\` must be ${ANSWERER_NAMES}`);
  if (answeredBy === "staff" && inChat)
    throw invalid("a question for a reviewer can't have `inChat`");
  const rules = {
    ...(choices === undefined ? {} : { choices: validateChoices(choices) }),
    ...(schema === undefined ? {} : describeAnswerSchema(schema)),
    ...(inChat === true || inChat === "user" ? { inChat: true as const } : {}),
    ...(inChat === "user" || answeredBy === "user" ? { onlyUser: true as const } : {}),
    ...(answeredBy !== "anyone" && { answeredBy }),
    ...(deadline === undefined ? {} : { withinMs: parseDeadline("turn.ask", deadline) }),
    ...(otherwise === undefined ? {} : { otherwise: valueToText(otherwise, "otherwise") }),
  };
  if (otherwise !== undefined && deadline === undefined)
    throw invalid("`otherwise` needs a `deadline`: without one, the question waits forever");
  return Object.keys(rules).length === 0 ? undefined : rules;
}

/** Such a question is usually an approval, which the user must not give to themselves. */
function isYesOrNo(choices: readonly string[] | undefined): boolean {
  if (choices === undefined) return false;
  const words = validateChoices(choices).map((choice) => choice.toLowerCase());
  return words.toSorted().join() === "no,yes";
}

function validateChoices(choices: readonly string[]): readonly string[] {
  const fits = (choice: unknown): boolean =>
    typeof choice === "string" && choice !== "" && choice.length <= limits.CHOICE_LENGTH_MAX;
  if (
    !Array.isArray(choices) ||
    choices.length === 0 ||
    choices.length > limits.CHOICES_MAX ||
    !choices.every(fits)
  ) {
    throw invalid(
      `\`choices\` must be a list of 1 to ${limits.CHOICES_MAX} texts, each of 1 to ${limits.CHOICE_LENGTH_MAX} characters`,
    );
  }
  return choices;
}

/**
 * Empty if the schema can't be expressed as JSON Schema, or is too long. Then only this worker
 * checks the answer.
 */
function describeAnswerSchema(schema: AnswerSchema<unknown>): { readonly schema?: string } {
  if (!isSchema(schema)) throw invalid("`schema` must be a zod schema or another Standard Schema");
  const text = stringifyAnySchema(schema);
  // One UTF-16 unit takes at most three bytes in UTF-8.
  return text === undefined || text.length * 3 > limits.ANSWER_SCHEMA_BYTES_MAX
    ? {}
    : { schema: text };
}

async function validateAnswer(
  answer: unknown,
  { schema, choices }: AskOptions,
  rules: AnswerRules | undefined,
): Promise<Checked> {
  // The author's `otherwise` value need not fit the schema.
  if (rules?.otherwise !== undefined && valueToText(answer, "answer") === rules.otherwise)
    return { value: answer };
  if (choices !== undefined && !choices.includes(answer as string))
    return { problem: `it must be one of ${choices.join(", ")}` };
  return schema === undefined ? { value: answer } : checkBySchema(answer, schema);
}

const invalid = (message: string): TriadError =>
  new TriadError("TRIAD_STEP_INVALID", `turn.ask: ${message}`);
