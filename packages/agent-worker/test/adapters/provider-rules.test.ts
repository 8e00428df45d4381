/** Steps against a server that refuses what OpenAI refuses. It is simulated on loopback. */
import { type ModelQuestion, type ModelReply, ModelServer } from "@triad/testkit";
import { asSchema, generateText, isStepCount, Output, tool, zodSchema } from "ai";
import { afterAll, beforeAll, beforeEach, describe, expect, test, vi } from "vitest";
import { z } from "zod";
import { createModel } from "../../src/adapters/models/create-model.ts";
import { defineAgent, defineTeam, type StepAgentOptions } from "../../src/index.ts";
import { runStep, type StepGiven, type StepRun } from "../../src/testing.ts";

let server: ModelServer;
let reply: (asked: ModelQuestion) => ModelReply;

beforeAll(async () => {
  server = await ModelServer.start((asked) => reply(asked));
  vi.stubEnv("OPENAI_BASE_URL", server.url);
});
beforeEach(() => void server.requests.splice(0));
afterAll(async () => {
  vi.unstubAllEnvs();
  await server[Symbol.asyncDispose]();
});

/** Runs a step with a real endpoint behind `openai:`. */
async function run(
  step: StepAgentOptions["step"],
  given: Partial<StepGiven> = {},
): Promise<StepRun> {
  const { sdk } = await createModel("openai:gpt-5", {
    teamUrl: import.meta.url,
    env: { OPENAI_API_KEY: "k" },
  });
  if (sdk === undefined) throw new Error("the model has no SDK object");
  const agent = defineAgent({
    name: "a",
    model: sdk,
    prompt: { template: "{{input:text:required}}" },
    step,
  });
  return runStep(defineTeam({ name: "t", agents: [agent] }), "a", {
    input: "order 7?",
    ...given,
  });
}

const refund = z.object({ kind: z.literal("refund"), amount: z.number() });
const other = z.object({ kind: z.literal("other"), text: z.string() });

describe("a schema works with openai: models", () => {
  test.each([
    ["of required fields", z.object({ order: z.string().nullable() }), { order: null }, true],
    ["with an optional field", z.object({ order: z.string().optional() }), {}, false],
    ["with a default", z.object({ urgent: z.boolean().default(false) }), {}, false],
    ["with a date", z.object({ at: z.coerce.date() }), { at: "2030-01-31T00:00:00Z" }, true],
    ["with a link", z.object({ link: z.url() }), { link: "https://example.org/" }, false],
    ["with free names", z.record(z.string(), z.number()), { a: 1 }, false],
    ["of a list", z.array(z.string()), ["refund"], true],
    ["of one of several words", z.enum(["refund", "order"]), "refund", true],
    [
      "of a union",
      z.discriminatedUnion("kind", [refund, other]),
      { kind: "refund", amount: 5 },
      false,
    ],
  ])("%s", async (_what, schema, answer, strict) => {
    const isObject = typeof answer === "object" && !Array.isArray(answer);
    for (const text of [answer, ...(isObject ? [] : [{ answer }])]) {
      reply = () => ({ text: JSON.stringify(text) });
      const step: StepAgentOptions["step"] = async (turn) =>
        turn.finish({ output: JSON.stringify((await turn.generate({ schema })).output) });
      const { error, output } = await run(step);
      expect([error, output]).toEqual([undefined, JSON.stringify(schema.parse(answer))]);
    }
    expect(server.requests[0]).toMatchObject({ text: { format: { type: "json_schema", strict } } });
  });

  test("and an answer that does not fit is asked for again", async () => {
    reply = () => ({ text: server.requests.length === 1 ? "It is a refund." : '{"order":"7"}' });
    const schema = z.object({ order: z.string() });
    expect(
      (await run(async (turn) => turn.finish({ output: (await turn.generate({ schema })).output })))
        .output,
    ).toBe('{"order":"7"}');
  });
});

test("a tool can take one of several objects", async () => {
  const isAnswered = ({ input = [] }: ModelQuestion): boolean =>
    input.some(({ type }) => type === "function_call_output");
  reply = (asked) =>
    isAnswered(asked)
      ? { text: "Done." }
      : { calls: [{ name: "note", input: { kind: "refund", amount: 5 } }] };
  const note = {
    inputSchema: z.discriminatedUnion("kind", [refund, other]),
    execute: (said: object) => Object.keys(said).length,
  };
  const { error, output } = await run(async (turn) =>
    turn.finish({ output: (await turn.generate({ tools: { note } })).toolCalls }),
  );
  expect([error, JSON.parse(output)]).toEqual([
    undefined,
    [{ name: "note", input: { kind: "refund", amount: 5 }, result: 2 }],
  ]);
  const { tools = [] } = server.requests[0] as { readonly tools?: readonly unknown[] };
  expect(tools[0]).toMatchObject({
    parameters: {
      type: "object",
      required: ["kind"],
      properties: { amount: { type: "number" }, text: { type: "string" } },
    },
  });
});

test("a tool takes a date as text, and the rest of its schema is described as the AI SDK does it", async () => {
  const input = { stay: { from: "2031-05-04T00:00:00Z" } };
  reply = () =>
    server.requests.length > 1 ? { text: "Done." } : { calls: [{ name: "reserve", input }] };
  const inputSchema = z.object({ stay: z.object({ from: z.coerce.date() }) });
  const reserve = {
    inputSchema,
    execute: ({ stay }: z.infer<typeof inputSchema>) => stay.from.getUTCFullYear(),
  };
  const plain = {
    inputSchema: z.object({ refund, pair: z.tuple([z.string(), z.number()]).optional() }),
    execute: () => 0,
  };
  const { error, output } = await run(async (turn) =>
    turn.finish({ output: (await turn.generate({ tools: { reserve, plain } })).toolCalls }),
  );
  expect([error, JSON.parse(output)]).toMatchObject([undefined, [{ result: 2031 }]]);
  const { tools = [] } = server.requests[0] as { readonly tools?: readonly unknown[] };
  expect(tools[0]).toHaveProperty("parameters.properties.stay.properties.from", {
    type: "string",
    format: "date-time",
  });
  expect(tools[1]).toHaveProperty("parameters", await asSchema(plain.inputSchema).jsonSchema);
});

test("a schema that can't be described fails with the name of its tool", async () => {
  const reserve = { inputSchema: zodSchema(z.object({ from: z.date() })), execute: () => 0 };
  const { error } = await run(async (turn) =>
    turn.finish({ output: (await turn.generate({ tools: { reserve } })).text }),
  );
  expect(error).toMatchObject({
    code: "TRIAD_STEP_INVALID",
    message: expect.stringContaining('the tool "reserve"'),
  });
});

test("the AI SDK's own functions work with the same schemas, and without stored answers", async () => {
  const schema = z.object({ order: z.number(), note: z.string().optional() });
  reply = ({ input = [] }) =>
    input.some(({ type }) => type === "function_call_output")
      ? { text: '{"order":7}' }
      : { calls: [{ name: "lookUp", input: { order: 7 } }] };
  const lookUp = tool({ inputSchema: schema, execute: () => "sent" });
  const { error, output } = await run(async (turn) => {
    const answer = await generateText({
      model: turn.model(),
      prompt: "order 7?",
      tools: turn.tools({ lookUp }),
      output: Output.object({ schema }),
      stopWhen: isStepCount(3),
    });
    return turn.finish({ output: answer.output });
  });
  expect([error, output, server.requests.length]).toEqual([undefined, '{"order":7}', 2]);
});

test("an openai: model gets its own thoughts back, although nothing is stored", async () => {
  reply = ({ input = [] }) =>
    input.some(({ type }) => type === "function_call_output")
      ? { text: "It was sent." }
      : { calls: [{ name: "lookUp", input: { order: 7 } }] };
  const lookUp = { inputSchema: z.object({ order: z.number() }), execute: () => "sent" };
  const { error, output } = await run(async (turn) =>
    turn.finish({ output: (await turn.generate({ tools: { lookUp } })).text }),
  );
  expect([error, output]).toEqual([undefined, "It was sent."]);
  expect(server.requests[1]?.input).toContainEqual(
    expect.objectContaining({ type: "reasoning", encrypted_content: "sealed" }),
  );
});
