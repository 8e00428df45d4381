/**
 * The schemas of the values that commands and messages use to describe tasks, steps and routing
 * decisions: required skills, ensembles, facts, assignments, errors and hand-offs.
 *
 * The schema `token` is a short identifier, and `whole` a non-negative integer. Fields such as
 * `tokensIn` and `factTokens` count a language model's tokens.
 */
import { z } from "zod";
import * as limits from "../limits.ts";
import { aggregateNames } from "../team/aggregations.ts";
import { isFactName, type Json } from "../text/json.ts";
import { storedBodySchema } from "../wire/body.ts";
import {
  finite,
  id,
  json,
  list,
  optional,
  type Shape,
  table,
  text,
  token,
  whole,
} from "../wire/schema-parts.ts";
import { ROUTE_REASONS } from "./enums.ts";

/** A skill's or agent's name as a key. Names that could pollute a prototype are rejected. */
export const nameKey = z
  .string()
  .refine((name) => isFactName(name, limits.NAME_LENGTH_MAX), "not a name");
/** Skill → weight ≥ 0. The router normalizes the weights. */
export type Requirements = Readonly<Record<string, number>>;
export const requirementsSchema: z.ZodType<Requirements> = table(
  nameKey,
  z.number().min(0).max(1e6),
  limits.SKILLS_MAX,
);

const name = text(limits.NAME_LENGTH_MAX);
/** An agent's name, or the skills by which the router chooses one. */
const joiner = z.union([
  z.strictObject({ to: name }),
  z.strictObject({ requires: requirementsSchema }),
]);

export const aggregateSchema = z.enum(aggregateNames());
const memberCount = z.number().int().min(1).max(limits.ENSEMBLE_MAX);
export const strategySchema = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("single") }),
  z.object({
    kind: z.literal("ensemble"),
    agents: memberCount,
    aggregate: aggregateSchema,
    quorum: optional(memberCount),
    /** For `judge` and `merge`: who chooses one of the answers, or writes one from all. */
    by: optional(joiner),
    /**
     * For `majority` and `weighted`: the share of the votes that an answer must exceed, in [0, 1).
     * Without it, the most votes are enough.
     */
    moreThan: optional(z.number().min(0).lt(1)),
    /**
     * For `majority` and `weighted`: wait for all members, even if the vote is already decided, and
     * keep the facts of all that agree.
     */
    awaitAll: optional(z.literal(true)),
  }),
]);
export type Strategy = Shape<typeof strategySchema>;

/**
 * A fact with its origin. `version` counts the values that this name has had in the conversation.
 */
export interface Fact {
  readonly value: Json;
  readonly version: number;
  readonly task: string;
  /** 0 if the request set it. */
  readonly step: number;
  /** Empty if the request set it. */
  readonly agent: string;
}
export type Facts = Readonly<Record<string, Fact>>;

const inline = text(limits.INLINE_BODY_BYTES_MAX);
/**
 * A message from outside Triad (by a person or another system) since the conversation's last task.
 */
export const observationSchema = z.object({ by: name, text: inline });
/** In commands and records. With `body`, the text is only the beginning. */
export const storedObservationSchema = observationSchema.extend({
  body: optional(storedBodySchema),
});

/** In natural-log units. They add up to the score. */
const scoreParts = z.object({
  time: finite,
  cost: finite,
  /** How well the message's text fits the agent. */
  affinity: finite,
  quality: finite,
  /** The bonus for the agent that answered last in the conversation. */
  incumbent: finite,
});

const candidate = z.object({ agent: token, score: finite, parts: scoreParts });

const routing = z.object({
  score: finite,
  runnerUp: name.nullable(),
  /** Best first. */
  candidates: list(candidate, 8),
  /**
   * Set if the text was routed to a job: a kind of work, such as billing, that several
   * interchangeable agents can do. These are its agents, scored by the capability matrix.
   */
  jobCandidates: optional(list(candidate, 8)),
  reason: z.enum(ROUTE_REASONS),
  /**
   * Set if the message's text has decided: how confident the router was (meaning/confidence.ts),
   * and how many texts of routing feedback (`lessons`) the team had.
   */
  confidence: optional(finite),
  lessons: optional(whole),
  /** Set if the text says little (leader/router/short-messages.ts). */
  textKind: optional(z.enum(["greeting", "vague", "reply"])),
  /**
   * Set if a rule of the team has decided. `entry`: the team names this agent, or its skill, as the
   * default recipient of messages. `keeps`: the agent answered last, and keeps the conversation.
   */
  rule: optional(z.enum(["entry", "keeps"])),
  /**
   * The agents that have failed permanently before this agent got the step. The field is set when
   * the command is applied.
   */
  replaces: optional(list(token, 8)),
});
export interface RoutingDecision extends Shape<typeof routing> {}

export const pickSchema = z.object({
  task: id,
  step: whole,
  /** 0 for a single step, 0…n−1 in an ensemble. */
  member: whole.max(limits.ENSEMBLE_MAX),
  agent: token,
  worker: token,
  /** The fencing token of the worker's registration. */
  workerToken: whole,
  requires: requirementsSchema,
  routing,
  /**
   * How much this member's answer counts in an ensemble's weighted vote: the log-odds of the
   * agent's quality, clipped to [0, 3], times 1024. The leader computes it, because applying the
   * log must be deterministic, and logarithms may differ between machines.
   */
  voteWeight: optional(whole),
  /** Run the step on a thread of its own, because its last thread died with several steps. */
  alone: optional(z.boolean()),
});
/**
 * The leader's choice of agent and worker for a step. The choice is part of the log entry, so that
 * applying the entry needs no load figures.
 */
export interface Assignment extends Shape<typeof pickSchema> {}

export const FAILURE_CAUSES = ["threw", "timeout", "invalid", "killed"] as const;
export type FailureCause = (typeof FAILURE_CAUSES)[number];

export const taskErrorSchema = z.object({
  code: text(64),
  message: text(8192),
  details: optional(json),
});
/** The error of a task, in the log and in answers. */
export interface TaskError extends Shape<typeof taskErrorSchema> {}

export const costUsd = z.number().min(0).max(limits.BUDGET_USD_MAX);
export const usageSchema = z.object({ tokensIn: whole, tokensOut: whole, costUsd });

/** Tokens and counts of what a prompt showed and left out. */
export const viewReportSchema = z.object({
  factTokens: whole,
  textTokens: whole,
  factsShown: whole,
  factsLeftOut: whole,
  eventsShown: whole,
  eventsLeftOut: whole,
});

export const nextSchema = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("finish") }),
  z.object({
    kind: z.literal("handoff"),
    to: optional(name),
    requires: optional(requirementsSchema),
    /** The number of the record in this step's effect journal that has the next agent's input. */
    inputEffect: optional(whole),
  }),
]);
export type NextMove = Shape<typeof nextSchema>;
