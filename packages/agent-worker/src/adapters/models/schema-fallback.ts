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
const REFUSING: ReadonlySet<unknown> = new Set([400, 422, 501]);
/** Some servers reject a schema with another status, or in a response with the status 200. */
const ABOUT_SCHEMA = /response.?format|schema|grammar|structured/i;

/**
 * @param endpoint its address and its model's name
 * @param held the same model as `plain`, but it sends a schema
 */
export function withSchemaFallback(
  endpoint: string,
  held: LanguageModelV4,
  plain: LanguageModelV4,
): LanguageModelV4 {
  const ask = async <T>(
    params: CallOptions,
    send: (model: LanguageModelV4, sent: CallOptions) => PromiseLike<T>,
  ): Promise<T> => {
    const { responseFormat, ...asText } = params;
    const { tools = [], toolChoice, prompt, asked } = params;
    if (responseFormat?.type !== "json" || responseFormat.schema === undefined)
      return send(plain, params);
    // Triad's own requests describe the schema already. For those of `turn.model`, the SDK asks for
    // any JSON object.
    const isOwn = asked !== undefined;
    if (
      tools.length > 0 &&
      toolChoice?.type !== "none" &&
      !(isOwn && hasAnsweredInProse(asked().request))
    )
      return send(plain, isOwn ? asText : params);
    const { schema } = responseFormat;
    return sendWithOrWithout(
      `${endpoint} ${tools.length > 0}`,
      () => send(held, params),
      () => send(plain, isOwn ? asText : { ...params, prompt: describing(schema, prompt) }),
    );
  };
  return wrapLanguageModel({
    model: plain,
    middleware: {
      specificationVersion: "v4",
      wrapGenerate: ({ params }) => ask(params, (model, sent) => model.doGenerate(sent)),
      wrapStream: ({ params }) => ask(params, (model, sent) => model.doStream(sent)),
    },
  });
}

/** Whether the model has answered in prose instead of JSON, and now gets the schema (rule S3). */
function hasAnsweredInProse({ rounds = [], isAskedAgain }: ModelRequest): boolean {
  const last = rounds.at(-1);
  return isAskedAgain === true || (last?.reply !== undefined && !/[{[]/.test(last.text));
}

/** Adds the schema to the first system message, because many small models allow only one. */
function describing(schema: unknown, prompt: LanguageModelV4Prompt): LanguageModelV4Prompt {
  const instruction = `Answer with JSON alone, by this JSON Schema: ${JSON.stringify(schema)}`;
  const [first, ...rest] = prompt;
  return first?.role === "system"
    ? [{ ...first, content: `${first.content}\n\n${instruction}` }, ...rest]
    : [{ role: "system", content: instruction }, ...prompt];
}

/** Sends the schema unless the endpoint is known to reject it (rules S1 and S2 in the header). */
async function sendWithOrWithout<T>(
  kind: string,
  withSchema: () => PromiseLike<T>,
  without: () => PromiseLike<T>,
): Promise<T> {
  if (takesSchemas.get(kind) === false) return without();
  const current = adapterTry.getStore();
  if (current?.reduction.lacksSchema === true) {
    current.onAccepted.push(() => takesSchemas.set(kind, takesSchemas.get(kind) ?? false));
    return without();
  }
  try {
    const answer = await withSchema();
    takesSchemas.set(kind, true);
    return answer;
  } catch (error) {
    if (current !== undefined && mayRefuseSchema(error)) {
      const both = current.offered.map((other) => ({ ...other, ...NO_SCHEMA }));
      current.offered = [NO_SCHEMA, ...current.offered, ...both];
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
    REFUSING.has(status) || ABOUT_SCHEMA.test(error.message.slice(error.message.indexOf(": ")))
  );
}
