/**
 * Types of the authoring API for agents that have instructions, and for what a team says about its
 * models and guardrails. define.ts checks them.
 */

import type { Json, ModelLimits } from "@triad/protocol";
import type { Situation } from "./models/model-pick.ts";
import type { Price } from "./models/price.ts";
import type { AnyModel, Tool, Turn } from "./turn.ts";

export type { Situation };

export interface ModelSettings {
  /** How random the answer is. 0 is the least random. Default: the provider's. */
  readonly temperature?: number;
  /**
   * The model picks among the likeliest tokens that add up to this probability. Default: the
   * provider's.
   */
  readonly topP?: number;
  /** The model picks among this many of the likeliest tokens. Default: the provider's. */
  readonly topK?: number;
  /** Makes tokens less likely that have already occurred. Default: the provider's. */
  readonly presencePenalty?: number;
  /** Makes tokens less likely the more often they have occurred. Default: the provider's. */
  readonly frequencyPenalty?: number;
  /** The model stops when it writes one of these texts. Default: none. */
  readonly stopSequences?: string[];
  /** Makes answers repeatable, if the model supports it. Default: none. */
  readonly seed?: number;
  /** The most tokens that the model may write in one response. Default: the provider's. */
  readonly maxOutputTokens?: number;
  /** Another name for `maxOutputTokens`. Set only one of them. */
  readonly outputTokensMax?: number;
  /** How much the model thinks before it answers. Default: the provider's. */
  readonly reasoning?:
    | "provider-default"
    | "none"
    | "minimal"
    | "low"
    | "medium"
    | "high"
    | "xhigh"
    | "max";
  /**
   * Options for one provider, as in the AI SDK. Default: none.
   * @example providerOptions: { openai: { store: false } }
   */
  readonly providerOptions?: Readonly<Record<string, Readonly<Record<string, Json>>>>;
  /**
   * Set it to false for an endpoint that can't stream. The text is then shown when it is whole.
   * Default: true.
   */
  readonly stream?: boolean;
  /**
   * Whether Anthropic is asked to cache the prompt. Default: true in the rounds of an agent with
   * instructions, else false.
   */
  readonly cache?: boolean;
}

export type ToolChoice =
  | "auto"
  | "none"
  | "required"
  | { readonly type: "tool"; readonly toolName: string };

/** One model of a list. */
export interface ModelChoice {
  /** A model of the AI SDK, or a name. */
  readonly model: AnyModel;
  /**
   * Without it, the model is not called under a budget. The first model also takes the `price` beside the list.
   */
  readonly price?: Price;
  /** Its rate limits, for the whole cluster. Default: none. */
  readonly limits?: ModelLimits;
  /**
   * The next model is asked if this one has not begun to answer by then. Default: only the agent's
   * `timeoutMs` limits it.
   */
  readonly withinMs?: number;
}

/** A model, or a list. If one of a list is overloaded or gone, the next one is asked. */
export type Models = AnyModel | readonly (AnyModel | ModelChoice)[];

/**
 * The system message. A fixed text stays in the provider's prompt cache. With a function, the cache
 * misses whenever its result changes.
 */
export type Instructions = string | ((situation: Situation) => string | Promise<string>);

/**
 * A tool of `defineTool` or of the AI SDK. One without `execute` runs in the browser, unless it is
 * a provider's own, such as `openai.tools.webSearch()`. A browser tool can't have `needsApproval`,
 * `undo`, `limits`, `once`, `retry` or `timeoutMs`.
 */
export type AgentTool = Tool | { readonly type: "provider" } | { readonly inputSchema?: unknown };

/** The tools of an agent, by name. The model does not get one that is `undefined`. */
export type ToolTable = Readonly<Record<string, AgentTool | undefined>>;

/** The text that goes on in place of the checked one. */
export interface Rewrite {
  /** It replaces the whole message or answer. */
  readonly text: string;
}

/** Nothing lets the text pass. A string refuses it, and the user reads that. `{ text }` replaces it. */
export type GuardrailResult = string | Rewrite | undefined;

/**
 * Checks the user's message, `turn.input`. It returns nothing to let it pass, a string to refuse it
 * with those words, or `{ text }` to replace it. Here `turn.generate` uses the agent's model
 * without its instructions and tools. Each new message of a client's history is checked separately,
 * and a refused one is dropped.
 * @example
 * const hideCards: MessageGuardrail = ({ input }) => ({
 *   text: input.replaceAll(/\d{16}/g, "[card]"),
 * });
 */
export type MessageGuardrail = (turn: Turn) => GuardrailResult | Promise<GuardrailResult>;
/**
 * Checks an answer. It returns nothing to let it pass, a string to reject it with that message, or
 * `{ text }` to replace it.
 * @example
 * const noPromises: AnswerGuardrail = (_turn, answer) =>
 *   answer.includes("guarantee") ? "Please ask our staff." : undefined;
 */
export type AnswerGuardrail = (
  turn: Turn,
  answer: string,
) => GuardrailResult | Promise<GuardrailResult>;
