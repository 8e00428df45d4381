/**
 * Adapts requests to rules of providers that the AI SDK leaves to its user. Options that the
 * request already has stay as they are.
 *
 * - A schema is sent as strict only if the strict mode accepts it.
 * - The input of each tool is a plain object.
 * - OpenAI is not asked to store answers. Otherwise the next request only names them, and
 *   organisations with zero data retention get "not found". Tools that the provider runs itself are
 *   an exception: without the stored answers, their results would be lost. See stored-items.ts.
 * - Anthropic caches a prompt only if it is asked to. One mark at the top of a request moves along
 *   with its end.
 */
import type { LanguageModelV4CallOptions } from "@ai-sdk/provider";
import type { LanguageModelMiddleware } from "ai";
import type { CallOptions } from "../../model.ts";
import { inlineEarlierAnswers } from "./stored-items.ts";
import { fitsStrictMode } from "./strict-schema.ts";
import { toObjectSchema } from "./tool-schema.ts";

type ToolOfRequest = NonNullable<LanguageModelV4CallOptions["tools"]>[number];

export const adaptedRequests: LanguageModelMiddleware = {
  specificationVersion: "v4",
  transformParams: async ({ params, model }) => {
    const { responseFormat, tools = [], providerOptions = {} } = params;
    const schema = responseFormat?.type === "json" ? responseFormat.schema : undefined;
    const isStored = tools.some(({ type }) => type === "provider");
    const strict = schema === undefined ? {} : { strictJsonSchema: fitsStrictMode(schema) };
    const { anthropic, openai, openaiCompatible } = providerOptions;
    const chosen = { ...openai, ...providerOptions["azure"] };
    const isAuthorsStore = ["store", "conversation", "previousResponseId"].some(
      (name) => name in chosen,
    );
    const namesItems = isStored && model.provider.endsWith(".responses") && !isAuthorsStore;
    return {
      ...params,
      ...(namesItems && { prompt: inlineEarlierAnswers(params) }),
      ...(params.tools === undefined ? {} : { tools: tools.map(withPlainInput) }),
      providerOptions: {
        ...providerOptions,
        ...(mayCache(params, model.provider)
          ? { anthropic: { cacheControl: { type: "ephemeral" }, ...anthropic } }
          : {}),
        openai: { ...(isStored ? {} : { store: false }), ...strict, ...openai },
        ...(schema === undefined ? {} : { openaiCompatible: { ...strict, ...openaiCompatible } }),
      },
    };
  },
};

/**
 * Bedrock and Vertex take no mark at the top. An author who marks a tool has taken over, and a
 * request has room for only four marks.
 */
const mayCache = ({ asked, tools = [] }: CallOptions, provider: string): boolean =>
  asked?.().request.cache === true &&
  /anthropic|^gateway/.test(provider) &&
  !/bedrock|vertex/.test(provider) &&
  !tools.some(
    (tool) =>
      tool.type === "function" &&
      tool.providerOptions?.["anthropic"]?.["cacheControl"] !== undefined,
  );

const withPlainInput = (tool: ToolOfRequest): ToolOfRequest =>
  tool.type === "function" ? { ...tool, inputSchema: toObjectSchema(tool.inputSchema) } : tool;
