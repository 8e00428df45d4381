/** A chat agent in the test kit: what it refuses, and what a second start gets. */
import {
  convertToModelMessages,
  createUIMessageStream,
  generateText,
  isStepCount,
  streamText,
  type ToolSet,
} from "ai";
import { MockLanguageModelV3 } from "ai/test";
import * as ai6 from "ai-6";
import {
  type ChatAgentOptions,
  type ChatRequest,
  type ChatTurn,
  defineAgent,
  defineChatAgent,
  defineTeam,
  defineTool,
  type Turn,
} from "triad";
import { type ConversationGiven, runStep, testConversation } from "triad/testing";
import { describe, expect, it, vi } from "vitest";
import { z } from "zod";

const model = new MockLanguageModelV3();
const inputSchema = z.object({});
const calling = (...names: string[]) => ({
  calls: names.map((name, n) => ({ id: `call_${n}`, name })),
});

const expert = defineAgent({
  name: "expert",
  internal: true,
  step: async (turn) =>
    turn.finish({ output: turn.input === "ask" ? await turn.ask("Yes?") : "Because." }),
});
const createTeam = (chat: ChatAgentOptions["chat"], more: object = {}) =>
  defineTeam({
    name: "shop",
    agents: [defineChatAgent({ name: "assistant", chat }), expert],
    ...more,
  });
const open = (chat: ChatAgentOptions["chat"], script: ConversationGiven["model"] = () => "Hi.") =>
  testConversation(createTeam(chat), { model: script });

async function answer({ messages, turn }: ChatRequest, tools: object = {}) {
  return streamText({
    model: turn.model(model),
    tools: turn.tools(tools as ToolSet),
    messages: await convertToModelMessages(messages),
    stopWhen: isStepCount(5),
  }).toUIMessageStream();
}

/** The step waits for a subagent, and so starts again. */
const restart = (turn: ChatTurn) => turn.call("expert", { input: "Why?" });

it("plays approvals and the page's tools, with a model that uses its ids again", async () => {
  const tools = {
    pay: { inputSchema, needsApproval: true, execute: () => "paid" },
    draw: { inputSchema },
  };
  const chat = open(
    (request) => answer(request, tools),
    [calling("pay", "draw"), "Done.", calling("pay"), "Again."],
  );
  expect(await chat.say("Pay.")).toMatchObject({
    status: "waiting",
    question: expect.stringContaining("pay"),
  });
  expect((await chat.answer("yes")).question).toContain("draw");
  expect(await chat.answer("drawn")).toMatchObject({
    output: "Done.",
    toolCalls: [{ name: "pay" }],
  });
  await chat.say("Once more.");
  expect(await chat.answer("yes")).toMatchObject({
    output: "Again.",
    toolCalls: [{ name: "pay" }],
  });
  expect(chat.warnings).toEqual([]);
});

it("gives `ai` 6 the script's answers, and the agent its body", async () => {
  const chat = open(({ turn, body }) =>
    ai6.streamText({ model: turn.model(model) as never, prompt: body.prompt }).toUIMessageStream(),
  );
  expect((await chat.say("Hello", { body: { prompt: "Greet." } })).output).toBe("Hi.");
  expect(chat.modelRequests).toMatchObject([{ prompt: "Greet." }]);
});

it("gives the application's writer a tool's chunks again, and asks the tool's model once", async () => {
  const onFinish = vi.fn();
  const chat = open(
    (request) => {
      const { turn } = request;
      const draft = async (): Promise<string> => {
        const { text } = await generateText({ model: turn.model(model), prompt: "Write." });
        turn.writer.write({ type: "data-draft", data: text });
        return "written";
      };
      const tools = {
        draft: { inputSchema, execute: draft },
        wait: { inputSchema, effect: false, execute: () => restart(turn) },
      };
      return createUIMessageStream({
        onFinish,
        execute: ({ writer }) =>
          writer.merge(
            streamText({
              model: turn.model(model),
              tools: turn.tools(tools, { writer }),
              prompt: "Go.",
              stopWhen: isStepCount(5),
            }).toUIMessageStream(),
          ),
      });
    },
    [calling("draft"), "A poem.", calling("wait"), "Done."],
  );
  expect((await chat.say("Hello")).output).toBe("Done.");
  expect(onFinish.mock.lastCall?.[0].responseMessage.parts).toContainEqual({
    type: "data-draft",
    data: "A poem.",
  });
});

it("shows the values of a wrapped generator, and takes a result with a function", async () => {
  async function* count(): AsyncGenerator<object> {
    yield* [{ n: 1 }, { n: 2, close: () => undefined }];
  }
  const chat = open(
    (request) => answer(request, { count: { inputSchema, execute: () => count() } }),
    [calling("count"), "Done."],
  );
  const { chunks = [] } = await chat.say("Count.");
  expect(chunks.flatMap(({ output }) => output ?? [])).toEqual([{ n: 1 }, { n: 2 }, { n: 2 }]);
});

describe("a second start", () => {
  const main = { system: "You are a helpful assistant. It is 10:00.", prompt: "Hello at 10:00:01" };
  it.each([
    [
      undefined,
      {
        system: "You are a helpful assistant. It is 10:07. Orders: tea",
        prompt: "Hello at 10:07:09",
      },
    ],
    ["TRIAD_EFFECT_MISMATCH", { ...main, system: "You are a writer of short titles." }],
    ["TRIAD_EFFECT_MISMATCH", { ...main, prompt: `A title for: ${main.prompt}` }],
  ])("ends with %s after the call %j", async (code, first) => {
    const calls = [first, main];
    const chat = open(async (request) => {
      await generateText({
        model: request.turn.model(model, { id: "side" }),
        ...(calls.shift() ?? main),
      });
      await restart(request.turn);
      return answer(request);
    });
    expect((await chat.say("Hello")).error?.code).toBe(code);
  });

  it("asks nobody about an effect whose input has changed", async () => {
    const inputs = ["tea", "coffee"];
    const chat = open(async (request) => {
      await request.turn.effect("order", inputs.shift(), () => 1);
      await restart(request.turn);
      return answer(request);
    });
    expect((await chat.say("Hello")).error?.code).toBe("TRIAD_EFFECT_MISMATCH");
  });
});

describe("a chat agent refuses", () => {
  const execute = (): number => 1;
  it.each<[string, (turn: ChatTurn) => unknown, string]>([
    ["a second model without an id", (turn) => turn.model(model), "needs an `id`"],
    ["a model's name", (turn) => turn.model("openai/gpt-5"), "as an object"],
    ["fallbacks", (turn) => turn.model(model, { fallbacks: [] } as object), "defineAgent"],
    ["undo", (turn) => turn.tools({ a: { execute, undo: execute } }), "defineAgent"],
    [
      "the staff's approval",
      (turn) => turn.tools({ a: { execute, answeredBy: "staff" } }),
      "defineAgent",
    ],
    [
      "an effect with an undo",
      (turn) => turn.effect("a", 1, execute, { undo: execute }),
      "defineAgent",
    ],
    ["a question", (turn) => (turn as unknown as Turn).ask("Yes?"), "defineAgent"],
    ["a subagent's question", (turn) => turn.call("expert", { input: "ask" }), "defineAgent"],
    [
      "a call that no model has made",
      (turn) => turn.tools({ a: { execute } }).a.execute(),
      "did not run",
    ],
  ])("%s", async (_what, use, words) => {
    const chat = open(async (request) => {
      await use(request.turn);
      return answer(request);
    });
    expect((await chat.say("Hello")).error?.message).toContain(words);
  });

  it.each([undefined, new Response("Hi"), new Response("Hi").body])(
    "the answer %s",
    async (wrong) => {
      expect((await open(() => wrong as never).say("Hello")).error?.message).toContain(
        "toUIMessageStream",
      );
    },
  );

  it.each([{ guardrails: [execute] }, { outputGuardrails: [execute] }, { entry: "assistant" }])(
    "a team with %j",
    (more) => {
      expect(() => createTeam(answer, more)).toThrow("defineAgent");
    },
  );

  it("the options and the test of a step", async () => {
    expect(() => defineChatAgent({ name: "a", chat: answer, tools: {} } as never)).toThrow(
      "defineAgent",
    );
    expect(
      (await runStep(createTeam(answer), "assistant", { input: "Hi" })).error?.message,
    ).toContain("testConversation");
  });
});

it("passes the body of a refusal on as the page's error", async () => {
  const reply = await open(() => Response.json({ error: "No." }, { status: 400 })).say("Hello");
  expect(reply).toMatchObject({
    status: "failed",
    chunks: [{ type: "error", errorText: '{"error":"No."}' }],
  });
});

it("warns of a tool that is not recorded", async () => {
  const tools = { pay: { inputSchema, execute: () => 1 } };
  const chat = open(
    ({ turn }) =>
      streamText({ model: turn.model(model), tools, prompt: "Pay." }).toUIMessageStream(),
    [calling("pay")],
  );
  await chat.say("Hello");
  expect(chat.warnings).toEqual([expect.stringContaining("turn.tools")]);
});

it("takes a tool that is written in place, without `tool()` or types", async () => {
  const chat = open(
    ({ turn }) =>
      streamText({
        model: turn.model(model),
        prompt: "Hi",
        tools: turn.tools({ echo: { inputSchema, readOnly: true, execute: (input) => [input] } }),
      }).toUIMessageStream(),
    [calling("echo")],
  );
  expect((await chat.say("Hi")).chunks).toContainEqual(expect.objectContaining({ output: [{}] }));
});

it("tells its model of a conflict of facts, and the repeat keeps the key", async () => {
  const keys: string[] = [];
  const pay = defineTool({
    description: "Pays.",
    inputSchema,
    execute(_input, { facts, key }) {
      keys.push(key);
      facts["user:spent"] = Number(facts["user:spent"] ?? 0) + 80;
      return "paid";
    },
  });
  const clerk = defineAgent({
    name: "clerk",
    internal: true,
    step: (turn) => turn.finish({ facts: { "user:spent": 50 } }),
  });
  const assistant = defineChatAgent({
    name: "assistant",
    async chat(request) {
      await request.turn.call("clerk", { input: "Pay." });
      return answer(request, { pay });
    },
  });
  const team = defineTeam({ name: "shop", memory: true, agents: [assistant, clerk] });
  const script = [calling("pay"), calling("pay"), "Done."];
  const chat = testConversation(team, { user: "ada", model: script });
  expect((await chat.say("Pay.")).status).toBe("completed");
  expect(JSON.stringify(chat.modelRequests[1])).toContain("TRIAD_FACT_CONFLICT");
  expect([chat.facts, keys]).toEqual([{ "user:spent": 130 }, [keys[0], keys[0]]]);
});
