/** Answers to a schema whose choices have titles, as the forms of MCP servers do. */
import { expect, test } from "vitest";
import { parseChatText } from "../src/leader/questions/answer-check.ts";

const TITLED = {
  oneOf: [
    { const: "r", title: "Red" },
    { const: "g", title: "Green" },
  ],
};
const NAMED = { enum: ["r", "g"], enumNames: ["Red", "Green"] };

function answerField(field: object, text: string): string {
  const schema = JSON.stringify({ anyOf: [{ type: "object" }, field] });
  return parseChatText({ question: "Colour?", answer: { schema } }, text);
}

test.each([TITLED, NAMED])("a title stands for its choice in %j", (field) => {
  for (const text of ["Green", " green", "g"]) expect(answerField(field, text)).toBe('"g"');
});

test("the error for another answer names the choices", () => {
  expect(() => answerField(TITLED, "Blue")).toThrow('it must be "r" (Red) or "g" (Green)');
});
