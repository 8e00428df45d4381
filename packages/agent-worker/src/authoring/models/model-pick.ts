/**
 * The types for a model that is chosen for each request, for example by the user or with the user's
 * API key.
 */
import type { LanguageModelV2, LanguageModelV3, LanguageModelV4 } from "@ai-sdk/provider";
import type { DeclaredContext, DeclaredFacts, ModelLimits } from "@triad/protocol";
import type { Price } from "./price.ts";

/**
 * A model object of the AI SDK, or a name: `openai:NAME`, `openai-compatible:URL#NAME`,
 * `local:FILE.gguf`, `replay:FILE`. `USER:PASSWORD@` in the URL is sent as basic authentication. A
 * replay file has lines such as `{"key": "hello", "text": "Hi!"}`, for `turn.generate({ key:
 * "hello" })`.
 */
export type AnyModel = string | LanguageModelV4 | LanguageModelV3 | LanguageModelV2;

/** What Triad can't see in a model object. */
export interface PickOptions {
  /** What the model costs. Default: the price of the team's listed model with this name. */
  readonly price?: Price | undefined;
  /**
   * Its rate limits. With a `keyOwner`, they hold for that owner alone. Default: those of the
   * listed model with this name, else none.
   */
  readonly limits?: ModelLimits | undefined;
  /**
   * The customer whose API key the model has, or `null` for your own key. Never pass the key
   * itself. The failures of a customer's key delay nobody else, and alert no operator. If it is
   * rejected, the task fails at once. A task that waits after a 429 keeps its key, so stop it when
   * the customer enters another. Default: a model that the team declares without a function has
   * your key, and any other object may have a customer's.
   */
  readonly keyOwner?: string | null | undefined;
  /**
   * The first fallback is asked if the model has not begun to answer by then. Default: no limit.
   */
  readonly withinMs?: number | undefined;
  /** The models that are asked if this one fails. Default: none. */
  readonly fallbacks?: readonly (AnyModel | PickedModel)[] | undefined;
}

export interface PickedModel extends PickOptions {
  /** A model of the AI SDK, or a name. */
  readonly model: AnyModel;
}

/** A model, perhaps with its price and its key's owner. In a list, the later ones are fallbacks. */
export type ModelPick = AnyModel | PickedModel | readonly (AnyModel | PickedModel)[];

/** What instructions may depend on. */
export interface Situation {
  /** The facts of the conversation. */
  readonly facts: Readonly<DeclaredFacts>;
  /** The person for whom the task is done. */
  readonly user: string | undefined;
}

/** What the choice of a model may depend on. */
export interface RequestSituation extends Situation {
  /** The secrets of the request, such as the user's API key. */
  readonly runtimeContext: DeclaredContext;
}

/** Picks the model. It runs before each request, and Triad records only the model's name. */
export type ModelFunction = (situation: RequestSituation) => ModelPick | PromiseLike<ModelPick>;
