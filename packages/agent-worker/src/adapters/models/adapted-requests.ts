/**
 * An AI SDK middleware that adapts requests to the rules of providers, where the SDK leaves that to
 * its user. Options that the request already has stay as they are.
 *
 * - A schema is sent as strict only if the strict mode accepts it.
 * - The input schema of each tool is a plain object.
 * - OpenAI is not asked to store responses. Otherwise the next request only refers to them by id,
 *   and organisations with zero data retention get "not found". Requests with tools that the
 *   provider runs itself are an exception, because their results would be lost without the stored
 *   responses. See stored-items.ts.
 * - Anthropic caches a prompt only if it is asked to. One `cacheControl` at the top level of a
 *   request is enough, because the cache point then moves along with the request's end.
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
    const hasProviderTools = tools.some(({ type }) => type === "provider");
    const strictOption = schema === undefined ? {} : { strictJsonSchema: fitsStrictMode(schema) };
    const { anthropic, openai, openaiCompatible } = providerOptions;
    const authorOptions = { ...openai, ...providerOptions["azure"] };
    const authorManagesStorage = ["store", "conversation", "previousResponseId"].some(
      (name) => name in authorOptions,
    );
    const usesItemReferences =
      hasProviderTools && model.provider.endsWith(".responses") && !authorManagesStorage;
    return {
      ...params,
      ...(usesItemReferences && { prompt: inlineEarlierAnswers(params) }),
      ...(params.tools === undefined ? {} : { tools: tools.map(withPlainInput) }),
      providerOptions: {
        ...providerOptions,
        ...(mayCache(params, model.provider)
          ? { anthropic: { cacheControl: { type: "ephemeral" }, ...anthropic } }
          : {}),
        openai: { ...(hasProviderTools ? {} : { store: false }), ...strictOption, ...openai },
        ...(schema === undefined
          ? {}
          : { openaiCompatible: { ...strictOption, ...openaiCompatible } }),
      },
    };
  },
};

/**
 * Bedrock and Vertex accept no top-level `cacheControl`. An author who sets it on a tool manages
 * the cache themselves, and a request may have only four cache points.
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
