/**
 * The same tools, hooks and schemas run in the bare AI SDK and in Triad, with a simulated model.
 */
import { generateText, isStepCount, Output, ToolLoopAgent, type ToolSet, tool } from "ai";
import { MockLanguageModelV4 } from "ai/test";
import { describe, expect, it, vi } from "vitest";
import { z } from "zod";
import { z as z3 } from "zod/v3";
import { teamWarnings } from "../../src/authoring/team-warnings.ts";
import { defineAgent, defineTeam, type LoopStep, type Turn } from "../../src/index.ts";
import { replayTask, testConversation } from "../../src/testing.ts";
import { EXACT, recorded } from "../support/replays.ts";

const prompt = "Go.";
const inputSchema = z.object({});

/** Calls these tools, round by round. Then it repeats their results. */
function simulate(...rounds: (readonly string[])[]): MockLanguageModelV4 {
  return new MockLanguageModelV4({
    async doGenerate(request) {
      const results = request.prompt.flatMap((message) =>
        message.role === "tool" ? [message.content] : [],
      );
      const calls = rounds[results.length]?.map((toolName) => ({
        type: "tool-call" as const,
        toolCallId: toolName,
        toolName,
        input: "{}",
      }));
      const text = JSON.stringify({
        results: results.flat().map((part) => "output" in part && part.output),
      });
      return {
        content: calls ?? [{ type: "text", text }],
        finishReason: { unified: calls ? "tool-calls" : "stop", raw: undefined },
        usage: {
          inputTokens: { total: 2, noCache: 2, cacheRead: 0, cacheWrite: 0 },
          outputTokens: { total: 1, text: 1, reasoning: 0 },
        },
        warnings: [],
      };
    },
  });
}

const createTeam = (model: MockLanguageModelV4, fields: object) =>
  defineTeam({
    name: "shop",
    model,
    agents: [
      defineAgent({ name: "clerk", instructions: "Help.", settings: { stream: false }, ...fields }),
    ],
  });

class Decimal {
  toFixed(): string {
    return "40.10";
  }
  toJSON(): string {
    return "40.1";
  }
}

const stopWhen = isStepCount(5);
const CALLERS = {
  "an agent": (tools: ToolSet) => ({ tools }),
  "turn.generate": (tools: ToolSet) => ({
    tools,
    step: async (turn: Turn) => turn.finish({ output: (await turn.generate()).text }),
  }),
  "turn.tools": (tools: ToolSet) => ({
    async step(turn: Turn) {
      const { text } = await generateText({
        model: turn.model(),
        tools: turn.tools(tools),
        prompt,
        stopWhen,
      });
      return turn.finish({ output: text });
    },
  }),
};

describe.each(Object.entries(CALLERS))("in %s", (_name, withTools) => {
  it("`execute` and `needsApproval` get the messages", async () => {
    const seen: unknown[] = [];
    const tools = {
      read: tool({ inputSchema, execute: () => ({ page: 1 }) }),
      mail: tool({
        inputSchema,
        needsApproval(_input, { messages }) {
          seen.push(messages);
          return false;
        },
        execute: (_input, { messages }) => seen.push(messages),
      }),
    };
    const model = simulate(["read"], ["mail"]);
    await generateText({ model, tools, prompt, stopWhen });
    const inSdk = seen.splice(0);
    await testConversation(createTeam(model, withTools(tools))).say(prompt);
    expect(inSdk).toHaveLength(2);
    expect(seen).toEqual(inSdk);
  });

  it("`toModelOutput` gets the live value once, also with an approval and a replay", async () => {
    let conversions = 0;
    const refund = tool({
      inputSchema,
      execute: () => ({ total: new Decimal() }),
      toModelOutput({ output }) {
        conversions++;
        return { type: "text", value: output.total.toFixed() };
      },
    });
    const mail = tool({ inputSchema, execute: () => ({ sent: true }) });
    const model = simulate(["refund", "mail"]);
    const { text } = await generateText({ model, tools: { refund, mail }, prompt, stopWhen });
    conversions = 0;
    const team = createTeam(model, withTools({ refund, mail: { ...mail, needsApproval: true } }));
    const chat = testConversation(team);
    await chat.say(prompt);
    expect((await chat.answer("yes")).output).toBe(text);
    expect(await replayTask(team, await recorded(chat))).toMatchObject(EXACT);
    expect(conversions).toBe(1);
  });
});

it("hooks get each tool's own result, the usage and the finish reason", async () => {
  const seen: unknown[] = [];
  const watch = ({ steps }: { readonly steps: readonly LoopStep[] }): undefined =>
    void seen.push(
      steps.map(({ toolResults, usage, finishReason }) => [
        toolResults[0]?.output,
        usage?.totalTokens,
        finishReason,
      ]),
    );
  const find = tool({
    inputSchema,
    execute: () => ({ id: 7 }),
    toModelOutput: () => ({ type: "text", value: "found" }),
  });
  const fields = {
    tools: { find, again: find },
    prepareStep: watch,
    stopWhen: (run: Parameters<typeof watch>[0]) => watch(run) ?? false,
  };
  const model = simulate(["find"], ["again"]);
  await generateText({ model, prompt, ...fields });
  const inSdk = seen.splice(0);
  await testConversation(createTeam(model, fields)).say(prompt);
  expect(seen).toEqual(inSdk);
});

it("a model learns that a tool has run, although its `toModelOutput` throws", async () => {
  const refund = tool({
    inputSchema,
    execute: () => "secret",
    toModelOutput: () => Promise.reject(new Error("a bug")),
  });
  const { output } = await testConversation(
    createTeam(simulate(["refund"]), { tools: { refund } }),
  ).say(prompt);
  expect(output).toContain("the tool has run, but its result can't be shown: a bug");
});

it("a model gets an `output` of zod 3", async () => {
  const schema = z3.object({ results: z3.array(z3.string()) });
  const model = simulate();
  await generateText({ model, prompt, output: Output.object({ schema }) });
  await testConversation(createTeam(model, { output: schema })).say(prompt);
  const [inSdk, inTriad] = model.doGenerateCalls.map(
    ({ responseFormat: format }) => format?.type === "json" && format.schema?.properties,
  );
  expect(inTriad).toHaveProperty("results");
  expect(inTriad).toEqual(inSdk);
});

describe("the settings of a ToolLoopAgent", () => {
  const pay = tool({
    inputSchema,
    execute: (_input, { context }) => JSON.stringify(context ?? {}),
  });
  // Triad sets this unless the agent does.
  const openai = { store: false };
  const move = (settings: object) =>
    defineTeam({
      name: "shop",
      agents: [
        defineAgent({ name: "clerk", settings: { stream: false, cache: false }, ...settings }),
      ],
    });

  it.each<object>([
    {},
    {
      instructions: { role: "system", content: "Help." },
      maxOutputTokens: 9,
      topK: 3,
      seed: 1,
      stopSequences: ["x"],
      reasoning: "low",
    },
    {
      providerOptions: { openai, any: { a: 1, b: undefined } },
      activeTools: ["pay"],
      toolChoice: "auto",
    },
    { toolsContext: { pay: { account: 7 } } },
    {
      runtimeContext: { topP: 0.5 },
      prepareStep: ({ runtimeContext }: { runtimeContext: object }) => runtimeContext,
    },
    {
      callOptionsSchema: z.object({ city: z.string().toUpperCase() }),
      prepareCall: ({ options, ...rest }: { options: { city: string } }) => ({
        ...rest,
        instructions: options.city,
        tools: { pay },
      }),
    },
  ])("make the same requests: %j", async (more) => {
    const [bare, moved] = [simulate(["pay"]), simulate(["pay"])];
    const settings = { tools: { pay, other: pay }, providerOptions: { openai }, ...more };
    const options = { city: "Rome" };
    await new ToolLoopAgent({ ...settings, model: bare }).generate({
      prompt,
      options: options as never,
    });
    await testConversation(move({ ...settings, model: moved }), { facts: { options } }).say(prompt);
    const read = ({ doGenerateCalls }: MockLanguageModelV4): unknown =>
      JSON.parse(
        JSON.stringify(
          doGenerateCalls.map(({ headers: _, abortSignal: __, tools, ...call }) => ({
            ...call,
            tools: tools?.map(({ name }) => name),
          })),
        ),
      );
    expect(read(moved)).toEqual(read(bare));
  });

  it("give the same output, and tell the callbacks the same", async () => {
    const events: unknown[] = [];
    const note = ({ text, usage, toolResults }: LoopStep): number =>
      events.push([text, usage?.totalTokens, toolResults.map(({ output }) => output)]);
    const output = Output.object({ schema: z.object({ results: z.array(z.unknown()) }) });
    const settings = {
      model: simulate(["pay"]),
      tools: { pay },
      output,
      onStepEnd: (step: LoopStep) => void note(step),
      onEnd: (step: LoopStep) => void note(step),
    };
    const bare = await new ToolLoopAgent(settings).generate({ prompt });
    const expected = events.splice(0);
    const moved = await testConversation(move(settings)).say(prompt);
    expect([JSON.parse(moved.output), events]).toEqual([bare.output, expected]);
    expect(settings.model.doGenerateCalls.at(-1)?.responseFormat).toMatchObject({
      schema: { required: ["results"] },
    });
  });

  it.each(["denied", "user-approval", "misspelt"])(
    "run no tool whose rule says %s",
    async (status) => {
      const execute = vi.fn();
      const toolApproval = vi.fn(() => status);
      const team = move({
        model: simulate(["pay"]),
        tools: { pay: { ...pay, execute } },
        toolApproval,
      });
      await Promise.allSettled([testConversation(team).say(prompt)]);
      expect(toolApproval).toHaveBeenCalledWith(
        expect.objectContaining({ toolCall: expect.objectContaining({ toolName: "pay" }) }),
      );
      expect(execute).not.toHaveBeenCalled();
    },
  );

  it.each([
    [{ toolApproval: { pey: "denied" } }, "`toolApproval.pey` names none"],
    [{ toolApproval: { pay: true } }, "`toolApproval.pay` must be"],
    [{ toolApproval: {}, step: () => undefined }, "needs an agent without a `step`"],
    [{ timeout: 5 }, "use `timeoutMs`"],
    [{ experimental_refineToolInput: {} }, "use a transform"],
  ])("are refused with %j", (more, problem) => {
    expect(() => move({ model: "openai/gpt-5-mini", tools: { pay }, ...more })).toThrow(problem);
  });

  it("get a warning for `telemetry`", () => {
    const agents = [defineAgent({ name: "clerk", model: simulate(), telemetry: {} })];
    expect(teamWarnings(defineTeam({ name: "shop", agents })).join()).toMatch(/^`telemetry`/);
  });
});
