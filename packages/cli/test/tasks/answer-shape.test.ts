import { expect, it } from "vitest";
import { z } from "zod";
import { answerShape } from "../../src/tasks/answer-shape.ts";

it.each([
  [
    z.object({ guests: z.number(), outside: z.boolean().optional() }),
    '{"guests": number, "outside"?: boolean}',
  ],
  [z.array(z.enum(["red", "blue"])), '["red"|"blue", …]'],
  [z.union([z.number(), z.null()]), "number|null"],
  [z.boolean(), "boolean"],
  [z.string(), undefined],
  [z.any(), undefined],
])("%#: a schema is shown as what a person types", (schema, shape) => {
  expect(answerShape(z.toJSONSchema(schema) as never)).toBe(shape);
});

it("a schema that is not one has no shape", () => {
  for (const wrong of [undefined, null, true, [], "object", { type: 1 }])
    expect(answerShape(wrong)).toBeUndefined();
});
