/**
 * The negotiated transition of a committed step: the finisher and then the receiver take R rounds of the consensus iteration over the team's context
 * vectors. Apply computes it, and so does the leader on a copy before it routes, so nobody can forge a step. It uses only + − × ÷ and comparisons,
 * and never changes members, contexts or evidence.
 *
 * N1: At α ≤ 1 / (2 L̄) a round is a convex average of contexts and evidence, so ‖C‖ ≤ 1 is preserved. A result that exceeds CONTEXT_NORM_SQUARE_MAX
 * or is not finite is refused as a whole, because a cosine would hide the divergence. With `unsafe`, only the check for finite numbers remains.
 * N2: Only the finisher and the receiver move, one after the other, each starting from its own newest C. In an experiment, all members may move at
 * once.
 * N3: The order of members does not matter, except for the rounding of sums.
 */
import { CONTEXT_DIM, type NegotiationExperiment } from "../triple.ts";
import { declaredBound, declaredWeights } from "./declared-graph.ts";
import { newVector } from "./new-vector.ts";
import { secantSquare, soloSecantSquare } from "./secant.ts";
import { lipschitzBound, type TeamWeights, trustWeights, uniformWeights } from "./team-weights.ts";
import { soloRounds, type TransitionField, transitionStep, type Vector } from "./transition-step.ts";

/** Rounds per committed step. With `auto` they cover most of the way to the neighbours, and take about 20 µs. */
export const ROUNDS = 4;
/** A larger ‖C‖² can't result from a legal step: 1, plus room for float32 rounding. */
export const CONTEXT_NORM_SQUARE_MAX = 1.001;

/** A member of a conversation's team. A newcomer has a context of length 0 and starts at its own evidence, or at zeros if that is unknown. */
export interface TeamMember {
  readonly agent: string;
  readonly context: Float32Array;
  readonly evidence: Float32Array;
  /** For trust weights, in [0, 1]. */
  readonly quality: number;
}

export interface NegotiationSettings {
  /** Computed by `resolveAlpha`. */
  readonly alpha: number;
  readonly lambda: number;
  readonly beta: number;
  readonly weights: "uniform" | "trust";
  readonly stepPolicy: "reject" | "clamp" | "unsafe";
  readonly experiment?: NegotiationExperiment;
}

export interface NegotiationOutcome {
  /** Only the changed contexts. Empty if the transition was refused. */
  readonly contexts: ReadonlyMap<string, Float32Array>;
  /** The agreement of the whole team after the transition, in [0, 1]. */
  readonly agreement: number;
  readonly rejected: null | "nonFinite" | "normTooLarge";
  readonly alpha: number;
  /** L̄ of this team, at most 2λ + β, or that of the graph that an experiment declares. */
  readonly lipschitzBound: number;
  /**
   * The largest ‖F(y) − F(x)‖² / ‖y − x‖² of the moves made, or 0 if nothing moved. It never exceeds L², so a value above L̄² proves the bound wrong.
   */
  readonly secantSquare: number;
}

/** Runs R rounds for the finisher alone, then R for the receiver if there is one. Names that are not members are ignored. */
export function negotiate(
  members: readonly TeamMember[],
  finisher: string,
  receiver: string | undefined,
  settings: NegotiationSettings,
): NegotiationOutcome {
  const weights = weightsOf(members, settings);
  const dimension = dimensionOf(members);
  const field: TransitionField = {
    weights,
    evidence: members.map((member) => padded(member.evidence, dimension)),
    lambda: settings.lambda,
    beta: settings.beta,
  };
  const before: readonly Vector[] = members.map((member, i) =>
    member.context.length === 0 ? field.evidence[i]! : padded(member.context, dimension),
  );
  const movers = [...new Set([finisher, receiver])].map((name) => members.findIndex(({ agent }) => agent === name)).filter((i) => i >= 0);
  const together = settings.experiment?.movers === "team" && movers.length > 0;
  const moved = together ? moveTogether(before, field, settings) : moveInTurn(before, movers, field, settings);
  const stands = moved.rejected === null;
  return {
    contexts: new Map(stands ? moved.indices.map((i) => [members[i]!.agent, moved.state[i] as Float32Array]) : []),
    agreement: agreementOf(stands ? moved.state : before),
    rejected: moved.rejected,
    alpha: settings.alpha,
    lipschitzBound: boundOf(members, weights, settings),
    secantSquare: stands ? moved.secantSquare : 0,
  };
}

interface Moved {
  /** The vectors at `indices` are float32, as they are stored. */
  readonly state: readonly Vector[];
  readonly indices: readonly number[];
  readonly rejected: NegotiationOutcome["rejected"];
  readonly secantSquare: number;
}

/** Follows N2: each mover takes its rounds alone, starting from the state that the previous one left. */
function moveInTurn(before: readonly Vector[], movers: readonly number[], field: TransitionField, settings: NegotiationSettings): Moved {
  const { alpha, experiment, stepPolicy } = settings;
  let state = before;
  let secant = 0;
  for (const index of movers) {
    const stored = soloRounds(state, index, experiment?.rounds ?? ROUNDS, alpha, field, newVector(state[index]!.length));
    const rejected = faultOf(stored, stepPolicy);
    if (rejected !== null) return { state, indices: [], rejected, secantSquare: 0 };
    // The receiver must use the committed values, without digits that float32 can't store.
    state = state.with(index, stored);
    const square = soloSecantSquare(index, field.weights, field.lambda, field.beta);
    if (alpha > 0 && square > secant) secant = square;
  }
  return { state, indices: movers, rejected: null, secantSquare: secant };
}

/** Moves all members at once in every round, like the paper's full iteration. */
function moveTogether(before: readonly Vector[], field: TransitionField, settings: NegotiationSettings): Moved {
  const { alpha, experiment, stepPolicy } = settings;
  const indices = before.map((_, i) => i);
  let [last, state] = [before, before];
  for (let round = 0; round < (experiment?.rounds ?? ROUNDS); round++)
    [last, state] = [state, transitionStep(state, indices, alpha, field)];
  const stored = state.map((vector) => new Float32Array(vector));
  const rejected = stored.map((vector) => faultOf(vector, stepPolicy)).find((fault) => fault !== null) ?? null;
  return { state: stored, indices, rejected, secantSquare: rejected === null ? secantSquare(last, state, field) : 0 };
}

function weightsOf(members: readonly TeamMember[], { weights, experiment }: NegotiationSettings): TeamWeights {
  if (experiment !== undefined && experiment.edges.length > 0) {
    return declaredWeights(
      members.map(({ agent }) => agent),
      experiment.edges,
    );
  }
  return weights === "trust" ? trustWeights(members.map((member) => member.quality)) : uniformWeights(members.length);
}

function boundOf(members: readonly TeamMember[], weights: TeamWeights, { lambda, beta, experiment }: NegotiationSettings): number {
  if (experiment === undefined || experiment.edges.length === 0) return lipschitzBound(weights, lambda, beta);
  const names = new Set(members.map(({ agent }) => agent));
  const edges = experiment.edges.filter(({ listener, speaker }) => names.has(listener) && names.has(speaker));
  return declaredBound(edges, lambda, beta);
}

/**
 * How much a team's contexts point in one direction: 1 − Σ‖C_i − C̄‖² / Σ‖C_i‖², in [0, 1]. Computed as n ‖C̄‖² / Σ‖C_i‖², which is equal and loses
 * no digits. 1 if there is only one context or nothing to compare.
 */
export function agreementOf(contexts: readonly Vector[]): number {
  const n = contexts.length;
  const dimension = contexts[0]?.length ?? 0;
  if (n <= 1) return 1;
  let squares = 0;
  let sumSquare = 0;
  for (let k = 0; k < dimension; k++) {
    let sum = 0;
    for (let i = 0; i < n; i++) {
      const x = contexts[i]![k]!;
      sum += x;
      squares += x * x;
    }
    sumSquare += sum * sum;
  }
  if (squares === 0) return 1;
  const agreement = sumSquare / (n * squares);
  // NaN (from contexts that were never finite) compares as false, and so counts as no agreement.
  return agreement > 0 ? Math.min(agreement, 1) : 0;
}

function faultOf(context: Float32Array, stepPolicy: NegotiationSettings["stepPolicy"]): NegotiationOutcome["rejected"] {
  let square = 0;
  for (let k = 0; k < context.length; k++) square += context[k]! * context[k]!;
  if (!(square <= Number.MAX_VALUE)) return "nonFinite";
  return square > CONTEXT_NORM_SQUARE_MAX && stepPolicy !== "unsafe" ? "normTooLarge" : null;
}

/** The length of the team's vectors, or CONTEXT_DIM if all of them are unknown. */
function dimensionOf(members: readonly TeamMember[]): number {
  let dimension = 0;
  for (const { context, evidence } of members) {
    if (context.length > dimension) dimension = context.length;
    if (evidence.length > dimension) dimension = evidence.length;
  }
  return dimension === 0 ? CONTEXT_DIM : dimension;
}

/** Pads a shorter vector with zeros. */
function padded(vector: Float32Array, dimension: number): Float32Array {
  if (vector.length === dimension) return vector;
  const result = new Float32Array(dimension);
  result.set(vector);
  return result;
}
