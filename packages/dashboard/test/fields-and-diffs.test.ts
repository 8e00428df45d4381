/** JSON as fields, the diff of a stop, and deadlines. */
import { describeStopQuestion, diffStop, summarizeJson } from "@triad/protocol/internal";
import { dueWords } from "@triad/protocol/words";
import { diffArrays } from "diff";
import fc from "fast-check";
import { expect, it } from "vitest";
import { splitQuestion } from "../page/question-text.ts";

it.each([
  ['{"order":7,"to":{"city":"Leeds"},"items":["a"]}', "order: 7, to.city: Leeds, items[0]: a"],
  ['{"id":1234567890123456789,"price":1.50}', "id: 1234567890123456789, price: 1.50"],
  ['{"order":7,"note":"It was bro…', "order: 7, note: It was bro…"],
  ['{"order":7,"isUrgent":tr…', "order: 7 …"],
])("summarizes %s", (text, line) => {
  expect(summarizeJson(text)).toBe(line);
});

it.each([
  "[1] comes first",
  "{name} is missing",
  '{"a":1} is what I got',
  '{"a":1} is what I got, and then…',
  '{"a": what does this mean…',
  "{}",
])("leaves the text %s as it is", (text) => {
  expect(summarizeJson(text)).toBe(text);
});

function showDiff(recorded: unknown, current: unknown): readonly string[] {
  const toSide = (value: unknown) => ({ name: "generate", input: JSON.stringify(value) });
  return diffStop({ recorded: toSide(recorded), current: toSide(current) }, diffArrays)
    .filter(({ kind }) => kind !== "same")
    .map(({ kind, field, parts }) => {
      const texts = parts.map(({ text, isChanged }) => (isChanged ? `<${text}>` : text));
      return `${kind} ${field}: ${texts.join("")}`;
    });
}

it("marks the changed words of a prompt, far from its beginning", () => {
  const write = (limit: number) => ({ system: `Hello.\n${"word ".repeat(900)}"at most" ${limit}` });
  const [removed, added] = showDiff(write(200), write(80));
  expect(removed).toMatch(/^removed system: ….{60}<200>$/);
  expect(added).toMatch(/^added system: ….*"at most" <80>$/);
});

it("shows only the new item of a list, and tells a number from a string", () => {
  expect(showDiff({ to: ["b", "c"] }, { to: ["a", "b", "c"] })).toEqual(["added to[0]: a"]);
  expect(showDiff({ n: 7 }, { n: "7" })).toEqual(["removed n: 7", 'added n: <">7<">']);
});

it("finds a difference between any two inputs that differ", () => {
  const input = fc.dictionary(fc.constantFrom("a", "b"), fc.oneof(fc.string(), fc.integer()));
  fc.assert(
    fc.property(input, input, (a, b) => {
      expect(showDiff(a, b).length === 0).toBe(JSON.stringify(a) === JSON.stringify(b));
    }),
  );
});

it("splits the question of a stop, and that of an approval", () => {
  const stop = 'No fit. Nothing is undone. "retry" replays. "redo" goes on.\n\nNow: pay {}';
  expect(describeStopQuestion(stop)).toEqual({
    reason: "No fit.",
    advice: ["Nothing is undone.", '"retry" replays.', '"redo" goes on.'],
  });
  const question = 'May the tool "pay" be called with {"euros":4}?\n\nIt has run before.';
  expect(splitQuestion({ name: "ask", question })).toEqual({
    title: "May the tool “pay” be called?",
    input: '{"euros":4}',
    warning: "It has run before.",
  });
});

it.each([
  [3 * 86_400 - 2, "in 3 d"],
  [2.5 * 86_400, "in 2 d 12 h"],
  [86_400 - 2, "in 1 d"],
  [3_600 - 2, "in 1 h"],
  [5_400, "in 1 h 30 min"],
  [1_198, "in 20 min"],
  [45, "in 45 s"],
  [-1, "now"],
])("a deadline in %d seconds reads %s", (seconds, words) => {
  expect(dueWords(new Date(seconds * 1_000).toISOString(), 0)).toBe(words);
});
