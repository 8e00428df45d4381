/** An experiment's graph and the secant of moves, compared with explicitly computed matrices. */

import fc from "fast-check";
import { expect, test } from "vitest";
import type { NegotiationExperiment } from "../../src/index.ts";
import { declaredBound, declaredWeights } from "../../src/negotiation/declared-graph.ts";
import { type NegotiationSettings, negotiate } from "../../src/negotiation/negotiation.ts";
import { secantSquare, soloSecantSquare } from "../../src/negotiation/secant.ts";
import { transitionStep } from "../../src/negotiation/transition-step.ts";
import { fieldMatrix, randomState, randomSymmetricWeights, seeded, topEigenpair } from "./oracle.ts";

const names = ["a", "b", "c", "d"];
const edge = fc.record({
  listener: fc.constantFrom(...names, "elsewhere"),
  speaker: fc.constantFrom(...names, "elsewhere"),
  weight: fc.double({ min: -2, max: 2, noNaN: true }),
});
const edges = fc.array(edge, { maxLength: 14 });

test("declared weights are the sums of the edges, without unknown agents and edges to oneself", () => {
  fc.assert(
    fc.property(edges, (list) => {
      const weights = declaredWeights(names, list);
      for (const [i, listener] of names.entries()) {
        for (const [j, speaker] of names.entries()) {
          const sum = list.filter((one) => one.listener === listener && one.speaker === speaker).reduce((all, one) => all + one.weight, 0);
          expect(weights[i]![j]).toBeCloseTo(i === j ? 0 : sum, 12);
        }
      }
    }),
  );
});

test("the declared bound is at least ‖M‖, and no secant is above ‖M‖, for any graph", () => {
  fc.assert(
    fc.property(edges, fc.double({ min: 0, max: 3, noNaN: true }), fc.double({ min: 0, max: 3, noNaN: true }), (list, lambda, beta) => {
      const inside = list.filter(({ listener, speaker }) => names.includes(listener) && names.includes(speaker));
      const weights = declaredWeights(names, inside);
      const matrix = fieldMatrix(weights, lambda, beta);
      // ‖M‖² is the largest eigenvalue of Mᵀ M.
      const product = matrix.map((_, i) => matrix.map((__, j) => matrix.reduce((sum, row) => sum + row[i]! * row[j]!, 0)));
      const norm = Math.sqrt(Math.max(0, topEigenpair(product).value));
      const bound = declaredBound(inside, lambda, beta);
      expect(bound).toBeGreaterThanOrEqual(norm - 1e-9);
      for (let i = 0; i < names.length; i++) {
        expect(Math.sqrt(soloSecantSquare(i, weights, lambda, beta))).toBeLessThanOrEqual(norm + 1e-9);
        expect(soloSecantSquare(i, weights, lambda, beta)).toBeCloseTo(
          matrix.reduce((sum, row) => sum + row[i]! ** 2, 0),
          9,
        );
      }
    }),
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

const members = (random: () => number) =>
  names.map((agent) => ({
    agent,
    context: Float32Array.from({ length: 6 }, () => random() - 0.5),
    evidence: Float32Array.from({ length: 6 }, () => random() - 0.5),
    quality: 1,
  }));

const settings = (experiment: NegotiationExperiment, more: Partial<NegotiationSettings> = {}): NegotiationSettings => ({
  alpha: 0.3,
  lambda: 1,
  beta: 0.2,
  weights: "uniform",
  stepPolicy: "unsafe",
  experiment,
  ...more,
});

test("in an experiment with the movers `team`, all members move in each round, over the declared graph", () => {
  const random = seeded(2);
  const team = members(random);
  const ring = names.map((listener, i) => ({ listener, speaker: names[(i + 1) % names.length]!, weight: 0.5 + random() }));
  const outcome = negotiate(team, "a", "b", settings({ movers: "team", rounds: 3, edges: ring }));
  const field = { weights: declaredWeights(names, ring), evidence: team.map(({ evidence }) => evidence), lambda: 1, beta: 0.2 };
  let state: readonly (Float32Array | Float64Array)[] = team.map(({ context }) => context);
  for (let round = 0; round < 3; round++) state = transitionStep(state, [0, 1, 2, 3], 0.3, field);
  for (const [i, agent] of names.entries()) expect(outcome.contexts.get(agent)).toEqual(Float32Array.from(state[i]!));
  expect(outcome.lipschitzBound).toBe(declaredBound(ring, 1, 0.2));
  expect(Math.sqrt(outcome.secantSquare)).toBeLessThanOrEqual(outcome.lipschitzBound);
  expect(outcome.secantSquare).toBeGreaterThan(0);
});

test("an experiment without edges uses the weights of the team, and `pair` moves as usual", () => {
  const team = members(seeded(3));
  const { experiment: _, ...ordinary } = settings({ movers: "pair", rounds: 4, edges: [] });
  const plain = negotiate(team, "a", "b", ordinary);
  expect(negotiate(team, "a", "b", settings({ movers: "pair", rounds: 4, edges: [] }))).toEqual(plain);
  expect(negotiate(team, "a", "b", settings({ movers: "pair", rounds: 1, edges: [] }))).not.toEqual(plain);
  expect(Math.sqrt(plain.secantSquare)).toBeLessThanOrEqual(plain.lipschitzBound);
});

test("only stepPolicy unsafe allows large contexts, and a step to infinite ones is refused as a whole", () => {
  const team = members(seeded(4));
  const experiment = { movers: "team", rounds: 8, edges: [] } as const;
  const wild = negotiate(team, "a", "b", settings(experiment, { alpha: 4 }));
  expect(wild.rejected).toBeNull();
  expect(Math.max(...[...wild.contexts.values()].flatMap((context) => [...context].map(Math.abs)))).toBeGreaterThan(10);
  expect(negotiate(team, "a", "b", settings(experiment, { alpha: 4, stepPolicy: "clamp" }))).toMatchObject({ rejected: "normTooLarge" });
  const beyond = negotiate(team, "a", "b", settings(experiment, { alpha: 1e9 }));
  expect(beyond).toMatchObject({ rejected: "nonFinite", secantSquare: 0 });
  expect(beyond.contexts.size).toBe(0);
});
