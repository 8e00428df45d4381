/** Parses the text of an input with an agent's `input` schema. */
import { longNumberProblem, parsedJson } from "@triad/protocol";
import type { ZodType } from "zod";
import { type Checked, checkBySchema } from "../answer-schema.ts";
import type { AnswerSchema } from "../turn.ts";
import { describeInputSchema } from "./input-schema.ts";
import { findRoundedNumber, type ReadJson, readLongIntegers } from "./long-integers.ts";
import { convertRow, isTableRow } from "./table-row.ts";

/** The input as JSON, or else as a text. It depends on no schema. Each call returns a new copy. */
export function readRawInput(text: string): unknown {
  const json = readJson(text);
  return json === undefined ? text : json.value;
}

/** The same, but the row of a table has become the object that the schema gets. */
export function readGivenInput(text: string, schema: AnswerSchema<unknown>): unknown {
  const raw = readRawInput(text);
  const row = isTableRow(raw) ? convertRow(raw, describeInputSchema(schema).jsonSchema) : undefined;
  return row !== undefined && "value" in row ? row.value : raw;
}

export async function parseInput(text: string, schema: AnswerSchema<unknown>): Promise<Checked> {
  const json = readJson(text);
  if (json === undefined) {
    const asText = await validateOnce(text, schema);
    if ("problem" in asText) return { problem: `it is no JSON, and as a text: ${asText.problem}` };
    return asText;
  }
  if (isTableRow(json.value)) {
    const row = convertRow(json.value, describeInputSchema(schema).jsonSchema);
    return "problem" in row ? row : refuseRounding(await validateOnce(row.value, schema), json);
  }

  const asJson = await validateOnce(json.value, schema);
  // If the input does not fit as JSON, the schema may describe a plain string.
  const asText = "problem" in asJson ? await validateOnce(text, schema) : undefined;
  return refuseRounding(asText !== undefined && "value" in asText ? asText : asJson, json);
}

/** The Standard Schema of Zod first tries without promises, and so runs an async refinement twice. */
export function validateOnce(input: unknown, schema: AnswerSchema<unknown>): Promise<Checked> {
  const standard = schema["~standard"];
  if (standard.vendor !== "zod" || !("safeParseAsync" in schema))
    return checkBySchema(input, schema);

  const validate = async (value: unknown) => {
    const result = await (schema as unknown as ZodType).safeParseAsync(value);
    return result.success ? { value: result.data } : { issues: result.error.issues };
  };
  return checkBySchema(input, { "~standard": { version: 1, vendor: "zod", validate } });
}

function refuseRounding(result: Checked, { longIntegers }: ReadJson): Checked {
  if ("problem" in result) {
    const longInteger = longIntegers.find(({ wasNumber }) => wasNumber);
    const hint =
      longInteger === undefined ? "" : ` (${longNumberProblem({ ...longInteger, path: [] })})`;
    return { ...result, problem: result.problem + hint };
  }
  const rounded = findRoundedNumber(result.value, longIntegers);
  if (rounded === undefined) return result;

  const field = rounded.path.length === 0 ? "" : `${rounded.path.join(".")}: `;
  return {
    problem: `${field}${rounded.text} would lose digits as a number; read it as a string or a bigint`,
  };
}

function readJson(text: string): ReadJson | undefined {
  // Editors on Windows begin a file with a byte order mark, which `trim` removes.
  const json = text.trim();
  const value = parsedJson(json);
  return value === undefined ? undefined : readLongIntegers(json, value);
}
