/** What the author of a team declares. */

import type {
  AgentName,
  ClientProtocol,
  DefaultsVersion,
  ModelLimits,
  NegotiationManifest,
} from "@triad/protocol";
import type { ChatsConfig } from "./chat-fields.ts";
import type { Guardrails } from "./guardrails.ts";
import type {
  Guardrail,
  InstructedFields,
  ModelSettings,
  Models,
  OutputGuardrail,
} from "./instructed-agent.ts";
import type { Handoff, LoopHooks } from "./loop-controls.ts";
import type { Price } from "./price.ts";
import type { RoutingConfig } from "./routing-agent.ts";
import type { ScoreConfig } from "./score-fields.ts";
import type { SdkOutput, SdkSettings, SystemMessage } from "./sdk-agent/sdk-types.ts";
import type { AnyEmbeddingModel, AnyModel, StepResult, Tool, Turn } from "./turn.ts";
import type { VariantConfig, VariantLimits } from "./variant-fields.ts";
import type { WorkspaceConfig } from "./workspace-fields.ts";

/** @typeParam M type of `model`: a name, or a model object of the AI SDK */
export interface AgentConfig<M extends Models = string> {
  readonly name: AgentName;
  /** `version` is your own number. The cluster detects changes of a team by itself. */
  readonly prompt: { readonly template: string; readonly version?: number };
  /** Skill → expected quality in [0, 1]. The cluster corrects it by the agent's results. */
  readonly capabilities?: Readonly<Record<string, number>>;
  /**
   * Sentences that this agent should answer. The router uses them to choose an agent for free text.
   */
  readonly examples?: readonly string[];
  /** What this agent is for. The router reads it in place of the prompt. */
  readonly description?: string;
  /**
   * The tools of `turn.generate`, unless the call names others. The router reads their names and
   * descriptions.
   */
  readonly tools?: Readonly<Record<string, Tool>>;
  /**
   * A model object of the AI SDK, or `openai:NAME`, `openai-compatible:URL#NAME`, `local:FILE.gguf`
   * or `replay:FILE`. Or a list of them. Default: the team's.
   */
  readonly model?: M;
  /** Added to the team's. */
  readonly settings?: ModelSettings;
  /**
   * The agents that it may hand off to. An agent that has some keeps the conversation: it gets the
   * next message too.
   */
  readonly handoffs?: readonly AgentName[];
  /** Only hand-offs and calls reach it, never a request. */
  readonly internal?: boolean;
  /**
   * Limits of the model's endpoint. They hold for the whole cluster, across all agents that use
   * this model.
   */
  readonly limits?: ModelLimits;
  /** Without it, the agent's steps cost 0. */
  readonly price?: Price;
  readonly timeoutMs?: number;
  readonly retry?: { readonly attempts?: number; readonly backoffMs?: number };
  /** Replaces the team's `outageWaitMs`. */
  readonly outageWaitMs?: number;
  /** Maximum number of conversations that one worker serves at the same time with this agent. */
  readonly concurrency?: number;
  /** In a cluster, only the workers of `triad worker --pool NAME` run this agent. */
  readonly pool?: string;
  /**
   * Maximum size of what the model sees: prompt, conversation, facts and tool results together.
   * Default: 65,536 tokens, or 3,000 for a local model.
   */
  readonly contextTokens?: number;
  /**
   * Token budgets for the conversation and the facts in this agent's prompt. Default: shares of
   * `contextTokens`.
   */
  readonly view?: { readonly textTokens?: number; readonly factTokens?: number };
  /** Other prompts or models, by name. Triad finds out in production which one scores best. */
  readonly variants?: Readonly<Record<string, VariantConfig>>;
  /**
   * Gives the model tools for the files of its conversation, and perhaps a shell and Agent Skills.
   */
  readonly workspace?: WorkspaceConfig;
  step(turn: Turn): StepResult | Promise<StepResult>;
}

export interface DefinedAgent<M extends Models = string> extends AgentConfig<M> {
  readonly prompt: { readonly template: string; readonly version: number };
}

/**
 * An agent that is instructions, tools and hand-offs. Its model is asked again and again, until it
 * answers or hands off.
 */
export interface InstructedAgentConfig
  extends Omit<AgentConfig<Models>, "prompt" | "step" | "tools" | "view">,
    InstructedFields,
    LoopHooks {}

/** The same, with hand-offs that have an input. */
export interface HandingAgentConfig extends Omit<InstructedAgentConfig, "handoffs"> {
  readonly handoffs: readonly (AgentName | Handoff)[];
}

/** All that `defineAgent` takes of an agent without a template, with the settings of the AI SDK. */
export interface LoopAgentConfig<Tools>
  extends Omit<InstructedAgentConfig, "instructions" | "tools" | "output" | "handoffs">,
    SdkSettings<NoInfer<Tools>> {
  readonly instructions?:
    | InstructedFields["instructions"]
    | SystemMessage
    | readonly SystemMessage[];
  /** A function is called in each round, for tools that depend on the user or come from `turn.mcp`. */
  readonly tools?: Tools | ((turn: Turn) => Tools | Promise<Tools>);
  /** Schema of the answer. The task's output is then JSON. */
  readonly output?: NonNullable<InstructedFields["output"]> | SdkOutput;
  readonly handoffs?: HandingAgentConfig["handoffs"];
}

export interface TeamConfig {
  readonly name: string;
  /**
   * Gives the team the defaults of this release. Without it, the team behaves as in 0.5.0. An
   * explicit option always wins.
   */
  readonly defaults?: DefaultsVersion;
  /**
   * How long a task waits for an unavailable model, MCP server or file store. At most a day.
   * Default: an hour with `defaults: "0.6"`, else 0.
   */
  readonly outageWaitMs?: number;
  /** What the team is for. Clients of MCP and A2A show it to their models. */
  readonly description?: string;
  /**
   * In these protocols, a client that closes its connection before the answer cancels its task.
   * Default: in none.
   */
  readonly cancelOnDisconnect?: readonly ClientProtocol[];
  /**
   * The team remembers each user: facts whose names begin with `user:`, and earlier messages for
   * `turn.recall`. `retention` says for how long, such as "30d". Default: 90 days. Turn it on only
   * if your server sets `user`, and not the user's own browser.
   */
  readonly memory?: boolean | { readonly retention: number | string };
  /** The limit for all files of one user, in MiB. Default: a quarter of the space's limit. */
  readonly userFileMib?: number;
  /** Settings of the chats that Triad stores for pages. */
  readonly chats?: ChatsConfig;
  /** For agents that name no model, like `price` and `limits`. */
  readonly model?: Models;
  readonly price?: Price;
  readonly limits?: ModelLimits;
  readonly settings?: ModelSettings;
  /** For agents with instructions that have none of their own. */
  readonly roundsMax?: number;
  readonly repeatsMax?: number;
  /**
   * The agent that gets a message if no other keeps the conversation. Default: the router chooses.
   */
  readonly entry?: string;
  /** They check each message before any agent gets it. */
  readonly guardrails?: readonly Guardrail[];
  /** They check each answer before the user gets it. Nothing is streamed then. */
  readonly outputGuardrails?: readonly OutputGuardrail[];
  /**
   * All skills that agents may have and steps may require. Default: all skills that the agents
   * name.
   */
  readonly skills?: readonly string[];
  readonly negotiation?: Partial<Omit<NegotiationManifest, "experiment">>;
  /** The model whose vectors serve routing, `turn.recall` and `turn.embed`. */
  readonly embedding?: {
    readonly model: AnyEmbeddingModel;
    /** Without it, the model costs nothing. */
    readonly price?: { readonly inputUsdPerMillion: number };
    /**
     * How long routing and `turn.recall` wait for it. Then they use the built-in vectors. Default:
     * 2,000.
     */
    readonly withinMs?: number;
    /** `false`: only `turn.embed` uses it. */
    readonly compares?: boolean;
  };
  /** Without it, each text goes to the best agent, however badly that fits. */
  readonly routing?: RoutingConfig;
  /** They are computed after a task has ended, and never delay or fail it. */
  readonly scores?: Readonly<Record<string, ScoreConfig>>;
  /** The score by which variants are compared. Default: `quality`, which is people's ratings. */
  readonly learnFrom?: string;
  /** For every agent. The agents share what they learn about these. */
  readonly variants?: Readonly<Record<string, VariantConfig>>;
  readonly variantLimits?: VariantLimits;
  /**
   * If an agent that the router chose fails for good, the one that is most alike takes its step.
   */
  readonly failover?: boolean;
  /**
   * Closes pools and flushes logs. It runs in each thread when its worker stops or reloads, after
   * the drain, for at most 5 s. It does not run after a crash.
   */
  readonly onClose?: () => unknown;
  readonly agents: readonly AgentConfig<AnyModel>[];
}

/** A team whose agents may have instructions, or lists of models. */
export interface AnyTeamConfig extends Omit<TeamConfig, "agents"> {
  readonly agents: readonly (AgentConfig<Models> | InstructedAgentConfig)[];
}

/**
 * A team whose guardrails may rewrite. Its agents may also be plain objects in all forms that
 * `defineAgent` takes.
 */
export interface RewritingTeamConfig
  extends Omit<TeamConfig, "agents" | "guardrails" | "outputGuardrails">,
    Guardrails {
  readonly agents: readonly (
    | AgentConfig<Models>
    | Omit<AgentConfig<Models>, "prompt">
    | InstructedAgentConfig
    | HandingAgentConfig
  )[];
}

/**
 * What `Parameters<typeof defineTeam>[0]` gives. A wrapper of teams with that type may read the
 * `step` and the `prompt` of each agent, and may also get agents with instructions, which lack
 * both.
 */
export interface WrappedTeamConfig extends Omit<TeamConfig, "agents"> {
  readonly agents: readonly (
    | AgentConfig<Models>
    // biome-ignore lint/suspicious/noExplicitAny: only such a signature makes a field readable that a value may lack
    | (Omit<InstructedAgentConfig, "step"> & { readonly [field: string]: any })
  )[];
}
