/**
 * What OpenAI's API refuses by its published rules, so that a request that a provider would refuse
 * fails in tests too.
 *
 * - P1: A strict schema describes an object. All its fields are required, no others are allowed,
 *   and it uses only a part of JSON Schema ("Structured Outputs"). The input of a tool is a plain
 *   object, strict or not.
 * - P2: Each tool call of the model is answered with its id, and each answer belongs to a call.
 * - P3: Nothing is stored, as for organisations with zero data retention. A reference to an earlier
 *   answer is "not found".
 */

export interface Refusal {
  readonly status: number;
  readonly message: string;
}

interface Fields {
  readonly [name: string]: unknown;
}

const invalid = (message: string): Refusal => ({ status: 400, message });

/** @param body a request to `/chat/completions` or `/responses` */
export function refusalOf(body: unknown): Refusal | undefined {
  const request = toObject(body);
  const format = toObject(
    toObject(request["response_format"])["json_schema"] ?? toObject(request["text"])["format"],
  );
  const tools = toObjects(request["tools"]).map((tool) => toObject(tool["function"] ?? tool));
  const schemas = [
    { name: "response_format", strict: format["strict"], schema: format["schema"] },
    ...tools.map(({ name, strict, parameters }) => ({
      name: String(name),
      strict,
      schema: parameters,
    })),
  ];
  for (const { name, strict, schema } of schemas) {
    const problem = strict === true ? rootProblem(toObject(schema)) : undefined;
    if (problem !== undefined) return invalid(`Invalid schema for '${name}': ${problem}`);
  }
  const nonObjectTool = tools.find(
    ({ parameters }) => parameters !== undefined && !isPlainObject(toObject(parameters)),
  );
  if (nonObjectTool !== undefined)
    return invalid(
      `Invalid schema for function '${String(nonObjectTool["name"])}': schema must have type 'object' and not have 'oneOf'/'anyOf'/'allOf'`,
    );
  const misnamed = tools.find(
    ({ name }) => typeof name === "string" && !/^[\w-]{1,64}$/.test(name),
  );
  if (misnamed !== undefined) return invalid(`Invalid tool name '${String(misnamed["name"])}'`);
  return Array.isArray(request["input"])
    ? itemProblem(toObjects(request["input"]))
    : messageProblem(toObjects(request["messages"]));
}

const isPlainObject = (schema: Fields): boolean =>
  schema["type"] === "object" &&
  ["oneOf", "anyOf", "allOf", "enum", "not"].every((keyword) => schema[keyword] === undefined);

const UNSUPPORTED_KEYWORDS = [
  "allOf",
  "oneOf",
  "not",
  "if",
  "then",
  "else",
  "dependentRequired",
  "dependentSchemas",
  "patternProperties",
  "default",
];

/** P1 */
function rootProblem(schema: Fields): string | undefined {
  if (schema["type"] !== "object" || schema["anyOf"] !== undefined)
    return "schema must be a JSON Schema of 'type: \"object\"'";
  return schemaProblem(schema, "()");
}

function schemaProblem(schema: Fields, path: string): string | undefined {
  const refused = UNSUPPORTED_KEYWORDS.find((keyword) => schema[keyword] !== undefined);
  if (refused !== undefined) return `In context=${path}, '${refused}' is not permitted`;
  const properties = Object.entries(toObject(schema["properties"]));
  if (schema["type"] === "object" && schema["additionalProperties"] !== false)
    return `In context=${path}, 'additionalProperties' is required to be supplied and to be false`;
  const required = Array.isArray(schema["required"]) ? schema["required"] : [];
  const missing = properties.find(([name]) => !required.includes(name));
  if (missing !== undefined)
    return `In context=${path}, 'required' must include every key in properties. Missing '${missing[0]}'`;
  const items = schema["items"] === undefined ? [] : [["items", schema["items"]] as const];
  const parts = [...properties, ...Object.entries(toObject(schema["$defs"])), ...items];
  const subschemas = [
    ...parts,
    ...toObjects(schema["anyOf"]).map((part, i) => [`anyOf ${i}`, part] as const),
  ];
  for (const [name, part] of subschemas) {
    const problem = schemaProblem(toObject(part), `${path} ${name}`);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

/** P2, for chat completions. */
function messageProblem(messages: readonly Fields[]): Refusal | undefined {
  let pendingCallIds = new Set<unknown>();
  for (const message of messages) {
    if (message["role"] === "tool") {
      if (!pendingCallIds.delete(message["tool_call_id"]))
        return invalid(
          "messages with role 'tool' must be a response to a preceding message with 'tool_calls'",
        );
      continue;
    }
    if (pendingCallIds.size > 0) break;
    pendingCallIds = new Set(toObjects(message["tool_calls"]).map(({ id }) => id));
  }
  const ids = [...pendingCallIds].join(", ");
  return pendingCallIds.size === 0
    ? undefined
    : invalid(
        `An assistant message with 'tool_calls' must be followed by tool messages. Missing: ${ids}`,
      );
}

/** P2 and P3, for responses. */
function itemProblem(items: readonly Fields[]): Refusal | undefined {
  const stored = items.find(({ type }) => type === "item_reference");
  if (stored !== undefined)
    return {
      status: 404,
      message: `Item with id '${String(stored["id"])}' not found. Items are not persisted`,
    };
  const idsOf = (kind: string): readonly unknown[] =>
    items.filter(({ type }) => type === kind).map((item) => item["call_id"]);
  const [calls, outputs] = [idsOf("function_call"), idsOf("function_call_output")];
  const unanswered = calls.find((id) => !outputs.includes(id));
  if (unanswered !== undefined)
    return invalid(`No tool output found for function call ${String(unanswered)}.`);
  const unasked = outputs.find((id) => !calls.includes(id));
  return unasked === undefined
    ? undefined
    : invalid(`No tool call found for function call output with call_id ${String(unasked)}.`);
}

function toObject(value: unknown): Fields {
  return typeof value === "object" && value !== null && !Array.isArray(value)
    ? (value as Fields)
    : {};
}

const toObjects = (value: unknown): readonly Fields[] =>
  Array.isArray(value) ? value.map(toObject) : [];
