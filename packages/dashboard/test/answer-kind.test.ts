/** Tests that a question's buttons or field follow from the answers that it allows. */
import { expect, it } from "vitest";
import { answerKind } from "../page/answer-kind.ts";

const question = "Refund it?";
const names = (asked: Parameters<typeof answerKind>[0]): unknown => {
  const kind = answerKind(asked);
  return kind.kind === "buttons" ? kind.choices.map(({ name, value }) => [name, value]) : kind.kind;
};

it("a question with choices, a boolean or an enum is shown with buttons", () => {
  expect(names({ question, choices: ["Refund", "Refuse"] })).toEqual([
    ["Refund", "Refund"],
    ["Refuse", "Refuse"],
  ]);
  expect(names({ question, schema: { type: "boolean" } })).toEqual([
    ["Yes", true],
    ["No", false],
  ]);
  expect(names({ question, schema: { enum: ["north", 7] } })).toEqual([
    ["north", "north"],
    ["7", 7],
  ]);
});

it("any other question is shown with a field, and an uncertain call asks for its outcome", () => {
  expect([
    names({ question }),
    names({ question, schema: { type: "integer" } }),
    names({ question, schema: true }),
    names({}),
  ]).toEqual(["text", "number", "text", "doubt"]);
});
