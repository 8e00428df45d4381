/**
 * Plays a team round by round with the product's own step function, in float32 as the product keeps
 * its vectors. No coordinator stores a context: whoever reads one computes it with this function.
 * So the experiment needs no cluster. Pure.
 */
import { soloRounds } from "../../../packages/protocol/src/negotiation/transition-step.ts";
import type { Weights } from "./graphs.ts";

/** Each member has one coordinate, because the coordinates of a context don't affect each other. */
export interface Run {
  readonly weights: Weights;
  readonly evidence: readonly number[];
  /** C of each member at the beginning. */
  readonly start: readonly number[];
  /**
   * team: all members move at once in each step. pair: the acting member moves, and then the one
   * that it hands over to.
   */
  readonly movers: "team" | "pair";
  /** The acting member of the n-th step, from 0. */
  readonly turnOf: (n: number) => number;
  readonly steps: number;
}

export interface Terms {
  readonly alpha: number;
  readonly lambda: number;
  readonly beta: number;
}

/** Returns C of the acting member before each step. */
export function play(
  { weights, evidence, start, movers, turnOf, steps }: Run,
  { alpha, lambda, beta }: Terms,
): readonly number[] {
  const field = {
    weights,
    evidence: evidence.map((value) => Float32Array.of(value)),
    lambda,
    beta,
  };
  let contexts: readonly Float32Array[] = start.map((value) => Float32Array.of(value));
  const moved = (member: number): Float32Array =>
    soloRounds(contexts, member, 1, alpha, field, new Float32Array(1));
  return Array.from({ length: steps }, (_, n) => {
    const seen = contexts[turnOf(n)]![0]!;
    if (movers === "team") contexts = contexts.map((_, member) => moved(member));
    else
      for (const member of new Set([turnOf(n), turnOf(n + 1)]))
        contexts = contexts.with(member, moved(member));
    return seen;
  });
}
