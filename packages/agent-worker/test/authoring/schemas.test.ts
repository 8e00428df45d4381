/** Schemas of other versions of Zod than Triad's own, and the warnings about schemas. */
import { describe, expect, test } from "vitest";
import { z } from "zod";
import { z as z3 } from "zod/v3";
import { z as z41 } from "zod-4.1";
import { z as z42 } from "zod-4.2";
import { stringifySchema } from "../../src/authoring/answer-schema.ts";
import { describeInputSchema } from "../../src/authoring/input/input-schema.ts";
import { listSchemaWarnings } from "../../src/authoring/schemas/schema-warnings.ts";
import { teamWarnings } from "../../src/authoring/team-warnings.ts";
import type { AnswerSchema } from "../../src/authoring/turn.ts";
import { defineTeam, defineTool, type Turn } from "../../src/index.ts";
import { describeRequest } from "../../src/loop/subagent-request.ts";
import { StepStarts } from "../support/step-starts.ts";

const described = { type: "number", description: "In cents" };

test.each([
  ["4.1", z41.object({ amount: z41.number().describe("In cents") })],
  ["4.2", z42.object({ amount: z42.number().describe("In cents") })],
])("a schema of Zod %s keeps its descriptions", (_version, schema) => {
  expect(JSON.parse(stringifySchema(schema) ?? "").properties.amount).toEqual(described);
});

test("a model gets the fields of a subagent's input of Zod 3", () => {
  const { schema } = describeRequest(z3.object({ amount: z3.number().describe("In cents") }));
  const { input } = JSON.parse(stringifySchema(schema) ?? "").properties;
  expect(input.properties.amount).toEqual(described);
});

// Release 1.0.0 saw a schema of Zod 4.1 as if it had no metadata.
describe("metadata that release 1.0.0 did not see", () => {
  const plain = z41.object({ amount: z41.number() });
  const withMetadata = z41.object({
    amount: z41.number().meta({ id: "Cents", description: "In cents" }),
  });

  test("does not change the digest of a typed input", () => {
    expect(describeInputSchema(withMetadata).digest).toBe(describeInputSchema(plain).digest);
  });

  test("reaches the model, but a waiting step keeps its recorded answer", async () => {
    const createStep = (schema: typeof plain) => async (turn: Turn) => {
      const { output } = await turn.generate({ prompt: "How much?", schema });
      await turn.effect("pay", output, () => null);
      await turn.ask("Go on?");
      await turn.generate({ prompt: "And the tip?", schema });
      return turn.finish({ output: "Paid." });
    };
    const starts = new StepStarts(createStep(plain));
    starts.answer = () => JSON.stringify({ amount: starts.requests.length });
    await starts.start();
    starts.journal.resolve({ value: '"yes"' });
    starts.step = createStep(withMetadata);
    expect(await starts.start()).toMatchObject({ output: "Paid." });
    expect(starts.requests.map(({ system }) => system?.includes("In cents"))).toEqual([
      false,
      true,
    ]);
  });
});

describe("the warnings about schemas", () => {
  const warn = (output: AnswerSchema<unknown>): string =>
    listSchemaWarnings({ name: "a", output }).join();
  const Tree: z.ZodType = z.object({ name: z.string(), children: z.lazy(() => z.array(Tree)) });

  test.each([
    [z.object({ at: z.date().optional() }), '"at" is `z.date()`'],
    [
      z41.object({ rows: z41.array(z41.object({ id: z41.bigint() })) }),
      '"rows.*.id" is `z.bigint()`',
    ],
    [z3.object({ at: z3.date().nullable().refine(Boolean) }), '"at" is `z.date()`'],
    [z.object({ tags: z.union([z.set(z.string()), z.null()]) }), '"tags" is `z.set()`'],
    [z.instanceof(URL), "the value itself is `z.instanceof()`"],
  ])("name a field that no JSON can satisfy: %#", (schema, field) => {
    expect(warn(schema)).toContain(field);
  });

  test.each([
    z.object({ at: z.coerce.date(), id: z.coerce.bigint() }),
    z.object({
      at: z.iso
        .datetime()
        .transform((text) => new Date(text))
        .pipe(z.date()),
    }),
    z.object({ at: z.preprocess((text) => new Date(String(text)), z.date()) }),
    z3.object({ at: z3.preprocess((text) => new Date(String(text)), z3.date()) }),
    z.object({ at: z.union([z.date(), z.string()]) }),
    Tree,
  ])("accept a schema that JSON can satisfy: %#", (schema) => {
    expect(warn(schema)).toBe("");
  });

  test("name the tool whose schema has no JSON Schema", () => {
    const inputSchema = {
      "~standard": { version: 1, vendor: "valibot", validate: (value: unknown) => ({ value }) },
    } as const;
    const pay = defineTool({ description: "Pays.", inputSchema, execute: () => "Paid." });
    const agents = [{ name: "desk", instructions: "Pay.", model: "openai:any", tools: { pay } }];
    expect(teamWarnings(defineTeam({ name: "shop", agents }))).toEqual([
      expect.stringContaining('the tool "pay" of agent "desk" has no JSON Schema'),
    ]);
  });
});
