/**
 * Verdicts of ensembles. The early stop is compared with brute force: every possible result of the
 * open members, and every answer that a failed member might have given. Further tests cover single
 * scenarios.
 */
import type { FactsDelta } from "@triad/protocol";
import fc from "fast-check";
import { expect, test } from "vitest";
import {
  aggregate,
  type MemberVote,
  type Vote,
  voteWeight,
} from "../../src/rules/aggregation/aggregate.ts";
import { joinFacts } from "../../src/rules/aggregation/join-facts.ts";

type Kind = "majority" | "weighted";
/** `?` open, `!` failed, anything else an answer. */
const members = (script: string, weights: readonly number[] = []): MemberVote[] =>
  script.split(" ").map((word, member) => ({
    member,
    agent: `agent-${member}`,
    output: word === "?" || word === "!" ? "" : word,
    weight: weights[member] ?? 1,
    state: word === "?" ? "open" : word === "!" ? "failed" : "finished",
  }));

/**
 * The winning text when all members have finished: largest weight, then the lowest member. Failed
 * members do not count.
 */
function plainWinner(kind: Kind, votes: readonly MemberVote[]): string | null {
  const byWeight = kind === "weighted" && votes.some((vote) => vote.weight > 0);
  let winner: string | null = null;
  let most = -1;
  for (const vote of votes) {
    if (vote.state !== "finished") continue;
    const sum = votes.reduce(
      (s, v) =>
        s + (v.state === "finished" && v.output === vote.output ? (byWeight ? v.weight : 1) : 0),
      0,
    );
    if (sum > most) [winner, most] = [vote.output, sum];
  }
  return winner;
}

/** All combinations in which the members in `state` may end, each with one of `endings`. */
function* turnouts(
  votes: readonly MemberVote[],
  state: MemberVote["state"],
  endings: readonly string[],
): Generator<MemberVote[]> {
  const at = votes.findIndex((vote) => vote.state === state);
  if (at < 0) return yield [...votes];
  for (const ending of endings) {
    const turned: MemberVote = {
      ...votes[at]!,
      output: ending,
      state: ending === "!" ? "failed" : "finished",
    };
    // Marks a failed member that gives no answer, so that it is not asked again.
    yield* turnouts(votes.with(at, turned), state, endings);
  }
}

/** The existing answers and two new ones. More than two new answers would make no difference. */
const answersOf = (votes: readonly MemberVote[]): string[] => [
  ...new Set([
    ...votes.filter((vote) => vote.state === "finished").map((vote) => vote.output),
    "new",
    "newer",
  ]),
];

/** Whether no answer of the missing members could make another text win. */
function unshakeable(kind: Kind, votes: readonly MemberVote[]): boolean {
  const winner = plainWinner(kind, votes);
  if (winner === null) return false;
  const asked = votes.map((vote) =>
    vote.state === "finished" ? vote : ({ ...vote, state: "open" } as const),
  );
  const silent = [...answersOf(votes), "!"];
  for (const turned of turnouts(asked, "open", silent))
    if (plainWinner(kind, turned) !== winner) return false;
  return true;
}

/**
 * The result of waiting for all members: the text, or null if the quorum was missed and the missing
 * members might have changed it.
 */
function waited(kind: Kind, votes: readonly MemberVote[], quorum: number): string | null {
  const answered = votes.filter((vote) => vote.state === "finished").length;
  return answered >= quorum || unshakeable(kind, votes) ? plainWinner(kind, votes) : null;
}

const textOf = (verdict: Vote, votes: readonly MemberVote[]): string | null =>
  verdict.decided ? votes.find((vote) => vote.member === verdict.winner)!.output : null;

const voteOf = fc.record({
  state: fc.constantFrom("open" as const, "finished" as const, "failed" as const),
  output: fc.constantFrom("a", "b", "c"),
  weight: fc.integer({ min: 0, max: 4 }),
});
const ensemble = fc
  .array(voteOf, { minLength: 1, maxLength: 5 })
  .map((list) =>
    list.map((vote, member): MemberVote => ({ ...vote, member, agent: `agent-${member}` })),
  );
const kinds = fc.constantFrom("majority" as const, "weighted" as const);

const resultOf = (verdict: Vote, votes: readonly MemberVote[]): unknown =>
  verdict.decided ? [textOf(verdict, votes), verdict.majority, verdict.enough] : null;

test("an ensemble decides early only if no answer of the open members can change the result", () => {
  fc.assert(
    fc.property(
      kinds,
      ensemble,
      fc.integer({ min: 1, max: 5 }),
      fc.constantFrom(0, 0.5, 0.6),
      (kind, votes, quorum, moreThan) => {
        const rules = { quorum: Math.min(quorum, votes.length), moreThan };
        const verdict = aggregate(kind, votes, rules, false);
        const isOpen = votes.some((vote) => vote.state === "open");
        if (!isOpen) expect(textOf(verdict, votes)).toBe(waited(kind, votes, rules.quorum));
        if (!verdict.decided) {
          expect(verdict.impossible).toBe(!isOpen);
          return;
        }
        for (const turned of turnouts(votes, "open", [...answersOf(votes), "!"])) {
          expect(resultOf(aggregate(kind, turned, rules, false), turned)).toEqual(
            resultOf(verdict, votes),
          );
        }
      },
    ),
    { numRuns: 600 },
  );
});

test("a verdict is complete only if no missing answer could change it, and otherwise lists the missing members", () => {
  fc.assert(
    fc.property(
      kinds,
      ensemble,
      fc.integer({ min: 1, max: 5 }),
      fc.boolean(),
      (kind, votes, quorum, closing) => {
        const verdict = aggregate(kind, votes, { quorum: Math.min(quorum, votes.length) }, closing);
        if (!verdict.decided) return;
        expect(verdict.complete).toBe(unshakeable(kind, votes));
        const absent = votes.filter((vote) => vote.state !== "finished").map((vote) => vote.member);
        expect(verdict.missing).toEqual(verdict.complete ? [] : absent);
        expect(verdict.share).toBeLessThanOrEqual(1);
        expect(verdict.majority).toBe(verdict.share > 0.5);
      },
    ),
    { numRuns: 600 },
  );
});

test("at the deadline, open members count as failed", () => {
  fc.assert(
    fc.property(kinds, ensemble, fc.integer({ min: 1, max: 5 }), (kind, votes, quorum) => {
      const wanted = Math.min(quorum, votes.length);
      const verdict = aggregate(kind, votes, { quorum: wanted }, true);
      const closed = votes.map((vote) =>
        vote.state === "open" ? ({ ...vote, state: "failed" } as const) : vote,
      );
      expect(textOf(verdict, votes)).toBe(waited(kind, closed, wanted));
      if (!verdict.decided) expect(verdict.impossible).toBe(true);
    }),
    { numRuns: 600 },
  );
});

test("the order of the members does not change the verdict, and the input is not modified", () => {
  fc.assert(
    fc.property(kinds, ensemble, fc.integer(), fc.boolean(), (kind, votes, seed, closing) => {
      const shuffled = votes.toSorted(
        (a, b) => ((a.member * 7 + seed) % 5) - ((b.member * 7 + seed) % 5),
      );
      const copy = structuredClone(shuffled);
      expect(aggregate(kind, shuffled, { quorum: votes.length }, closing)).toEqual(
        aggregate(kind, votes, { quorum: votes.length }, closing),
      );
      expect(shuffled).toEqual(copy);
    }),
  );
});

test("two equal answers of three decide before the third member answers", () => {
  const complete = {
    decided: true,
    votes: 2,
    share: 2 / 3,
    majority: true,
    enough: true,
    complete: true,
    missing: [],
  };
  expect(aggregate("majority", members("x x ?"), { quorum: 3 }, false)).toEqual({
    ...complete,
    winner: 0,
  });
  expect(aggregate("majority", members("? x x"), { quorum: 3 }, false)).toEqual({
    ...complete,
    winner: 1,
  });
  expect(aggregate("majority", members("x ? ?"), { quorum: 3 }, false)).toEqual({
    decided: false,
    impossible: false,
  });
  expect(aggregate("majority", members("x y ?"), { quorum: 3 }, false)).toEqual({
    decided: false,
    impossible: false,
  });
});

test("in a weighted vote, one voter of quality 0.95 outweighs two of quality 0.6, and decides early", () => {
  const weights = [0.95, 0.6, 0.6].map(voteWeight);
  expect(aggregate("weighted", members("left ? ?", weights), { quorum: 3 }, false)).toMatchObject({
    decided: true,
    winner: 0,
    complete: true,
  });
  expect(aggregate("weighted", members("? right right", weights), { quorum: 3 }, false)).toEqual({
    decided: false,
    impossible: false,
  });
  expect(
    aggregate("weighted", members("left right right", weights), { quorum: 3 }, false),
  ).toMatchObject({ winner: 0 });
  expect(
    aggregate("majority", members("left right right", weights), { quorum: 3 }, false),
  ).toMatchObject({ winner: 1, share: 2 / 3 });
});

test("a tie goes to the answer of the member with the lowest number", () => {
  expect(aggregate("majority", members("b a a b"), { quorum: 4 }, false)).toMatchObject({
    winner: 0,
    share: 0.5,
  });
  expect(aggregate("majority", members("c a b"), { quorum: 3 }, false)).toMatchObject({
    winner: 0,
  });
  expect(aggregate("weighted", members("a b c", [1, 2, 1]), { quorum: 3 }, false)).toMatchObject({
    winner: 1,
  });
  // Not decided while a lower member is open, because member 0 could produce a tie with its own
  // answer.
  expect(aggregate("majority", members("? a"), { quorum: 2 }, false)).toMatchObject({
    decided: false,
  });
  // One of two is no majority yet, but may become one.
  expect(aggregate("majority", members("a ?"), { quorum: 2 }, false)).toMatchObject({
    decided: false,
  });
});

test("a weighted vote counts members if all weights are zero", () => {
  expect(aggregate("weighted", members("a b b", [0, 0, 0]), { quorum: 3 }, false)).toMatchObject({
    winner: 1,
    share: 2 / 3,
  });
  // A single weight is enough to use weights. If all members that answered have weight 0, the
  // lowest one wins with a share of 0.
  expect(
    aggregate("weighted", members("b a a !", [0, 0, 0, 5]), { quorum: 3 }, false),
  ).toMatchObject({
    winner: 0,
    share: 0,
    missing: [3],
  });
});

test("answers are equal after Unicode normalization and trimming, but differ by case", () => {
  expect(
    aggregate("majority", members("x caf\u00e9 cafe\u0301"), { quorum: 3 }, false),
  ).toMatchObject({ winner: 1 });
  const spaced = members("x y y").map((vote) => ({
    ...vote,
    output: vote.member === 2 ? "\n y\t" : vote.output,
  }));
  expect(aggregate("majority", spaced, { quorum: 3 }, false)).toMatchObject({
    winner: 1,
    share: 2 / 3,
  });
  expect(aggregate("majority", members("x y Y"), { quorum: 3 }, false)).toMatchObject({
    winner: 0,
    share: 1 / 3,
  });
});

test("`first` accepts a single answer whatever the quorum, and is impossible if all members failed", () => {
  expect(aggregate("first", members("? ? z"), { quorum: 3 }, false)).toMatchObject({
    decided: true,
    winner: 2,
    complete: true,
  });
  expect(aggregate("first", members("! ? !"), { quorum: 1 }, false)).toEqual({
    decided: false,
    impossible: false,
  });
  expect(aggregate("first", members("! ! !"), { quorum: 1 }, false)).toEqual({
    decided: false,
    impossible: true,
  });
  expect(aggregate("first", members("? ? !"), { quorum: 1 }, true)).toEqual({
    decided: false,
    impossible: true,
  });
});

test("`best` waits for all members, and takes the highest rating, or else the lowest member", () => {
  const rated = (script: string, ...ratings: readonly (number | undefined)[]) =>
    members(script).map((vote, i): MemberVote => ({ ...vote, quality: ratings[i] }));
  const all = { quorum: 3 };
  expect(aggregate("best", rated("x y ?", 0.2, 1), all, false)).toEqual({
    decided: false,
    impossible: false,
  });
  expect(aggregate("best", rated("x y z", undefined, 0.4, 0.9), all, false)).toMatchObject({
    winner: 2,
    complete: true,
    missing: [],
  });
  expect(aggregate("best", rated("x y z", undefined, 0, 0), all, false)).toMatchObject({
    winner: 1,
  });
  expect(aggregate("best", rated("x y !", 0.2, 0.3), all, false)).toEqual({
    decided: false,
    impossible: true,
  });
  expect(aggregate("best", rated("x y ?", 0.2, 0.3), { quorum: 2 }, true)).toMatchObject({
    winner: 1,
    complete: false,
    missing: [2],
  });
});

test("with one failed member, two different answers meet a quorum of two but not of three", () => {
  expect(aggregate("majority", members("a b !"), { quorum: 2 }, false)).toMatchObject({
    decided: true,
    winner: 0,
    complete: false,
    missing: [2],
  });
  expect(aggregate("majority", members("a b !"), { quorum: 3 }, false)).toEqual({
    decided: false,
    impossible: true,
  });
  expect(aggregate("majority", members("a a !"), { quorum: 3 }, false)).toMatchObject({
    decided: true,
    complete: true,
  });
  expect(aggregate("majority", members("a ! !"), { quorum: 2 }, false)).toEqual({
    decided: false,
    impossible: true,
  });
  expect(aggregate("majority", members("! ! !"), { quorum: 1 }, false)).toEqual({
    decided: false,
    impossible: true,
  });
});

test("at the deadline, a vote is decided if the quorum is met, and lists the missing members", () => {
  expect(aggregate("majority", members("a b ? ?"), { quorum: 2 }, false)).toEqual({
    decided: false,
    impossible: false,
  });
  expect(aggregate("majority", members("a b ? ?"), { quorum: 2 }, true)).toMatchObject({
    decided: true,
    winner: 0,
    complete: false,
    missing: [2, 3],
  });
  expect(aggregate("majority", members("a b ? ?"), { quorum: 3 }, true)).toEqual({
    decided: false,
    impossible: true,
  });
});

test("the largest group is not always a majority, and `moreThan` can demand a larger share", () => {
  const all = members("a b c d");
  expect(aggregate("majority", all, { quorum: 4 }, false)).toMatchObject({
    winner: 0,
    votes: 1,
    share: 0.25,
    majority: false,
    enough: true,
  });
  expect(aggregate("majority", all, { quorum: 4, moreThan: 0.5 }, false)).toMatchObject({
    decided: true,
    enough: false,
  });
  expect(
    aggregate("majority", members("a a b b"), { quorum: 4, moreThan: 0.5 }, false),
  ).toMatchObject({ majority: false, enough: false });
  expect(
    aggregate("majority", members("a a a b"), { quorum: 4, moreThan: 0.5 }, false),
  ).toMatchObject({ majority: true, enough: true });
  // The failed members count as asked.
  expect(aggregate("majority", members("a a ! !"), { quorum: 2 }, false)).toMatchObject({
    share: 0.5,
    majority: false,
  });
  expect(
    aggregate("majority", members("a a ?"), { quorum: 3, moreThan: 0.7 }, false),
  ).toMatchObject({ decided: false });
});

test("joined facts take the value that most members gave, break ties by agent name, and list contradictions", () => {
  const of = (agent: string, facts: FactsDelta) => ({ agent, facts });
  const members = [
    of("cyd", { side: "left", c: 1 }),
    of("ada", { side: "right", list: [{ x: 1 }] }),
    of("ben", { side: "left", list: [{ x: 1 }] }),
  ];
  const joined = { facts: { c: 1, list: [{ x: 1 }], side: "left" }, contradictions: ["side"] };
  for (const order of [members, members.toReversed()]) expect(joinFacts(order)).toEqual(joined);
  expect(joinFacts([of("ben", { side: "left" }), of("ada", { side: null })])).toEqual({
    facts: { side: null },
    contradictions: ["side"],
  });
  expect(joinFacts([])).toEqual({ facts: {}, contradictions: [] });
});

test("a vote's weight is 0 up to quality 0.5, then grows with the log odds, up to 3072", () => {
  for (const quality of [0, 0.3, 0.5, Number.NaN, -1]) expect(voteWeight(quality)).toBe(0);
  expect(voteWeight(0.6)).toBe(415);
  expect(voteWeight(0.95)).toBe(3015);
  for (const quality of [0.96, 0.999999, 1, 2]) expect(voteWeight(quality)).toBe(3072);
  fc.assert(
    fc.property(
      fc.double({ min: 0, max: 1, noNaN: true }),
      fc.double({ min: 0, max: 1, noNaN: true }),
      (p, q) => {
        expect(Number.isInteger(voteWeight(p))).toBe(true);
        if (p >= q) expect(voteWeight(p)).toBeGreaterThanOrEqual(voteWeight(q));
      },
    ),
  );
});
