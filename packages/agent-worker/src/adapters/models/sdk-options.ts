/** Converts a request to the options of the AI SDK. */
import type { JSONObject, JSONSchema7 } from "@ai-sdk/provider";
import { asSchema, type FlexibleSchema, type ModelMessage, Output, type ToolSet } from "ai";
import { isSchema, isZod3, toClosedSchema } from "../../authoring/answer-schema.ts";
import type { ToolChoice } from "../../authoring/instructed-agent.ts";
import type { ModelRequest, ToolSpec } from "../../model.ts";
import { toSdkMessages } from "../../models/rounds/round-messages.ts";
import { WRAPPER } from "../../tools/typed-answer.ts";
import { toSdkToolSchema } from "./tool-schema.ts";

const SAME_NAMES = [
  "temperature",
  "topP",
  "topK",
  "presencePenalty",
  "frequencyPenalty",
  "stopSequences",
  "seed",
  "reasoning",
] as const;

interface CallOptions extends Pick<ModelRequest, "temperature" | "topP" | "reasoning"> {
  readonly messages: ModelMessage[];
  readonly allowSystemInMessages: true;
  readonly tools?: ToolSet;
  readonly toolChoice?: ToolChoice;
  readonly output?: ReturnType<typeof Output.text>;
  readonly instructions?: string;
  readonly providerOptions?: Record<string, JSONObject>;
  readonly maxOutputTokens?: number;
  readonly headers?: Record<string, string>;
}

export function toSdkOptions(request: ModelRequest): CallOptions {
  const { messages = [{ role: "user", content: request.prompt }], rounds = [] } = request;
  const { system, schema } = describeZod3Output(request);
  const toolChoice = request.toolsOver === true ? "none" : request.toolChoice;
  return {
    messages: [...(messages as unknown as ModelMessage[]), ...rounds.flatMap(toSdkMessages)],
    allowSystemInMessages: true,
    ...(request.tools === undefined ? {} : { tools: toToolSet(request.tools) }),
    // The tools stay declared, because some providers reject a history with calls of undeclared
    // tools.
    ...(toolChoice === undefined ? {} : { toolChoice }),
    ...toSdkOutput(schema),
    ...(request.idempotencyKey === undefined
      ? {}
      : { headers: { "idempotency-key": request.idempotencyKey } }),
    ...(system === undefined || system === "" ? {} : { instructions: system }),
    ...Object.fromEntries(
      SAME_NAMES.flatMap((name) => (request[name] === undefined ? [] : [[name, request[name]]])),
    ),
    ...(request.providerOptions === undefined
      ? {}
      : { providerOptions: request.providerOptions as Record<string, JSONObject> }),
    ...(request.outputTokensMax === undefined ? {} : { maxOutputTokens: request.outputTokensMax }),
  };
}

/**
 * Sends the schema to the provider, but does not let the SDK parse the response. The SDK would
 * reject output that tools/typed-answer.ts can still read, or that the model can be asked to
 * correct. A schema that can't be expressed as JSON Schema is only described in the instructions.
 */
function toSdkOutput(schema: unknown): Pick<CallOptions, "output"> {
  const closed = isSchema(schema) ? toClosedSchema(schema) : undefined;
  if (closed === undefined) return {};
  return {
    output: {
      ...Output.text(),
      responseFormat: Promise.resolve({ type: "json", schema: wrapInObject(closed) }),
    },
  };
}

/**
 * Providers accept only objects. `parseOutput` in tools/typed-answer.ts unwraps the output again.
 */
function wrapInObject({ $defs, definitions, ...schema }: JSONSchema7): JSONSchema7 {
  const shared = {
    ...($defs === undefined ? {} : { $defs }),
    ...(definitions === undefined ? {} : { definitions }),
  };
  if (schema.type === "object") return { ...schema, ...shared };
  return {
    type: "object",
    properties: { [WRAPPER]: schema },
    required: [WRAPPER],
    additionalProperties: false,
    ...shared,
  };
}

/** Without `execute`, so that the SDK only reports the calls. The step makes them as effects. */
function toToolSet(tools: readonly ToolSpec[]): ToolSet {
  const declared = tools.map(
    (tool) =>
      [
        tool.name,
        tool.more?.["type"] === "provider"
          ? tool.more
          : { ...tool.more, description: tool.description, inputSchema: toSdkToolSchema(tool) },
      ] as const,
  );
  return Object.fromEntries(declared) as ToolSet;
}

/**
 * The SDK describes an output schema of zod 3. That happens here, after the journal has identified
 * the call, so recorded calls are still found.
 */
function describeZod3Output({ system, schema }: ModelRequest): {
  readonly system: string | undefined;
  readonly schema: unknown;
} {
  if (!isSchema(schema) || !isZod3(schema)) return { system, schema };
  const { jsonSchema } = asSchema(schema as FlexibleSchema);
  return {
    system: `${system}. It fits this JSON Schema: ${JSON.stringify(jsonSchema)}`,
    schema: { "~standard": { ...schema["~standard"], jsonSchema: { input: () => jsonSchema } } },
  };
}
