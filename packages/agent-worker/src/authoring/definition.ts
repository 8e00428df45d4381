/** A team as `defineTeam` returns it: checked, and with every default. */
import type { AgentManifest, NegotiationManifest, TeamManifest } from "@triad/protocol";
import type { Template } from "../core/index.ts";
import type { DeclaredModel, InstructedDefinition } from "./instructed-fields.ts";
import type { ModelChange } from "./models/model-fields.ts";
import type { Price } from "./models/price.ts";
import type { ScoreFunction } from "./scores/score-types.ts";
import type { AnswerSchema, AnyEmbeddingModel, StepResult, Tool, Turn } from "./turn.ts";
import type { WorkspaceDefinition } from "./workspace-fields.ts";

/** An agent with every default filled in. */
export interface AgentDefinition
  extends Pick<
      AgentManifest,
      | "description"
      | "toolTexts"
      | "routing"
      | "variants"
      | "scores"
      | "failover"
      | "isChat"
      | "handlers"
    >,
    DeclaredModel,
    InstructedDefinition {
  readonly name: string;
  readonly prompt: { readonly template: string; readonly version: number };
  readonly template: Template;
  readonly capabilities: Readonly<Record<string, number>>;
  readonly examples: readonly string[];
  readonly tools?: Readonly<Record<string, Tool>>;
  readonly input?: AnswerSchema<unknown>;
  /** The schema of an actor's state. */
  readonly state?: AnswerSchema<unknown>;
  readonly workspace?: WorkspaceDefinition;
  /** As the team declares it. */
  readonly embedding?: {
    readonly model: AnyEmbeddingModel;
    readonly price?: Price | undefined;
    readonly withinMs: number;
    readonly compares: boolean;
  };
  readonly timeoutMs: number;
  readonly retry: { readonly attempts: number; readonly backoffMs: number };
  /** The part of `retry` that the author set. */
  readonly retryAsked?: { readonly attempts?: number; readonly backoffMs?: number };
  readonly concurrency: number;
  readonly pool?: string;
  readonly view: { readonly textTokens: number; readonly factTokens: number };
  readonly contextTokens?: number | undefined;
  /** The part of `view` that the author set. */
  readonly viewAsked?: { readonly textTokens?: number; readonly factTokens?: number };
  readonly step: (turn: Turn) => StepResult | Promise<StepResult>;
  /** The input guardrails of its team. */
  readonly teamGuardrails?: InstructedDefinition["guardrails"];
  /** What each variant replaces, by its name. */
  readonly changes?: ReadonlyMap<string, AgentChange>;
}

export interface TeamDefinition
  extends Pick<
    TeamManifest,
    | "description"
    | "cancelOnDisconnect"
    | "userRetentionMs"
    | "chats"
    | "userFileMib"
    | "ratingWeight"
  > {
  readonly name: string;
  readonly skills: readonly string[];
  readonly negotiation: NegotiationManifest;
  readonly agents: readonly AgentDefinition[];
  /** Absent if the team has none. */
  readonly scores?: readonly ScoreDefinition[];
  /** Computes the scores, and the titles of chats. */
  readonly scorer?: AgentDefinition;
  /** Set if it has `guardrails`. */
  readonly checksMessages?: true;
  readonly onClose?: () => unknown;
}

/** What a variant replaces in the definition of its agent. */
export type AgentChange = Partial<
  ModelChange & Pick<AgentDefinition, "instructions" | "prompt" | "template">
>;

export interface ScoreDefinition extends ModelChange {
  readonly name: string;
  readonly share: number;
  readonly score: ScoreFunction;
}

/**
 * Every model that the team declares: of its agents, their variants and its scores, with the lists.
 */
export function declaredModels({
  agents,
  scorer,
}: Pick<TeamDefinition, "agents" | "scorer">): readonly Partial<DeclaredModel>[] {
  const all = [
    ...agents,
    ...agents.flatMap(({ changes }) => [...(changes?.values() ?? [])]),
    ...(scorer?.changes?.values() ?? []),
  ];
  return all.flatMap((one) => [one, ...(one.fallbacks ?? [])]);
}
