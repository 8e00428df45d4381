/**
 * The types of agents and teams up to 0.7.0. Programs read their fields, so never widen them. New
 * options go into agent-options.ts and team-options.ts.
 */

import type {
  AgentName,
  ClientProtocol,
  ModelLimits,
  NegotiationManifest,
  Show,
} from "@triad/protocol";
import type { ChatsConfig } from "../chat-fields.ts";
import type {
  AgentTool,
  AnswerGuardrail,
  Instructions,
  MessageGuardrail,
  ModelSettings,
  Models,
} from "../instructed-agent.ts";
import type { Handoff, PrepareStep, StopCondition } from "../loop-controls.ts";
import type { Price } from "../models/price.ts";
import type { RoutingConfig } from "../routing/routing-agent.ts";
import type { ScoreConfig } from "../scores/score-fields.ts";
import type { EmbeddingOptions } from "../team-options.ts";
import type { AnswerSchema, AnyModel, StepResult, Tool, Turn } from "../turn.ts";
import type { VariantConfig, VariantLimits } from "../variant-fields.ts";
import type { WorkspaceConfig } from "../workspace-fields.ts";

/** @deprecated Use `AgentOptions`, or `StepAgentOptions` for an agent with your own `step`. */
export interface AgentConfig<M extends Models = string> {
  readonly name: AgentName;
  readonly prompt: { readonly template: string; readonly version?: number };
  readonly capabilities?: Readonly<Record<string, number>>;
  readonly examples?: readonly string[];
  readonly description?: string;
  readonly tools?: Readonly<Record<string, Tool>>;
  readonly model?: M;
  readonly settings?: ModelSettings;
  readonly handoffs?: readonly AgentName[];
  readonly internal?: boolean;
  readonly limits?: ModelLimits;
  readonly price?: Price;
  readonly timeoutMs?: number;
  readonly retry?: { readonly attempts?: number; readonly backoffMs?: number };
  readonly outageWaitMs?: number;
  readonly concurrency?: number;
  readonly pool?: string;
  readonly contextTokens?: number;
  readonly view?: { readonly textTokens?: number; readonly factTokens?: number };
  readonly variants?: Readonly<Record<string, VariantConfig>>;
  readonly workspace?: WorkspaceConfig;
  step(turn: Turn): StepResult | Promise<StepResult>;
}

/** What `defineAgent` returns for `StepAgentOptions`. */
export interface DefinedAgent<M extends Models = string> extends AgentConfig<M> {
  /** The agent's template. `version` is 0 unless you have set one. */
  readonly prompt: { readonly template: string; readonly version: number };
}

/** @deprecated Use `AgentOptions`. */
export interface InstructedAgentConfig
  extends Omit<AgentConfig<Models>, "prompt" | "step" | "tools" | "view"> {
  readonly prepareStep?: PrepareStep;
  readonly stopWhen?: StopCondition | readonly StopCondition[];
  readonly instructions: Instructions;
  readonly tools?: AgentTools | ((turn: Turn) => AgentTools | Promise<AgentTools>);
  readonly calls?: readonly AgentName[];
  readonly show?: Show;
  readonly output?: AnswerSchema<unknown>;
  readonly roundsMax?: number;
  readonly repeatsMax?: number;
  readonly guardrails?: readonly MessageGuardrail[];
  readonly outputGuardrails?: readonly AnswerGuardrail[];
  readonly step?: (turn: Turn) => StepResult | Promise<StepResult>;
}

/** The same, with hand-offs that have an input. */
export interface HandingAgentConfig extends Omit<InstructedAgentConfig, "handoffs"> {
  readonly handoffs: readonly (AgentName | Handoff)[];
}

/** @deprecated Use `TeamOptions`. */
export interface TeamConfig {
  readonly name: string;
  readonly defaults?: "1.1";
  readonly outageWaitMs?: number;
  readonly description?: string;
  readonly cancelOnDisconnect?: readonly ClientProtocol[];
  readonly memory?: boolean | { readonly retention: number | string };
  readonly userFileMib?: number;
  readonly chats?: ChatsConfig;
  readonly model?: Models;
  readonly price?: Price;
  readonly limits?: ModelLimits;
  readonly settings?: ModelSettings;
  readonly roundsMax?: number;
  readonly repeatsMax?: number;
  readonly entry?: string;
  readonly guardrails?: readonly Guardrail[];
  readonly outputGuardrails?: readonly OutputGuardrail[];
  readonly skills?: readonly string[];
  readonly negotiation?: Partial<Omit<NegotiationManifest, "experiment">>;
  readonly embedding?: EmbeddingOptions;
  readonly routing?: RoutingConfig;
  readonly scores?: Readonly<Record<string, ScoreConfig>>;
  readonly learnFrom?: string;
  readonly variants?: Readonly<Record<string, VariantConfig>>;
  readonly variantLimits?: VariantLimits;
  readonly failover?: boolean;
  readonly onClose?: () => unknown;
  readonly agents: readonly AgentConfig<AnyModel>[];
}

/** @deprecated Use `TeamOptions`. */
export interface AnyTeamConfig extends Omit<TeamConfig, "agents"> {
  readonly agents: readonly (AgentConfig<Models> | InstructedAgentConfig)[];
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

/** @deprecated Use `MessageGuardrail`, which may also rewrite. */
export type Guardrail = (turn: Turn) => string | undefined | Promise<string | undefined>;

/** @deprecated Use `AnswerGuardrail`, which may also rewrite. */
export type OutputGuardrail = (
  turn: Turn,
  answer: string,
) => string | undefined | Promise<string | undefined>;

/** @deprecated Use `ToolTable`. */
export type AgentTools = Readonly<Record<string, AgentTool>>;
