/**
 * `turn.generate` with tools, approvals, questions and typed answers. Uses the test kit, which runs
 * each step a second time from its records.
 */
import { tool } from "ai";
import { describe, expect, test } from "vitest";
import { z } from "zod";
import {
  defineAgent,
  defineTeam,
  type GenerateOptions,
  type StepAgentOptions,
  type TeamDefinition,
  type Turn,
} from "../../src/index.ts";
import type { ModelRequest } from "../../src/model.ts";
import { runStep, type StepGiven, type StepRun } from "../../src/testing.ts";

type Options = Parameters<Turn["generate"]>[0];

const teamOf = (step: StepAgentOptions["step"]): TeamDefinition =>
  defineTeam({
    name: "t",
    agents: [
      defineAgent({ name: "a", prompt: { template: "{{input:text:required}}", version: 1 }, step }),
    ],
  });
const run = (ask: (turn: Turn) => Options, given: Partial<StepGiven>): Promise<StepRun> =>
  runStep(
    teamOf(async (turn) => turn.finish({ output: await turn.generate(ask(turn)) })),
    "a",
    { input: "hello", ...given },
  );
const outputOf = ({ output, error }: StepRun): { readonly [name: string]: unknown } => {
  expect(error).toBeUndefined();
  return JSON.parse(output) as { readonly [name: string]: unknown };
};

/** A model that makes one tool call, then returns the result that it was shown. */
const callsOnce =
  (name: string, input: object) =>
  ({ rounds = [] }: ModelRequest) =>
    rounds.length === 0
      ? { calls: [{ id: "1", name, input: input as never }] }
      : JSON.stringify(rounds[0]?.results[0]);

describe("a tool of turn.generate", () => {
  const page = z.object({ page: z.number() });
  const missing = (): never => {
    throw new Error("404: no such page");
  };

  test("returns its error to the model and to the step when it throws", async () => {
    const step = await run(() => ({ tools: { read: { inputSchema: page, execute: missing } } }), {
      model: callsOnce("read", { page: 1 }),
    });
    expect(outputOf(step)).toMatchObject({
      text: '{"error":"404: no such page"}',
      toolCalls: [{ name: "read", input: { page: 1 }, error: "404: no such page" }],
    });
  });

  test("fails the step when it throws and onError is fail", async () => {
    const read = { inputSchema: page, execute: missing, onError: "fail" } as const;
    const { error } = await run(() => ({ tools: { read } }), {
      model: callsOnce("read", { page: 1 }),
    });
    expect(error).toMatchObject({ message: "404: no such page", terminal: false });
  });

  test("fails the step if it uses the turn incorrectly", async () => {
    const given = { model: callsOnce("read", { page: 1 }) };
    const { error } = await run(
      (turn) => ({
        tools: { read: { inputSchema: page, execute: () => turn.effect("x", 1, () => 1) } },
      }),
      given,
    );
    expect(error).toMatchObject({
      code: "TRIAD_STEP_INVALID",
      message: expect.stringContaining("inside another effect"),
    });
  });

  test("can call effects and ask questions itself if its effect option is false", async () => {
    const called: string[] = [];
    const execute = (turn: Turn) => async (): Promise<string> => {
      if ((await turn.ask("Pay?")) !== true) return "declined";
      return turn.effect("pay", 100, (key) => {
        called.push(key);
        return "paid";
      });
    };
    const ask = (turn: Turn): Options => ({
      tools: { pay: { inputSchema: page, execute: execute(turn), effect: false } },
    });
    expect(
      outputOf(await run(ask, { model: callsOnce("pay", { page: 1 }), answers: [true] }))["text"],
    ).toBe('"paid"');
    expect(called.length).toBe(1);
  });

  test("has long results shortened for the model, but kept in full for the step", async () => {
    const seen: number[][] = [];
    const model = ({ rounds = [] }: ModelRequest) => {
      seen.push(rounds.map(({ results }) => String(results[0]).length));
      return rounds.length < 3
        ? { calls: [{ id: "1", name: "read", input: { page: rounds.length } }] }
        : String(rounds[2]?.results[0]).slice(-99);
    };
    const read = { inputSchema: page, execute: () => "word ".repeat(100_000) };
    const step = outputOf(await run(() => ({ tools: { read }, promptTokens: 4_000 }), { model }));
    expect(step["text"]).toMatch(
      /goes on for \d+ more characters, which are not shown. Ask for a smaller part of it.]$/,
    );
    expect((step["toolCalls"] as { result: string }[]).map(({ result }) => result.length)).toEqual([
      500_000, 500_000, 500_000,
    ]);
    for (const lengths of seen)
      expect(lengths.reduce((sum, length) => sum + length, 0)).toBeLessThan(4_000 * 6);
  });
});

describe("a tool call that needs approval", () => {
  const paid: number[] = [];
  const pay = tool({
    description: "pays",
    inputSchema: z.object({ amount: z.number() }),
    needsApproval: ({ amount }) => amount > 100,
    execute: ({ amount }) => {
      paid.push(amount);
      return `paid ${amount}`;
    },
  });
  const ask = (): Options => ({ tools: { pay } });

  test.each([
    ["waits for the approval", [], "waiting", []],
    ["is executed after the approval", ["yes"], '"paid 650"', [650]],
    [
      "is not executed after a refusal, which the model sees",
      ["no"],
      '{"error":"a person did not allow this call of \\"pay\\""}',
      [],
    ],
  ])("%s", async (_what, answers, expected, calls) => {
    paid.length = 0;
    const step = await run(ask, { model: callsOnce("pay", { amount: 650 }), answers });
    expect(step.outcome === "waiting" ? "waiting" : outputOf(step)["text"]).toBe(expected);
    if (step.outcome === "waiting")
      expect(step.question).toBe('May the tool "pay" be called with {"amount":650}?');
    expect(paid).toEqual(calls);
  });

  test("is executed immediately if the tool's rule needs no approval for this input", async () => {
    expect(outputOf(await run(ask, { model: callsOnce("pay", { amount: 5 }) }))["text"]).toBe(
      '"paid 5"',
    );
  });

  test("can ask the question itself, and has the same key before and after the answer", async () => {
    const keys: string[] = [];
    const execute =
      (turn: Turn) =>
      async (_input: unknown, { key }: { readonly key: string }) => {
        keys.push(key);
        return (await turn.ask("Pay 100?", { choices: ["yes", "no"] })) === "yes"
          ? "paid"
          : "not allowed";
      };
    const asks = (turn: Turn): Options => ({
      tools: { pay: { inputSchema: z.object({}), execute: execute(turn) } },
    });
    expect(await run(asks, { model: callsOnce("pay", {}) })).toMatchObject({
      outcome: "waiting",
      question: "Pay 100?",
    });
    keys.length = 0;
    expect(
      outputOf(await run(asks, { model: callsOnce("pay", {}), answers: ["yes"] }))["text"],
    ).toBe('"paid"');
    expect([keys.length, new Set(keys).size]).toEqual([2, 1]);
  });
});

describe("the rounds of turn.generate", () => {
  test("end with a request without tools, and the result says that the rounds are used up", async () => {
    const read = { inputSchema: z.object({}), execute: () => "a page" };
    const model = ({ toolsOver, rounds = [] }: ModelRequest) =>
      toolsOver === true
        ? `read ${rounds.length}`
        : { calls: [{ id: "1", name: "read", input: { n: rounds.length } }] };
    const step = outputOf(await run(() => ({ tools: { read }, roundsMax: 3 }), { model }));
    expect([step["text"], step["roundsSpent"]]).toEqual(["read 2", true]);
  });

  test("end with the last text if the model still calls tools", async () => {
    const read = { inputSchema: z.object({}), execute: () => "a page" };
    const model = ({ rounds = [] }: ModelRequest) => ({
      text: rounds.length === 1 ? "I have read one page." : "",
      calls: [{ id: "1", name: "read", input: { n: rounds.length } }],
    });
    const step = outputOf(await run(() => ({ tools: { read }, roundsMax: 4 }), { model }));
    expect([step["text"], step["roundsSpent"]]).toEqual(["I have read one page.", true]);
  });
});

describe("an answer of turn.generate", () => {
  const trip = z.object({ city: z.string(), nights: z.number().int() });

  test("with a schema is typed, and is requested again if it does not fit", async () => {
    const team = teamOf(async (turn) => {
      const { output } = await turn.generate({ schema: trip });
      return turn.finish({ output: `${output.city.toUpperCase()} ${output.nights + 1}` });
    });
    const answers = ["Here it is:", '{"city":"Bath"}', '```json\n{"city":"Bath","nights":2}\n```'];
    const step = await runStep(team, "a", { input: "a trip", model: answers });
    expect(step.output).toBe("BATH 3");
    expect(step.modelRequests[0]?.system).toContain('"nights"');
    expect(step.modelRequests[2]?.rounds?.map(({ reply }) => reply)).toEqual([
      expect.stringContaining("it is not JSON"),
      expect.stringContaining("nights: "),
    ]);
  });

  test.each([
    'Here it is:\n```json\n{"city":"Bath","nights":2}\n```\nAnything else?',
    '<think>A trip {of two}.</think>\n{"city":"Bath","nights":2}',
    'Sure! {"city":"Bath","nights":2}',
  ])("with a schema is found between other text: %j", async (answer) => {
    const team = teamOf(async (turn) =>
      turn.finish({ output: (await turn.generate({ schema: trip })).output.city }),
    );
    expect((await runStep(team, "a", { input: "a trip", model: [answer] })).output).toBe("Bath");
  });

  test("that never fits the schema fails the attempt with the reason", async () => {
    const { error } = await run(() => ({ schema: trip }), { model: () => '{"city":7}' });
    expect(error).toMatchObject({
      code: "TRIAD_MODEL_FAILED",
      message: expect.stringContaining("does not fit the schema: city: "),
    });
  });

  test.each([
    [{ text: "" }, /the answer is empty$/, false],
    [{ text: "", cutShort: "filter" as const }, /the model's provider withheld it/, true],
    [
      { text: "", tokensOut: 50, cutShort: "length" as const },
      /reached `outputTokensMax` of 50 after 50 tokens, before it wrote any text; raise `outputTokensMax`/,
      true,
    ],
  ])("without text fails the attempt: %j", async (answer, message, terminal) => {
    const { error } = await run(() => ({ outputTokensMax: 50 }), { model: () => answer });
    expect(error).toMatchObject({
      code: "TRIAD_MODEL_FAILED",
      message: expect.stringMatching(message),
      terminal,
    });
  });

  test.each([
    [{ text: '{"city":', cutShort: "filter" as const }, '{"city":'],
    [{ text: "I can't help with that.", cutShort: "filter" as const }, "I can't help with that."],
  ])(
    "with a schema that was withheld or refused is not asked for again: %j",
    async (answer, said) => {
      let calls = 0;
      const model = (): typeof answer => {
        calls++;
        return answer;
      };
      const { error } = await run(() => ({ schema: trip }), { model });
      expect(error).toMatchObject({
        message: expect.stringMatching(/withheld it \(content filter\)\. It says: /),
        terminal: true,
      });
      expect([calls, error?.message.endsWith(said)]).toEqual([1, true]);
    },
  );

  test.each([
    "<think>Is it 5?</think>\n\nIt is 5.",
    "Is it 5?\n</think>\n\nIt is 5.",
    "<thinking>\nIs it 5?</thinking>It is 5.",
  ])("does not contain the model's thoughts: %j", async (text) => {
    for (const stream of [false, true])
      expect(outputOf(await run(() => ({ stream }), { model: [text] }))["text"]).toBe("It is 5.");
  });

  test("costs less for tokens that the provider read from its cache", async () => {
    const price = { inputUsdPerMillion: 3, outputUsdPerMillion: 15 };
    const costOf = async (more: object, tokensIn = 100_000): Promise<number> => {
      const step = async (turn: Turn) => turn.finish({ output: (await turn.generate()).text });
      const agent = defineAgent({
        name: "a",
        prompt: { template: "{{input:text}}" },
        price: { ...price, ...more },
        step,
      });
      const model = () => ({
        text: "read",
        tokensIn,
        tokensOut: 0,
        tokensInCached: 90_000,
        tokensInCacheWrite: 10_000,
      });
      return (
        await runStep(defineTeam({ name: "t", agents: [agent] }), "a", { input: "read", model })
      ).usage.costUsd;
    };
    expect(await costOf({})).toBeCloseTo(0.3);
    expect(
      await costOf({ cachedInputUsdPerMillion: 0.3, cacheWriteUsdPerMillion: 3.75 }),
    ).toBeCloseTo(0.027 + 0.0375);
    expect(
      await costOf({ cachedInputUsdPerMillion: 0.3, cacheWriteUsdPerMillion: 3.75 }, 10),
    ).toBeCloseTo(0.027 + 0.0375);
  });

  test("can be requested with pictures as bytes, and with URL objects", async () => {
    const bytes = new Uint8Array([137, 80, 78, 71]);
    const link = new URL("https://example.org/a.png");
    const content = [
      { type: "text", text: "What is this?" },
      ...[bytes, Buffer.from(bytes), bytes.buffer, link].map((image) => ({
        type: "image" as const,
        image,
      })),
      { type: "file", mediaType: "image/png", data: { type: "url", url: link } },
    ] as const;
    const step = await run(() => ({ messages: [{ role: "user", content: [...content] }] }), {
      model: ["a dog"],
    });
    expect(outputOf(step)["text"]).toBe("a dog");
    const [message] = (step.modelRequests[0]?.messages ?? []) as readonly {
      readonly content: readonly { image?: unknown; data?: unknown }[];
    }[];
    expect(message?.content.slice(1).map(({ image, data }) => image ?? data)).toEqual([
      "iVBORw==",
      "iVBORw==",
      "iVBORw==",
      link.href,
      link.href,
    ]);
  });

  test("can't be requested with a tool call that has no result, because providers refuse it", async () => {
    const call = { type: "tool-call", toolCallId: "c1", toolName: "pay", input: {} } as const;
    const result = {
      type: "tool-result",
      toolCallId: "c2",
      toolName: "pay",
      output: { type: "text", value: "paid" },
    } as const;
    const refused = async (...messages: NonNullable<GenerateOptions["messages"]>) =>
      (await run(() => ({ messages }), { model: ["hi"] })).error?.message;
    expect(
      await refused({ role: "assistant", content: [call] }, { role: "user", content: "And?" }),
    ).toMatch(/the call "c1" .* has no result/);
    expect(await refused({ role: "tool", content: [result] })).toMatch(
      /the result "c2" .* belongs to no call/,
    );
  });

  test("can be requested with a list of messages", async () => {
    const messages = [
      { role: "user", content: "My name is Ada." },
      { role: "assistant", content: "Hello Ada." },
      { role: "user", content: "Who am I?" },
    ] as const;
    const step = await run(() => ({ messages }), {
      model: ({ messages: told, prompt }) => JSON.stringify([told?.length, prompt]),
    });
    expect(outputOf(step)["text"]).toBe('[3,"Who am I?"]');
  });
});

test.each([
  [{ maxOutputTokens: 5 }, "no option `maxOutputTokens`; use `outputTokensMax`"],
  [{ topK: 5 }, "no option `topK`; for all options of the AI SDK, use `turn.model`"],
  [{ prompt: "a", messages: [] }, "`prompt` or `messages`, not both"],
  [
    { tools: { find: { inputSchema: { order: z.number() }, execute: (): number => 1 } } },
    'the tool "find" is not a schema',
  ],
  [
    { tools: { pay: { inputSchema: z.object({}), execute: (): number => 1, needApproval: true } } },
    "did you mean `needsApproval`?",
  ],
  [
    { tools: { pay: { parameters: z.object({}), execute: (): number => 1 } } },
    "did you mean `inputSchema`?",
  ],
  [{ promt: "a" }, "no option `promt`; did you mean `prompt`?"],
  [{ schema: {} }, "`schema` must be a zod schema"],
  [{ tools: { search: { inputSchema: z.object({}) } } }, 'the tool "search" has no `execute`'],
  [
    { tools: { search: { inputSchema: z.object({}), execute: () => 1, onInputStart: () => 1 } } },
    "`onInputStart`, which is not supported",
  ],
])("turn.generate refuses unsupported options: %o", async (options, message) => {
  const { error } = await run(() => options as Options, { model: ["hi"] });
  expect(error).toMatchObject({
    code: "TRIAD_STEP_INVALID",
    terminal: true,
    message: expect.stringContaining(message),
  });
});
