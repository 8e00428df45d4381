/** Names a model for logs, metrics and error messages. */
import { withoutLogins } from "@triad/protocol";
import type { AnyEmbeddingModel, AnyModel } from "../turn.ts";

/**
 * The model's name for people: the name that the agent declares, without a password, or the
 * provider and the model id.
 */
export function getModelLabel(model: AnyModel | AnyEmbeddingModel): string {
  return typeof model === "string" ? withoutLogins(model) : `${model.provider}:${model.modelId}`;
}
