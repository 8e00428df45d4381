/** The models that are named `openai:MODEL`. */
import { createOpenAI } from "@ai-sdk/openai";
import type { Model } from "../../model.ts";
import { applyMiddleware, createEmbedder } from "./ai-sdk-model.ts";
import { createEndpointFetch } from "./endpoint-fetch.ts";
import { keyMissing } from "./sdk-error.ts";
import { sendDirectly } from "./transports.ts";

export function openAiModel(name: string, apiKey: string | undefined): Model {
  const endpoint = { label: `openai:${name}`, apiKey, keyVariable: "OPENAI_API_KEY" };
  if (apiKey === undefined || apiKey === "") throw keyMissing(endpoint.label, endpoint.keyVariable);
  const provider = createOpenAI({ apiKey, fetch: createEndpointFetch(sendDirectly) });
  return {
    label: endpoint.label,
    sdk: applyMiddleware(endpoint, provider(name)),
    seesFiles: true,
    embed: createEmbedder(endpoint, provider.embedding(name)),
  };
}
