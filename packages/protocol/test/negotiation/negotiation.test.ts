/** One move of the negotiation: who moves, by how much, and what is refused. */
import { createHash } from "node:crypto";
import fc from "fast-check";
import { expect, test } from "vitest";
import { CONTEXT_DIM, type NegotiationTerms } from "../../src/index.ts";
import {
  agreementOf,
  CONTEXT_NORM_SQUARE_MAX,
  negotiate,
  ROUNDS,
  type TeamMember,
} from "../../src/negotiation/negotiation.ts";
import { resolveAlpha } from "../../src/negotiation/team-weights.ts";
import { ballVector, seeded, squaredDistance, squaredNorm, uniformFixedPoint } from "./oracle.ts";

const ALPHA = 0.45 / 2.2;
const termsOf = (alpha = ALPHA, weights: "uniform" | "trust" = "uniform"): NegotiationTerms => [
  alpha,
  1,
  0.2,
  weights === "trust" ? 1 : null,
];
const agreementIn = (members: readonly TeamMember[]): number =>
  agreementOf(members.map(({ context }) => context));

/** The members with these numbers move, one after the other. */
function moved(
  members: readonly TeamMember[],
  movers: readonly number[],
  terms: NegotiationTerms = termsOf(),
): readonly TeamMember[] {
  return movers.reduce((now, mover) => {
    const move = negotiate(
      now,
      now.findIndex(({ agent }) => agent === `agent-${mover}`),
      terms,
    );
    expect(move.rejected).toBeNull();
    return move.members;
  }, members);
}

function team(
  random: () => number,
  n: number,
  dimension: number = CONTEXT_DIM,
): readonly TeamMember[] {
  return Array.from({ length: n }, (_, i) => ({
    agent: `agent-${i}`,
    context: Float32Array.from(ballVector(random, dimension)),
    evidence: Float32Array.from(ballVector(random, dimension)),
    quality: random(),
  }));
}

/** The same iteration with plain numbers, one coordinate at a time, directly from the formula. */
function byHand(
  members: readonly TeamMember[],
  mover: number,
  contexts: readonly (readonly number[])[],
  alpha: number,
): number[] {
  const n = members.length;
  let own = [...contexts[mover]!];
  for (let round = 0; round < ROUNDS; round++) {
    own = own.map((x, k) => {
      let field = 0.2 * (x - members[mover]!.evidence[k]!);
      for (let j = 0; j < n; j++) if (j !== mover) field += (x - contexts[j]![k]!) / (n - 1);
      return x - alpha * field;
    });
  }
  return own;
}

test("a member moves by the formula, the next one sees that move, and nobody else moves", () => {
  const random = seeded(1);
  for (let run = 0; run < 50; run++) {
    const members = team(random, 2 + Math.floor(random() * 7), 12);
    const contexts = members.map((member) => [...member.context]);
    const after = moved(members, [1, 0]);
    const first = byHand(members, 1, contexts, ALPHA);
    for (const [i, wanted] of [
      byHand(members, 0, contexts.with(1, first), ALPHA),
      first,
    ].entries()) {
      for (const [k, x] of after[i]!.context.entries()) expect(x).toBeCloseTo(wanted[k]!, 6);
    }
    expect(after.slice(2)).toEqual(members.slice(2));
    const { secantSquare } = negotiate(members, 0, termsOf());
    expect(secantSquare).toBeGreaterThan(0);
    expect(Math.sqrt(secantSquare)).toBeLessThanOrEqual(2.2);
  }
});

test("every resolved step size keeps the contexts inside the unit ball", () => {
  const declared = fc.record({
    alpha: fc.oneof(fc.constant("auto" as const), fc.double({ min: 0, max: 3, noNaN: true })),
    lambda: fc.double({ min: 0, max: 4, noNaN: true }),
    beta: fc.double({ min: 0.001, max: 4, noNaN: true }),
    weights: fc.constantFrom("uniform" as const, "trust" as const),
    stepPolicy: fc.constant("clamp" as const),
  });
  fc.assert(
    fc.property(fc.integer(), fc.integer({ min: 1, max: 8 }), declared, (seed, n, negotiation) => {
      const random = seeded(seed);
      let members = team(random, n, 8);
      const resolved = resolveAlpha(negotiation);
      if (!resolved.ok) throw new Error("clamp refuses nothing here");
      for (let step = 0; step < 10; step++) {
        const terms = [
          resolved.alpha,
          negotiation.lambda,
          negotiation.beta,
          negotiation.weights === "trust" ? 1 : null,
        ] as const;
        members = moved(members, [Math.floor(random() * n), Math.floor(random() * n)], terms);
        expect(agreementIn(members)).toBeGreaterThanOrEqual(0);
        expect(agreementIn(members)).toBeLessThanOrEqual(1);
        for (const member of members)
          expect(squaredNorm(member.context)).toBeLessThanOrEqual(CONTEXT_NORM_SQUARE_MAX);
      }
    }),
  );
});

test("steps of all agents in turn bring the team to the closed-form fixed point", () => {
  const random = seeded(4);
  let members = team(random, 4, 16);
  for (let step = 0; step < 400; step++) members = moved(members, [step % 4, (step + 1) % 4]);
  const fixed = uniformFixedPoint(
    members.map((member) => Float64Array.from(member.evidence)),
    1,
    0.2,
  );
  for (const [i, member] of members.entries()) {
    expect(Math.sqrt(squaredDistance(Float64Array.from(member.context), fixed[i]!))).toBeLessThan(
      1e-5,
    );
  }
});

test("a step to contexts that are too large or infinite is refused", () => {
  const members = team(seeded(5), 4, 8).map((member, i) => ({
    ...member,
    context: new Float32Array(8).fill(i % 2 === 0 ? 0.35 : -0.35),
  }));
  expect(negotiate(members, 0, termsOf(3))).toEqual({
    members,
    rejected: "normTooLarge",
    secantSquare: 0,
  });
  expect(negotiate(members, 0, termsOf(1e200))).toEqual({
    members,
    rejected: "nonFinite",
    secantSquare: 0,
  });
  const poisoned = members.with(2, {
    ...members[2]!,
    context: new Float32Array(8).fill(Number.NaN),
  });
  expect(negotiate(poisoned, 0, termsOf()).rejected).toBe("nonFinite");
  expect(agreementIn(poisoned)).toBe(0);
});

test("the order of members does not matter", () => {
  fc.assert(
    fc.property(
      fc.integer(),
      fc.integer({ min: 2, max: 8 }),
      fc.constantFrom("uniform" as const, "trust" as const),
      (seed, n, weights) => {
        const random = seeded(seed);
        const members = team(random, n, 8);
        const shuffled = members.toSorted(() => random() - 0.5);
        const [a, b] = [members, shuffled].map((list) =>
          moved(list, [0, 1], termsOf(ALPHA, weights)),
        );
        expect(agreementIn(a!)).toBeCloseTo(agreementIn(b!), 9);
        for (const { agent, context } of a!) {
          for (const [k, x] of b!.find((member) => member.agent === agent)!.context.entries())
            expect(x).toBeCloseTo(context[k]!, 6);
        }
      },
    ),
  );
});

test("a negotiation does not modify its input", () => {
  const members = team(seeded(6), 5, 32);
  const copy = structuredClone(members);
  moved(members, [2, 4]);
  expect(members).toEqual(copy);
});

test("agreement is 1 − Σ‖C_i − C̄‖² / Σ‖C_i‖²", () => {
  const random = seeded(7);
  for (let run = 0; run < 100; run++) {
    const n = 2 + Math.floor(random() * 7);
    const contexts = Array.from({ length: n }, () => Float32Array.from(ballVector(random, 5)));
    const mean = Array.from(
      { length: 5 },
      (_, k) => contexts.reduce((sum, c) => sum + c[k]!, 0) / n,
    );
    const spread = contexts.reduce(
      (sum, c) => sum + c.reduce((s, x, k) => s + (x - mean[k]!) ** 2, 0),
      0,
    );
    const total = contexts.reduce((sum, c) => sum + squaredNorm(c), 0);
    expect(agreementOf(contexts)).toBeCloseTo(1 - spread / total, 9);
  }
  const one = Float32Array.of(0.3, 0.4);
  expect(agreementOf([one, one, one])).toBe(1);
  expect(agreementOf([one, one.map((x) => -x)])).toBe(0);
  expect(agreementOf([one])).toBe(1);
  expect(agreementOf([])).toBe(1);
  expect(agreementOf([new Float32Array(2), new Float32Array(2)])).toBe(1);
});

test("a negotiation raises the agreement, and moves nothing if α = 0", () => {
  const members = team(seeded(8), 5, 64);
  expect(agreementIn(moved(members, [0, 1]))).toBeGreaterThan(agreementIn(members));
  expect(moved(members, [0, 1], termsOf(0))).toEqual(members);
});

/** Independent of the stored form, which may change. This test only protects the arithmetic. */
function bigEndian(vector: Float32Array): Uint8Array {
  const view = new DataView(new ArrayBuffer(4 * vector.length));
  for (const [i, x] of vector.entries()) view.setFloat32(4 * i, x, false);
  return new Uint8Array(view.buffer);
}

test("negotiated contexts have the same bytes on every machine", () => {
  const digest = createHash("sha256");
  for (const weights of ["uniform", "trust"] as const) {
    const after = moved(team(seeded(9), 8), [3, 7], termsOf(ALPHA, weights));
    for (const mover of [3, 7]) digest.update(bigEndian(after[mover]!.context));
  }
  // If this hash changes, stored tasks show other agreements than before.
  expect(digest.digest("hex")).toBe(
    "7b118f8d6c9131060e41f3116f9e9e553fe61bf8585b950e81dc10a6fa90465c",
  );
});
