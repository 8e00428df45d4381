/** The compiler checks these. `scripts/test existing-app` has declared facts, and another `ai`. */
import { type InferUITool, tool } from "ai";
import { expectTypeOf, it } from "vitest";
import { z } from "zod";
import { type AnyTool, defineAgent, defineTool, type InferAgentUITools } from "../../src/index.ts";

const inputSchema = z.object({ order: z.number() });
type Typed<Output> = { input: { order: number }; output: Output };

const refund = defineTool({
  description: "Pays.",
  inputSchema,
  execute: async (_input, { key }) => ({ key }),
});
const find = tool({ inputSchema, execute: ({ order }) => [order] });
const pickDay = tool({ inputSchema, outputSchema: z.string() });
const clerk = defineAgent({
  name: "clerk",
  tools: { refund, find },
  toolApproval: { refund: ({ order }) => (order > 1 ? "denied" : undefined) },
});
const planner = defineAgent({ name: "planner", tools: (_turn) => ({ pickDay }) });

it("keeps the types of tools up to the page", () => {
  type Tools = InferAgentUITools<typeof clerk | typeof planner>;
  expectTypeOf<InferUITool<typeof refund>>().toEqualTypeOf<Typed<{ key: string }>>();
  expectTypeOf<Tools["refund"]>().toEqualTypeOf<Typed<{ key: string }>>();
  expectTypeOf<Tools["find"]>().toEqualTypeOf<Typed<number[]>>();
  expectTypeOf<Tools["pickDay"]>().toEqualTypeOf<Typed<string>>();
  // @ts-expect-error: there is no such tool
  defineAgent({ name: "wrong", tools: { refund }, toolApproval: { refnud: "denied" } });
});

it("lets different tools and agents share a variable, as they did without these types", () => {
  const other = defineTool({
    description: "Counts.",
    inputSchema: z.object({ word: z.string() }),
    execute: () => 1,
  });
  other satisfies typeof refund;
  other as AnyTool satisfies typeof refund;
  expectTypeOf(planner).toExtend<typeof clerk>();
});
