/** Tests the ways to choose an answer on agents with fixed answers. */
import { describe, expect, it } from "vitest";
import {
  bestSingle,
  byMatrix,
  marksOf,
  oracle,
  randomAble,
  scoreArm,
  weighedVote,
} from "../score/arms.ts";
import type { Answerer } from "../team/answerers.ts";
import type { Question } from "../team/questions/question.ts";

const question = (text: string, kind: Question["kind"], gold: string): Question => ({
  id: text,
  text,
  kind,
  gold,
  recorded: {},
});
const questions = [
  question("1", "snarks", "a"),
  question("2", "snarks", "b"),
  question("3", "navigate", "c"),
  question("4", "navigate", "d"),
];

const says = (
  name: string,
  kinds: Answerer["kinds"],
  answers: Readonly<Record<string, string>>,
): Answerer => ({
  name,
  replayed: false,
  tool: false,
  kinds,
  answer: (text) => answers[text],
});
const even = says("even", ["snarks", "navigate"], { 1: "a", 2: "b", 3: "x", 4: "d" });
const odd = says("odd", ["snarks", "navigate"], { 1: "x", 2: "y", 3: "c" });
const walker = says("walker", ["navigate"], { 3: " c\n", 4: "x" });
const all = [odd, even, walker];

describe("the ways to choose an answer", () => {
  it("include the best single agent, which is chosen only with the first half of the questions", () => {
    expect(bestSingle(all, questions.slice(0, 2))?.name).toBe("even");
    expect(bestSingle(all, [questions[2] ?? question("", "snarks", "")])?.name).toBe("odd");
    expect(bestSingle([], questions)).toBeUndefined();
  });

  it("are scored without regard to outer white space, and a missing answer is wrong", () => {
    expect(marksOf(questions, ({ text }) => walker.answer(text))).toEqual([0, 0, 1, 0]);
    expect(oracle(questions, [odd, walker])).toEqual([0, 0, 1, 0]);
    expect(randomAble(questions, all)).toEqual([0.5, 0.5, 2 / 3, 1 / 3]);
  });

  it("include a weighted vote, which adds up equal answers of agents that can answer the question", () => {
    const [first, , third, fourth] = questions;
    if (first === undefined || third === undefined || fourth === undefined)
      throw new Error("four questions");
    expect(weighedVote(third, all, () => 1)).toBe("c");
    expect(weighedVote(third, all, (agent) => (agent === "even" ? 3 : 1))).toBe("x");
    // A tie goes to the first answer. `walker` can't answer snarks, so its weight does not count.
    expect(weighedVote(first, all, (agent) => (agent === "walker" ? 9 : 1))).toBe("x");
    expect(weighedVote(fourth, [odd], () => 1)).toBeUndefined();
  });

  it("include the capability matrix, which gives each kind of question to its best agent", () => {
    const quality = (agent: string, skill: string): number =>
      agent === "walker" ? 0.9 : skill === "snarks" && agent === "even" ? 0.8 : 0.2;
    expect(marksOf(questions, (each) => byMatrix(each, all, quality))).toEqual([1, 1, 1, 0]);
  });

  it("are compared with the best single agent question by question", () => {
    const { accuracy, lead } = scoreArm("arm", "computed", [1, 1, 0, 1], [1, 0, 0, 1]);
    expect([accuracy.value, lead.value]).toEqual([0.75, 0.25]);
    expect(lead.low).toBeGreaterThanOrEqual(0);
    expect(scoreArm("same", "computed", [1, 0], [1, 0]).lead).toEqual({
      value: 0,
      low: 0,
      high: 0,
    });
  });
});
