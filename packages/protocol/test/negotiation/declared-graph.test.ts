/** An experiment's graph and the secant of moves, compared with explicitly computed matrices. */

import fc from "fast-check";
import { expect, test } from "vitest";
import type { NegotiationExperiment } from "../../src/index.ts";
import { declaredBound } from "../../src/negotiation/declared-graph.ts";
import { soloSecantSquare } from "../../src/negotiation/secant.ts";
import type { TeamWeights } from "../../src/negotiation/team-weights.ts";
import {
  fieldOf,
  type TransitionField,
  transitionStep,
  type Vector,
} from "../../src/negotiation/transition-step.ts";
import {
  fieldMatrix,
  randomState,
  randomSymmetricWeights,
  seeded,
  topEigenpair,
} from "./oracle.ts";

const names = ["a", "b", "c", "d"];
const edge = fc.record({
  listener: fc.constantFrom(...names, "elsewhere"),
  speaker: fc.constantFrom(...names, "elsewhere"),
  weight: fc.double({ min: -2, max: 2, noNaN: true }),
});
const edges = fc.array(edge, { maxLength: 14 });

/**
 * Row i, column j: how strongly i listens to j. Edges to agents outside the team are ignored;
 * repeated edges add up.
 */
function declaredWeights(
  members: readonly string[],
  edges: NegotiationExperiment["edges"],
): TeamWeights {
  const places = new Map(members.map((agent, i) => [agent, i]));
  const weights = members.map(() => new Array<number>(members.length).fill(0));
  for (const { listener, speaker, weight } of edges) {
    const [row, column] = [weights[places.get(listener) ?? -1], places.get(speaker)];
    if (row !== undefined && column !== undefined && listener !== speaker) row[column]! += weight;
  }
  return weights;
}

/** For two states of the whole team. 0 if nothing moved. */
function secantSquare(
  before: readonly Vector[],
  after: readonly Vector[],
  field: TransitionField,
): number {
  let fieldSquare = 0;
  let moveSquare = 0;
  for (let i = 0; i < before.length; i++) {
    const [from, to] = [fieldOf(i, before, field), fieldOf(i, after, field)];
    for (let k = 0; k < from.length; k++) {
      const change = to[k]! - from[k]!;
      const move = after[i]![k]! - before[i]![k]!;
      fieldSquare += change * change;
      moveSquare += move * move;
    }
  }
  return moveSquare === 0 ? 0 : fieldSquare / moveSquare;
}

test("the declared bound is at least ‖M‖, and no secant is above ‖M‖, for any graph", () => {
  fc.assert(
    fc.property(
      edges,
      fc.double({ min: 0, max: 3, noNaN: true }),
      fc.double({ min: 0, max: 3, noNaN: true }),
      (list, lambda, beta) => {
        const inside = list.filter(
          ({ listener, speaker }) => names.includes(listener) && names.includes(speaker),
        );
        const weights = declaredWeights(names, inside);
        const matrix = fieldMatrix(weights, lambda, beta);
        // ‖M‖² is the largest eigenvalue of Mᵀ M.
        const product = matrix.map((_, i) =>
          matrix.map((__, j) => matrix.reduce((sum, row) => sum + row[i]! * row[j]!, 0)),
        );
        const norm = Math.sqrt(Math.max(0, topEigenpair(product).value));
        const bound = declaredBound(inside, lambda, beta);
        expect(bound).toBeGreaterThanOrEqual(norm - 1e-9);
        for (let i = 0; i < names.length; i++) {
          expect(Math.sqrt(soloSecantSquare(i, weights, lambda, beta))).toBeLessThanOrEqual(
            norm + 1e-9,
          );
          expect(soloSecantSquare(i, weights, lambda, beta)).toBeCloseTo(
            matrix.reduce((sum, row) => sum + row[i]! ** 2, 0),
            9,
          );
        }
      },
    ),
  );
});

test("the secant of a move is within the smallest and the largest stretch of the field, and 0 without a move", () => {
  const random = seeded(1);
  for (let run = 0; run < 100; run++) {
    const n = 2 + Math.floor(random() * 6);
    const weights = randomSymmetricWeights(random, n);
    const field = { weights, evidence: randomState(random, n, 5), lambda: 1, beta: 0.2 };
    const { value } = topEigenpair(fieldMatrix(weights, 1, 0.2));
    const [from, to] = [randomState(random, n, 5), randomState(random, n, 5)];
    const secant = Math.sqrt(secantSquare(from, to, field));
    expect(secant).toBeLessThanOrEqual(value + 1e-9);
    expect(secant).toBeGreaterThanOrEqual(0.2 - 1e-9);
    expect(secantSquare(from, from, field)).toBe(0);
    const moved = transitionStep(from, [0], 0.1, field);
    expect(secantSquare(from, moved, field)).toBeCloseTo(soloSecantSquare(0, weights, 1, 0.2), 9);
  }
});
