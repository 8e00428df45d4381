/**
 * The manifest: the description of a team and its agents that a worker registers with the cluster.
 *
 * The types follow the agent triple (P, C, M) of arXiv 2510.00326. P is an agent's prompt template,
 * C its context vector, and M its capability matrix, which says how well the agent does each skill.
 */

import { z } from "zod";
import { chatSettingsSchema } from "../commands/chats.ts";
import * as limits from "../limits.ts";
import { NEGOTIATION_WEIGHTS, STEP_POLICIES } from "../tasks/enums.ts";
import { nameKey } from "../tasks/task.ts";
import {
  bytesMax,
  list,
  optional,
  type Shape,
  share,
  table,
  text,
  token,
  vectorOf,
  whole,
} from "../wire/schema-parts.ts";
import { scoresSchema, variantsSchema } from "./scores.ts";

/** The dimension of C, and of the evidence E that moves C. E has no unit, and ‖E‖ ≤ 1. */
export const CONTEXT_DIM = 256;
/** Dimension of the built-in vector of a text (meaning/text-vectors.ts), by which it is routed. */
export const MEANING_DIM = 512;
/** Dimension of routing embeddings below feature level 2: hashed n-grams with the team's idf. */
export const ROUTING_DIM = 1024;

/** The agent that `defineTeam` adds to a team whose routing needs a worker. */
export const ROUTING_AGENT = "triad-router";

const prompt = z.object({ template: text(limits.TEMPLATE_BYTES_MAX), version: whole });

const retry = z.object({
  attempts: z.number().int().min(1).max(limits.RETRY_ATTEMPTS_MAX),
  backoffMs: whole.max(limits.RETRY_BACKOFF_MS_MAX),
});

const agent = z.object({
  name: token,
  prompt,
  /** Skill → prior quality. */
  capabilities: table(nameKey, share, limits.SKILLS_MAX),
  /** Sentences that the agent should answer. */
  examples: list(text(limits.EXAMPLE_LENGTH_MAX), limits.EXAMPLES_MAX),
  /** What the agent is for. If it is set, the router reads this text instead of the prompt. */
  description: optional(text(limits.DESCRIPTION_LENGTH_MAX)),
  /** The name and the description of each of its tools. */
  toolTexts: optional(list(text(limits.EXAMPLE_LENGTH_MAX), limits.EXAMPLES_MAX)),
  /**
   * Only the routing agent has this. It gets the texts with a confidence below `modelBelow`. Below
   * `minConfidence`, no agent fits.
   */
  routing: optional(
    z.object({
      minConfidence: share,
      modelBelow: share,
      fallback: optional(token),
      /** An agent that was chosen by the text of a message may pass the message on. */
      transfers: optional(z.literal(true)),
    }),
  ),
  /**
   * Set if the agent has `instructions`, which are then its prompt's template (empty for a
   * function). `rounds`: each round of its model is a step. `step`: the agent has its own code.
   */
  instructed: optional(z.enum(["rounds", "step"])),
  /**
   * The agents or skills that this agent may hand off to. An agent with hand-offs also keeps the
   * conversation: it gets the next message.
   */
  handoffs: optional(list(token, limits.AGENTS_MAX, 1)),
  /** The agents or skills that its model may call. */
  calls: optional(list(token, limits.AGENTS_MAX, 1)),
  /** It gets the messages that no other agent keeps. */
  isEntry: optional(z.literal(true)),
  /** The team's `entry` names this skill of the agent. */
  entrySkill: optional(token),
  /** Only hand-offs and calls reach it. */
  internal: optional(z.literal(true)),
  /** The agent takes a typed input, so the router never sends it a text by its meaning. */
  hasInput: optional(z.literal(true)),
  /** It is an actor with these handlers. From feature level 11, like `ofUser`. */
  handlers: optional(list(text(limits.NAME_LENGTH_MAX), limits.HANDLERS_MAX)),
  /** The key of each of its actors is the id of a user, with whose data the actor is deleted. */
  ofUser: optional(z.literal(true)),
  /** It is a chat agent, which only `client.runChat` reaches. */
  isChat: optional(z.literal(true)),
  /** Its model and its fallback models, as limits and outages name them. */
  models: optional(
    list(z.object({ label: text(limits.TEMPLATE_BYTES_MAX), concurrency: optional(whole) }), 64),
  ),
  /**
   * Guardrails check the agent's answers, so the user may see none of its text except the task's
   * output.
   */
  holdsText: optional(z.literal(true)),
  variants: optional(variantsSchema),
  /** Only the scoring agent has these. */
  scores: optional(scoresSchema),
  /** If the agent fails permanently, another agent may take its step. */
  failover: optional(z.literal(true)),
  /**
   * Of an agent with instructions: the name of each tool in `toolTexts`, and whether it may ask for
   * approval.
   */
  toolNames: optional(
    list(z.object({ name: text(limits.NAME_LENGTH_MAX), asks: z.boolean() }), limits.EXAMPLES_MAX),
  ),
  /** Only the workers of this pool run it. */
  pool: optional(token),
  model: optional(text(512)),
  timeoutMs: z.number().int().min(1).max(limits.TIMEOUT_MS_MAX),
  retry,
  /** Maximum number of conversations that one worker serves at the same time with this agent. */
  concurrency: z.number().int().min(1).max(limits.CONCURRENCY_MAX),
  /**
   * Token budgets for text and facts in the agent's prompt. Only workers use this and `price`, but
   * they must agree. Absent in older manifests.
   */
  view: optional(z.object({ textTokens: whole, factTokens: whole })),
  price: optional(
    z.object({ inputUsdPerMillion: z.number().min(0), outputUsdPerMillion: z.number().min(0) }),
  ),
});
export interface AgentManifest extends Shape<typeof agent> {}

/** The fields that a manifest takes over from an agent as they are, if it has them. */
export const OPTIONAL_AGENT_FIELDS = [
  "instructed",
  "handoffs",
  "calls",
  "isEntry",
  "internal",
  "holdsText",
  "variants",
  "scores",
  "failover",
  "handlers",
  "ofUser",
] as const;

const experiment = z.object({
  /**
   * `pair`: the finisher, then the receiver, as usual. `team`: all members at once in each round.
   */
  movers: z.enum(["pair", "team"]),
  rounds: z.number().int().min(1).max(limits.EXPERIMENT_ROUNDS_MAX),
  /**
   * Who listens to whom, and how strongly, instead of `weights`. Any graph is allowed, including
   * directed and signed ones. Members without an edge are not connected.
   */
  edges: list(
    z.object({ listener: token, speaker: token, weight: z.number().min(-1e6).max(1e6) }),
    limits.EXPERIMENT_EDGES_MAX,
  ),
});
/** Changes that an experiment makes to the negotiated transition. */
export interface NegotiationExperiment extends Shape<typeof experiment> {}

const negotiation = z.object({
  /** Step size, or `auto` = 0.45 / L̄. */
  alpha: z.union([z.literal("auto"), z.number().gt(0).max(1e6)]),
  lambda: z.number().min(0).max(1e6),
  beta: z.number().gt(0).max(1e6),
  weights: z.enum(NEGOTIATION_WEIGHTS),
  stepPolicy: z.enum(STEP_POLICIES),
  /** Allowed only with `unsafe`. */
  experiment: optional(experiment),
});
export interface NegotiationManifest extends Shape<typeof negotiation> {}

const term = z.number().min(0).max(Number.MAX_VALUE);
export const termsSchema: z.ZodType<NegotiationTerms> = z.tuple([
  term,
  term,
  term,
  share.nullable(),
]);
/**
 * The settings by which an agent negotiates in one step. `trust` is its mean quality, or null if
 * all members have the same weight.
 */
export type NegotiationTerms = readonly [
  alpha: number,
  lambda: number,
  beta: number,
  trust: number | null,
];

export const trustSchema: z.ZodType<AgentTrust> = z.tuple([token, share]);
export type AgentTrust = readonly [agent: string, quality: number];

/** The protocols beside Triad's own through which a client can open a task. */
export const CLIENT_PROTOCOLS = ["openai", "ai-sdk", "mcp", "a2a"] as const;
/** `openai`, `ai-sdk`, `mcp` or `a2a`. */
export type ClientProtocol = (typeof CLIENT_PROTOCOLS)[number];

export const manifestSchema = z.object({
  name: token,
  /** What other agents are told about the team. */
  description: optional(text(limits.DESCRIPTION_LENGTH_MAX)),
  /** In these protocols, a client cancels its task by closing the connection. */
  cancelOnDisconnect: optional(list(z.enum(CLIENT_PROTOCOLS), CLIENT_PROTOCOLS.length)),
  /** Set if the team remembers its users: for how long. */
  userRetentionMs: optional(whole.min(1)),
  /** The settings of the team's stored chats. */
  chats: optional(chatSettingsSchema),
  /** Only the frozen rules up to level 10 read it. Their logs have every one of these values. */
  defaults: optional(z.enum(["0.6", "0.7", "0.8", "0.9", "1.0", "1.1"])),
  /** The limit for all files of one user. */
  userFileMib: optional(z.number().min(0)),
  /** How much ratings count against time, among the agents of a job. */
  ratingWeight: optional(z.number().min(0).max(100)),
  skills: list(token, limits.SKILLS_MAX),
  negotiation,
  agents: list(agent, limits.AGENTS_MAX, 1),
  /**
   * Inverse document frequencies of the hashed features over all examples: float32[ROUTING_DIM],
   * little-endian. Empty without examples.
   */
  idf: bytesMax(ROUTING_DIM * 4).refine(
    (value) => value.length === 0 || value.length === ROUTING_DIM * 4,
    "not an idf table",
  ),
  /** Agent → its prototypes, each int8[ROUTING_DIM]. */
  prototypes: table(nameKey, list(vectorOf(ROUTING_DIM), limits.PROTOTYPES_MAX), limits.AGENTS_MAX),
});
/**
 * Everything that `defineTeam` declares. `idf` and `prototypes` only count for the digest, and for
 * the frozen rules.
 */
export interface TeamManifest extends Shape<typeof manifestSchema> {}

/**
 * A row of M: statistics of an agent for a skill. All values are plain means with their weights.
 */
export interface SkillStatistics {
  /** Mean judged quality in [0, 1], and its weight, which includes the prior's weight of 8. */
  readonly quality: number;
  readonly qualityWeight: number;
  /** Share of attempts that were committed, in [0, 1], and its weight. */
  readonly done: number;
  readonly doneWeight: number;
  /** Mean duration of a committed step, in milliseconds. */
  readonly latencyMs: number;
  /** Mean cost of a committed step, in US dollars. */
  readonly costUsd: number;
  /** Number of committed steps. */
  readonly samples: number;
}
