/**
 * Types of the authoring API for agents that have instructions, and for what a team says about its
 * models and guardrails. define.ts checks them.
 */
import type { AgentName, DeclaredFacts, Json, ModelLimits, Show } from "@triad/protocol";
import type { Price } from "./price.ts";
import type { AnswerSchema, AnyModel, StepResult, Tool, Turn } from "./turn.ts";

export interface ModelSettings {
  readonly temperature?: number;
  readonly topP?: number;
  readonly topK?: number;
  readonly presencePenalty?: number;
  readonly frequencyPenalty?: number;
  readonly stopSequences?: string[];
  readonly seed?: number;
  readonly outputTokensMax?: number;
  /** How much the model thinks before it answers. */
  readonly reasoning?:
    | "provider-default"
    | "none"
    | "minimal"
    | "low"
    | "medium"
    | "high"
    | "xhigh"
    | "max";
  /** As in the AI SDK, such as `{ anthropic: { cacheControl: { type: "ephemeral" } } }`. */
  readonly providerOptions?: Readonly<Record<string, Readonly<Record<string, Json>>>>;
  /** False for an endpoint that refuses to stream. The text is then shown when it is whole. */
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
  readonly model: AnyModel;
  /**
   * Without it, the model costs nothing. The first model also takes the `price` beside the list.
   */
  readonly price?: Price;
  readonly limits?: ModelLimits;
  /**
   * The next model is asked if this one has not begun to answer by then. Default: it has all the
   * time of the step.
   */
  readonly withinMs?: number;
}

/** A model, or a list. If one of a list is overloaded or gone, the next one is asked. */
export type Models = AnyModel | readonly (AnyModel | ModelChoice)[];

/** What instructions may depend on. */
export interface Situation {
  readonly facts: Readonly<DeclaredFacts>;
  readonly user: string | undefined;
}

/**
 * The system message. A text stays in the provider's cache; a function leaves it whenever its
 * result changes.
 */
export type Instructions = string | ((situation: Situation) => string | Promise<string>);

/**
 * Tools by name. A tool without `execute` runs in the chat page, unless it is a provider's own,
 * such as `openai.tools.webSearch()`.
 */
export type AgentTools = Readonly<
  Record<string, Tool | { readonly type: "provider" } | { readonly inputSchema?: unknown }>
>;

/**
 * Checks the user's message, `turn.input`. Returns nothing to let it pass, or the text that the
 * user gets instead of an answer.
 */
export type Guardrail = (turn: Turn) => string | undefined | Promise<string | undefined>;

/**
 * Checks an answer. Returns nothing to let it pass, or the text that the user gets in its place.
 */
export type OutputGuardrail = (
  turn: Turn,
  answer: string,
) => string | undefined | Promise<string | undefined>;

/** The text that goes on in place of the checked one. */
export interface Rewrite {
  readonly text: string;
}
type Said = string | Rewrite | undefined;

/** A {@link Guardrail} that may also return `{ text }`. */
export type Rewriting = (turn: Turn) => Said | Promise<Said>;
/** An {@link OutputGuardrail} that may also return `{ text }`. */
export type RewritingOutput = (turn: Turn, answer: string) => Said | Promise<Said>;

/** What an agent has in place of `prompt` and `step`. */
export interface InstructedFields {
  readonly instructions: Instructions;
  /**
   * A function is called in each round, for tools that depend on the user or come from `turn.mcp`.
   */
  readonly tools?: AgentTools | ((turn: Turn) => AgentTools | Promise<AgentTools>);
  /**
   * Agents that the model can use as tools. Each gets a task of its own, and its answer is the
   * tool's result.
   */
  readonly calls?: readonly AgentName[];
  /**
   * What a page gets beside the text and the tool calls. Default: neither thoughts nor called
   * agents.
   */
  readonly show?: Show;
  /** Schema of the answer. The task's output is then JSON. */
  readonly output?: AnswerSchema<unknown>;
  /**
   * How often models are asked in one task. In the last round, the model must answer. Default: the
   * team's, else 100.
   */
  readonly roundsMax?: number;
  /**
   * The model must answer after so many rounds in a row that only repeat earlier calls and results.
   * Default: the team's, else 5. A team without `defaults` has no limit.
   */
  readonly repeatsMax?: number;
  /** They check the message of each task that this agent gets, after those of the team. */
  readonly guardrails?: readonly Rewriting[];
  /** They check this agent's answers, before those of the team. */
  readonly outputGuardrails?: readonly RewritingOutput[];
  /**
   * Your own code in place of the loop. `turn.generate()` and `turn.messages()` then have the whole
   * history, with tool calls.
   */
  readonly step?: (turn: Turn) => StepResult | Promise<StepResult>;
}
