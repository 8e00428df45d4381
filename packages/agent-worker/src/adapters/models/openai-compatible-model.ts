/** The models that are named `openai-compatible:URL#MODEL`. */
import { createOpenAICompatible } from "@ai-sdk/openai-compatible";
import type { LanguageModelV4 } from "@ai-sdk/provider";
import { loginOf } from "@triad/protocol";
import { wrapLanguageModel } from "ai";
import type { Model } from "../../model.ts";
import { applyMiddleware, createEmbedder } from "./ai-sdk-model.ts";
import { createEndpointFetch } from "./endpoint-fetch.ts";
import { filesBesideResults } from "./files/files-beside-results.ts";
import { withSchemaFallback } from "./schema-fallback.ts";
import { sendDirectly } from "./transports.ts";

export function openAiCompatibleModel(
  url: string,
  name: string,
  apiKey: string | undefined,
): Model {
  const { headers, url: address } = loginOf(new URL(url));
  const settings = {
    name: "openai-compatible",
    baseURL: address.replace(/\/+$/, ""),
    headers,
    includeUsage: true,
    fetch: createEndpointFetch(sendDirectly),
    ...(apiKey === undefined || apiKey === "" || headers.authorization !== undefined
      ? {}
      : { apiKey }),
  };
  const endpoint = {
    label: `openai-compatible:${name}`,
    apiKey,
    keyVariable: "TRIAD_MODEL_API_KEY",
  };
  const createModel = (supportsStructuredOutputs: boolean): LanguageModelV4 => {
    const model = createOpenAICompatible({ ...settings, supportsStructuredOutputs })(name);
    return applyMiddleware(endpoint, wrapLanguageModel({ model, middleware: filesBesideResults }));
  };
  return {
    label: endpoint.label,
    sdk: withSchemaFallback(`${address} ${name}`, createModel(true), createModel(false)),
    seesFiles: true,
    embed: createEmbedder(endpoint, createOpenAICompatible(settings).embeddingModel(name)),
  };
}
