/**
 * Record types for committed steps: who ran each, what it produced, and what it cost. Readers get a
 * `StepRecord`. To save space, it is stored as a `StepRow` without field names, several to a page.
 * "From level 1 on" names the feature level that added a field.
 */

import type {
  Body,
  FactsDelta,
  FileView,
  NegotiationTerms,
  Requirements,
  RoutingDecision,
  Usage,
  Verdict,
  ViewReport,
} from "@triad/protocol";
import type { FactRead, Fence } from "@triad/protocol/internal";

/** One agent's part in a step of an ensemble, in which several agents answer the same request. */
export interface StepMember {
  readonly member: number;
  readonly agent: string;
  readonly worker: string;
  readonly fence: Fence;
  /** How much its vote counts. */
  readonly weight: number;
  /**
   * `answered` means that another agent joins the answers, and `voided` that the vote ended without
   * this member.
   */
  readonly outcome: "won" | "agreed" | "differed" | "answered" | "failed" | "voided";
  readonly output: Body | null;
  /** From level 1 on; absent if it set none. */
  readonly facts?: FactsDelta;
  /** Those of `facts` that its code has read, for a judge's step to check. From level 11 on. */
  readonly readFacts?: readonly FactRead[];
  /** The files that the step has attached to the answer. From level 4 on. */
  readonly files?: readonly FileView[];
}

/** A committed step. It never changes. step-pages.ts stores it. */
export interface StepRecord {
  readonly n: number;
  readonly agent: string;
  readonly worker: string;
  readonly attempt: number;
  /** How often its code was started. A new `attempt` follows only a failure. */
  readonly start: number;
  /**
   * The assignments whose results it contains. A repeated result with one of
   * them is a duplicate, not an error.
   */
  readonly fences: readonly Fence[];
  readonly outcome: "handoff" | "finish" | "continue";
  readonly output: Body;
  readonly facts: FactsDelta;
  readonly requires: Requirements;
  readonly routing: RoutingDecision;
  /**
   * For a vote, the winner's share, from 0 to 1. Otherwise how far the agents' context vectors
   * agree, which is stored only until level 1, and since then computed when it is read.
   */
  readonly agreement: number | null;
  /** The parameters of that computation. From level 2 on. */
  readonly terms?: NegotiationTerms;
  readonly usage: Usage;
  readonly view: ViewReport | null;
  readonly startedAt: number;
  readonly finishedAt: number;
  readonly members: readonly StepMember[] | null;
  /** How the answers became one. Only for an ensemble's steps, from level 1 on. */
  readonly verdict?: Verdict;
  /** The version of the team that ran it. From level 1 on. */
  readonly version?: string;
  /**
   * For a hand-off with a typed input: the number of the effect that records the input. From level
   * 9 on.
   */
  readonly inputEffect?: number;
  /** Without `inputEffect`: the latest earlier step that has one. From level 11 on. */
  readonly inputStep?: number;
}

type Step = StepRecord;
/** The fields that most steps lack. `output` is stored only if it differs from the event's text. */
export type RareParts = Partial<
  Pick<Step, "output" | "members" | "verdict" | "inputEffect" | "inputStep">
>;

export type StepRow = readonly [
  n: number,
  event: number,
  agent: string,
  worker: string,
  attempt: number,
  start: number,
  fences: Step["fences"],
  outcome: Step["outcome"],
  requires: Step["requires"],
  routing: Step["routing"],
  agreement: Step["agreement"],
  usage: readonly [tokensIn: number, tokensOut: number, costUsd: number],
  view: Step["view"],
  startedAt: number,
  finishedAt: number,
  version: string | null,
  rare: RareParts | null,
  terms: NegotiationTerms | null,
];

export interface StepPage {
  readonly conversation: string;
  readonly rows: readonly StepRow[];
}

/** Totals over a task's committed rounds. A round is one model call with its tool calls. */
export interface RoundsRecord {
  readonly count: number;
  /**
   * The time and cost of the rounds since the current agent got the task. The router learns from
   * this sum, as if the rounds were one step.
   */
  readonly serviceMs: number;
  readonly costUsd: number;
}
