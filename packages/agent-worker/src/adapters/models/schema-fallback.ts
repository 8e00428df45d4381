/**
 * Sends the schema of a typed answer as `response_format` to an endpoint that may not support this
 * option, and falls back on describing the schema in the prompt. The option matters, because small
 * models write valid JSON only if their server enforces the schema.
 *
 * - S1: If the endpoint rejects the request, the first reduction that is suggested for a retry
 *   (models/reductions.ts) is the same request without the schema. Its prompt describes the schema.
 * - S2: If the response to that retry is accepted, the schema was the cause, and this thread sends
 *   the endpoint no more schemas. But if the endpoint has accepted a schema before, only this
 *   schema was the cause, and nothing is remembered.
 * - S3: While the model may call tools, it gets no schema, because many servers then let it write
 *   nothing but the answer. It gets the schema in the last round, and after it has answered in
 *   prose. Some servers reject a schema beside tools even then, so S2 tracks requests with tools
 *   separately.
 */
import type { LanguageModelV4, LanguageModelV4Prompt } from "@ai-sdk/provider";
import { TriadError } from "@triad/protocol";
import { wrapLanguageModel } from "ai";
import type { CallOptions, ModelRequest } from "../../model.ts";
import { adapterTry, type Reduction } from "../../models/reductions.ts";

/**
 * Whether an endpoint takes schemas, by its address, its model, and whether the request declares
 * tools.
 */
const takesSchemas = new Map<string, boolean>();

const NO_SCHEMA: Reduction = { lacksSchema: true };
const REJECTION_STATUSES: ReadonlySet<unknown> = new Set([400, 422, 501]);
/** Some servers reject a schema with another status, or in a response with the status 200. */
const ABOUT_SCHEMA = /response.?format|schema|grammar|structured/i;

/**
 * @param endpoint its address and its model's name
 * @param schemaModel the same model as `plainModel`, but it sends a schema
 */
export function withSchemaFallback(
  endpoint: string,
  schemaModel: LanguageModelV4,
  plainModel: LanguageModelV4,
): LanguageModelV4 {
  const sendRequest = async <T>(
    params: CallOptions,
    send: (model: LanguageModelV4, sent: CallOptions) => PromiseLike<T>,
  ): Promise<T> => {
    const { responseFormat, ...paramsWithoutFormat } = params;
    const { tools = [], toolChoice, prompt, asked } = params;
    if (responseFormat?.type !== "json" || responseFormat.schema === undefined)
      return send(plainModel, params);
    // Triad's own requests describe the schema already. For those of `turn.model`, the SDK asks for
    // any JSON object.
    const isTriadRequest = asked !== undefined;
    if (
      tools.length > 0 &&
      toolChoice?.type !== "none" &&
      !(isTriadRequest && hasAnsweredInProse(asked().request))
    )
      return send(plainModel, isTriadRequest ? paramsWithoutFormat : params);
    const { schema } = responseFormat;
    return sendWithOrWithout(
      `${endpoint} ${tools.length > 0}`,
      () => send(schemaModel, params),
      () =>
        send(
          plainModel,
          isTriadRequest
            ? paramsWithoutFormat
            : { ...params, prompt: addSchemaToPrompt(schema, prompt) },
        ),
    );
  };
  return wrapLanguageModel({
    model: plainModel,
    middleware: {
      specificationVersion: "v4",
      wrapGenerate: ({ params }) => sendRequest(params, (model, sent) => model.doGenerate(sent)),
      wrapStream: ({ params }) => sendRequest(params, (model, sent) => model.doStream(sent)),
    },
  });
}

/** Whether the model has answered in prose instead of JSON, and now gets the schema (rule S3). */
function hasAnsweredInProse({ rounds = [], isAskedAgain }: ModelRequest): boolean {
  const last = rounds.at(-1);
  return isAskedAgain === true || (last?.reply !== undefined && !/[{[]/.test(last.text));
}

/** Adds the schema to the first system message, because many small models allow only one. */
function addSchemaToPrompt(schema: unknown, prompt: LanguageModelV4Prompt): LanguageModelV4Prompt {
  const instruction = `Answer with JSON alone, by this JSON Schema: ${JSON.stringify(schema)}`;
  const [first, ...rest] = prompt;
  return first?.role === "system"
    ? [{ ...first, content: `${first.content}\n\n${instruction}` }, ...rest]
    : [{ role: "system", content: instruction }, ...prompt];
}

/** Sends the schema unless the endpoint is known to reject it (rules S1 and S2 in the header). */
async function sendWithOrWithout<T>(
  cacheKey: string,
  withSchema: () => PromiseLike<T>,
  withoutSchema: () => PromiseLike<T>,
): Promise<T> {
  if (takesSchemas.get(cacheKey) === false) return withoutSchema();
  const currentTry = adapterTry.getStore();
  if (currentTry?.reduction.lacksSchema === true) {
    currentTry.onAccepted.push(() =>
      takesSchemas.set(cacheKey, takesSchemas.get(cacheKey) ?? false),
    );
    return withoutSchema();
  }
  try {
    const response = await withSchema();
    takesSchemas.set(cacheKey, true);
    return response;
  } catch (error) {
    if (currentTry !== undefined && mayRefuseSchema(error)) {
      const combinedReductions = currentTry.offered.map((other) => ({ ...other, ...NO_SCHEMA }));
      currentTry.offered = [NO_SCHEMA, ...currentTry.offered, ...combinedReductions];
    }
    throw error;
  }
}

function mayRefuseSchema(error: unknown): boolean {
  if (!(error instanceof TriadError) || error.code !== "TRIAD_MODEL_FAILED") return false;
  const { status, isPartial, cutShort } = (error.details ?? {}) as Readonly<
    Record<string, unknown>
  >;
  if (isPartial === true || cutShort !== undefined) return false;
  // The message begins with the model's name, which may have any of these words.
  return (
    REJECTION_STATUSES.has(status) ||
    ABOUT_SCHEMA.test(error.message.slice(error.message.indexOf(": ")))
  );
}
