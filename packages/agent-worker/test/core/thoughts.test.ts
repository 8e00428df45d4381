/** Thoughts in a model's text, removed while it arrives in pieces of any size. */
import { expect, test } from "vitest";
import { ThoughtFilter, withoutThoughts } from "../../src/core/index.ts";

/** What is passed on if the text arrives in three pieces, for all places of the two cuts. */
function passedOn(text: string, isJson = false): ReadonlySet<string> {
  const all = new Set<string>();
  for (let first = 0; first <= text.length; first++) {
    for (let second = first; second <= text.length; second++) {
      const filter = new ThoughtFilter(isJson);
      const pieces = [text.slice(0, first), text.slice(first, second), text.slice(second)];
      all.add(pieces.map((piece) => filter.pass(piece)).join("") + filter.end());
    }
  }
  return all;
}

test.each([
  ["<think>Is it 5?</think>\n\nIt is 5.", "It is 5."],
  ["\n<thinking>\nIs it <5?\n</thinking> It is 5.", "It is 5."],
  ["<thought>Is it 5?</thought>It is 5.", "It is 5."],
  ["[THINK]Is it 5?[/THINK]It is 5.", "It is 5."],
  ["<thin ice>", "<thin ice>"],
  ["  Plain text.", "  Plain text."],
  ["<think>It never ends", ""],
  ["The end is `</think>` in code.", "The end is `</think>` in code."],
])("%j is the answer %j, whole and in pieces", (text, answer) => {
  expect(withoutThoughts(text)).toBe(answer);
  expect([...passedOn(text)]).toEqual([answer]);
});

test.each([
  ['Is it {5}?</think>\n{"a":5}', '{"a":5}'],
  ["I can't help.", "I can't help."],
])(
  "%j has the JSON answer %j in pieces, also without a beginning of the thoughts",
  (text, answer) => {
    expect([...passedOn(text, true)]).toEqual([answer]);
  },
);
