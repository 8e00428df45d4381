/** The `scores` of a team: checks them, and makes the agent that computes them. */
import {
  isFactName,
  isToken,
  limits,
  type ModelLimits,
  RATING_SCORE,
  SCORES_MAX,
  SCORING_AGENT,
  TITLE_TASK,
} from "@triad/protocol";
import { z } from "zod";
import { parseTemplate } from "../../core/index.ts";
import { PROMPT_TOKENS_DEFAULT } from "../../core/view/render-prompt.ts";
import type { AgentDefinition, ScoreDefinition } from "../definition.ts";
import type { ModelSettings, Models } from "../instructed-agent.ts";
import { aFunction } from "../instructed-fields.ts";
import { MODEL_FIELDS, type ModelFields, modelChange } from "../models/model-fields.ts";
import type { Price } from "../models/price.ts";
import type { Turn } from "../turn.ts";
import { createJudge } from "./judge.ts";
import type { ScoreFunction } from "./score-types.ts";
import { type ScoringTurn, scoringStep } from "./scoring-step.ts";

export interface ScoreOptions {
  /** The share of the conversations whose tasks get this score. Default: 1. */
  readonly share?: number;
  /** The most tokens that a judge reads of a task. It is told what is left out. Default: 65,536. */
  readonly contextTokens?: number;
  /** For a judge, and for `generate`. Default: the team's, with its price. */
  readonly model?: Models;
  /** What `model` costs. Default: 0. */
  readonly price?: Price;
  /** The rate limits of `model`. Default: none. */
  readonly limits?: ModelLimits;
  /** Settings of the model. Default: each is the team's. */
  readonly settings?: ModelSettings;
}

/** A function of an ended task, or a question that a model answers about it. */
export type ScoreConfig =
  | ScoreFunction
  | (ScoreOptions & ({ readonly score: ScoreFunction } | { readonly judge: string }));

interface CheckedScore extends ModelFields {
  readonly share: number;
  readonly score?: ScoreFunction;
  readonly judge?: string;
  readonly contextTokens?: number;
}

interface CheckedTeam extends ModelFields {
  readonly scores?: Readonly<Record<string, CheckedScore>>;
  readonly learnFrom?: string;
  readonly agents: readonly { readonly name: string }[];
}

/** The name of a score or of a variant. */
export const entryName: z.ZodType<string, string> = z
  .string()
  .refine((text) => isToken(text) && isFactName(text), "is not a name (letters, digits, _ and -)");

const score = z.preprocess(
  (given) => (typeof given === "function" ? { score: given } : given),
  z
    .strictObject(
      {
        ...MODEL_FIELDS,
        share: z.number().min(0).max(1).default(1),
        score: z.exactOptional(aFunction<ScoreFunction>()),
        judge: z.exactOptional(z.string().min(1)),
        contextTokens: z.exactOptional(z.number().int().min(1_000).max(limits.CONTEXT_TOKENS_MAX)),
      },
      {
        error: ({ code }) =>
          code === "invalid_type"
            ? 'must be a function, or an object such as `{ judge: "Is the answer polite?" }`'
            : undefined,
      },
    )
    .refine(
      (one) => (one.score === undefined) !== (one.judge === undefined),
      "needs either `score` or `judge`",
    ),
);

export const scoresSchema: z.ZodType<Readonly<Record<string, CheckedScore>>> = z
  .record(entryName, score)
  .refine((all) => Object.keys(all).length <= SCORES_MAX, `has more than ${SCORES_MAX}`);

/** A low concurrency, so that a judge leaves slots free at a model that agents use too. */
const CONCURRENCY = 16;
export const RETRY = { attempts: 3, backoffMs: 1_000 };

export function scoresOf(team: CheckedTeam): readonly ScoreDefinition[] {
  return Object.entries(team.scores ?? {}).map(
    ([name, { share, score: scoreFunction, judge = "", contextTokens, ...modelFields }]) => {
      const fields =
        modelFields.model === undefined
          ? { model: team.model, price: team.price, limits: team.limits, ...modelFields }
          : modelFields;
      const settings = { ...team.settings, ...modelFields.settings };
      return {
        name,
        share,
        score: scoreFunction ?? createJudge(judge, contextTokens ?? PROMPT_TOKENS_DEFAULT),
        ...modelChange(fields),
        settings,
      };
    },
  );
}

export function scoreProblems({
  scores = {},
  learnFrom = RATING_SCORE,
  model,
  agents,
}: CheckedTeam): readonly string[] {
  const problems = Object.entries(scores).flatMap(([name, one]) =>
    one.judge !== undefined && (one.model ?? model) === undefined
      ? [`scores.${name}: a judge needs a model; give it or the team one`]
      : [],
  );
  if (Object.hasOwn(scores, RATING_SCORE))
    problems.push(`scores: the name "${RATING_SCORE}" is reserved for people's ratings`);
  if (Object.hasOwn(scores, TITLE_TASK))
    problems.push(`scores: the name "${TITLE_TASK}" is reserved for the titles of chats`);
  if (learnFrom !== RATING_SCORE && !Object.hasOwn(scores, learnFrom))
    problems.push(`learnFrom: the team has no score "${learnFrom}"`);
  else if (scores[learnFrom]?.share === 0)
    problems.push(
      `learnFrom: the score "${learnFrom}" has the share 0, so nothing could be learned`,
    );
  if (Object.keys(scores).length > 0 && agents.some(({ name }) => name === SCORING_AGENT))
    problems.push(`agents: the name "${SCORING_AGENT}" is reserved for scores`);
  return problems;
}

/**
 * Each score is a variant of this agent, so that it has its own model.
 * @param others run like scores, but not for each task
 */
export function scoringAgentOf(
  scores: readonly ScoreDefinition[],
  others: readonly ScoreDefinition[],
): AgentDefinition {
  const all = [...scores, ...others];
  const functions = new Map(all.map(({ name, score: run }) => [name, run]));
  const template = "{{input:text}}";
  return {
    name: SCORING_AGENT,
    prompt: { template, version: 0 },
    template: parseTemplate(template),
    capabilities: {},
    examples: [],
    model: undefined,
    timeoutMs: limits.TIMEOUT_MS_DEFAULT,
    retry: RETRY,
    concurrency: CONCURRENCY,
    view: { textTokens: 0, factTokens: 0 },
    scores: scores.map(({ name, share }) => ({ name, share })),
    changes: new Map(
      all.map(({ name, share: _share, score: _score, ...change }) => [name, change]),
    ),
    step: (turn) => scoringStep(turn as Turn & ScoringTurn, functions),
  };
}
