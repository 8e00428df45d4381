/**
 * The AI SDK's own functions in a step, with `turn.model` and `turn.tools`. The test kit runs each
 * step a second time from its records, and fails if that makes a call. Models are simulated.
 * Anthropic's provider talks to a test server on loopback.
 */
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { createAnthropic } from "@ai-sdk/anthropic";
import { generateText, isStepCount, Output, streamText, ToolLoopAgent, tool } from "ai";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { z } from "zod";
import {
  type AnyModel,
  defineAgent,
  defineTeam,
  manifestOf,
  type StepAgentOptions,
  type TeamDefinition,
} from "../../src/index.ts";
import { runStep } from "../../src/testing.ts";

const prompt = { template: "{{input:text:required}}", version: 1 };
const teamOf = (
  step: StepAgentOptions["step"],
  more: Partial<StepAgentOptions<AnyModel>> = {},
): TeamDefinition =>
  defineTeam({ name: "t", agents: [defineAgent({ name: "a", prompt, step, ...more })] });

interface Block {
  readonly type: string;
  readonly [name: string]: unknown;
}

/** The part of Anthropic's Messages API that these tests need. */
let server: Server;
let baseURL: string;
let answer: (asked: {
  readonly messages: readonly { readonly role: string; readonly content: readonly Block[] }[];
}) => readonly Block[];
let calls = 0;

beforeAll(async () => {
  server = createServer(async (incoming, response) => {
    const pieces: Buffer[] = [];
    for await (const piece of incoming) pieces.push(piece as Buffer);
    const asked = JSON.parse(Buffer.concat(pieces).toString()) as Parameters<typeof answer>[0] & {
      readonly stream?: boolean;
    };
    calls++;
    const content = answer(asked);
    const usage = { input_tokens: 10, output_tokens: 5 };
    const stop_reason = content.some(({ type }) => type === "tool_use") ? "tool_use" : "end_turn";
    const message = {
      id: "m",
      type: "message",
      role: "assistant",
      model: "claude",
      stop_sequence: null,
    };
    if (asked.stream !== true) {
      response.writeHead(200, { "content-type": "application/json" });
      response.end(JSON.stringify({ ...message, content, stop_reason, usage }));
      return;
    }
    response.writeHead(200, { "content-type": "text/event-stream" });
    const send = (type: string, more: object): unknown =>
      response.write(`event: ${type}\ndata: ${JSON.stringify({ type, ...more })}\n\n`);
    send("message_start", { message: { ...message, content: [], stop_reason: null, usage } });
    for (const [index, block] of content.entries()) {
      const isText = block.type === "text";
      send("content_block_start", {
        index,
        content_block: isText ? { type: "text", text: "" } : { ...block, input: {} },
      });
      const pieces = isText
        ? String(block["text"]).split(/(?<= )/)
        : [JSON.stringify(block["input"])];
      for (const piece of pieces) {
        send("content_block_delta", {
          index,
          delta: isText
            ? { type: "text_delta", text: piece }
            : { type: "input_json_delta", partial_json: piece },
        });
      }
      send("content_block_stop", { index });
    }
    send("message_delta", {
      delta: { stop_reason, stop_sequence: null },
      usage: { output_tokens: 5 },
    });
    send("message_stop", {});
    response.end();
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  baseURL = `http://127.0.0.1:${(server.address() as AddressInfo).port}/v1`;
});
afterAll(async () => {
  server.closeAllConnections();
  await new Promise((resolve) => server.close(resolve));
});

const claude = () => createAnthropic({ baseURL, apiKey: "a-key-for-tests" })("claude-sonnet-4-5");
const say = (text: string): Block => ({ type: "text", text });
const use = (id: string, name: string, input: object): Block => ({
  type: "tool_use",
  id,
  name,
  input,
});
const lookUp = tool({
  description: "an order by its number",
  inputSchema: z.object({ order: z.number() }),
  execute: ({ order }) => ({ order, state: "sent" }),
});

test("streamText and generateText return no thoughts that a model writes into its text", async () => {
  const said = "<think>\nIs it {5}?\n</think>\n\nIt is 5.";
  const step: StepAgentOptions["step"] = async (turn) => {
    const stream = streamText({ model: turn.model("openai:any"), prompt: "how much?" });
    const pieces: string[] = [];
    for await (const piece of stream.textStream) pieces.push(piece);
    const { text } = await generateText({ model: turn.model("openai:any"), prompt: "again?" });
    return turn.finish({ output: [pieces.join(""), await stream.text, text] });
  };
  const { output } = await runStep(teamOf(step), "a", { input: "hello", model: () => said });
  expect(JSON.parse(output)).toEqual(Array(3).fill("It is 5."));
});

describe("a model object of another provider", () => {
  test("works with generateText and tools, and gets its reasoning back with the signature", async () => {
    answer = ({ messages }) => {
      const said = messages.find(({ role }) => role === "assistant")?.content ?? [];
      if (said.length === 0)
        return [
          { type: "thinking", thinking: "I must look.", signature: "S1" },
          use("u1", "lookUp", { order: 7 }),
        ];
      return [say(JSON.stringify([said[0], messages.at(-1)?.content[0]?.["content"]]))];
    };
    calls = 0;
    const team = teamOf(async (turn) => {
      const { text } = await generateText({
        model: turn.model(claude()),
        prompt: turn.prompt(),
        tools: turn.tools({ lookUp }),
        stopWhen: isStepCount(5),
      });
      return turn.finish({ output: text });
    });
    const step = await runStep(team, "a", { input: "order 7?" });
    expect(step.error).toBeUndefined();
    expect(JSON.parse(step.output)).toEqual([
      { type: "thinking", thinking: "I must look.", signature: "S1" },
      '{"order":7,"state":"sent"}',
    ]);
    expect([calls, step.usage]).toEqual([2, { tokensIn: 20, tokensOut: 10, costUsd: 0 }]);
    expect(step.journal.map(({ name }) => name)).toEqual(["model", "tool:lookUp", "model"]);
  });

  test("can be an agent's model for turn.generate, and is named in the team's manifest", async () => {
    answer = ({ messages }) =>
      messages.length > 1 ? [say("It was sent.")] : [use("u1", "lookUp", { order: 7 })];
    const team = teamOf(
      async (turn) => turn.finish({ output: (await turn.generate({ tools: { lookUp } })).text }),
      { model: claude() },
    );
    expect((await runStep(team, "a", { input: "order 7?" })).output).toBe("It was sent.");
    expect(manifestOf(team).agents[0]?.model).toBe("anthropic.messages:claude-sonnet-4-5");
  });

  test("works with streamText, which streams at first and returns the whole text when the step is repeated", async () => {
    answer = ({ messages }) =>
      messages.length > 1
        ? [say("It is on its way.")]
        : [say("One moment. "), use("u1", "lookUp", { order: 7 })];
    const team = teamOf(
      async (turn) => {
        const { textStream, text } = streamText({
          model: turn.model(),
          prompt: turn.prompt(),
          tools: turn.tools({ lookUp }),
          stopWhen: isStepCount(5),
        });
        for await (const piece of textStream) turn.emit(piece);
        return turn.finish({ output: await text });
      },
      { model: claude() },
    );
    const step = await runStep(team, "a", { input: "order 7?" });
    expect([step.error, step.output]).toEqual([undefined, "It is on its way."]);
    expect(step.deltas).toEqual(["One ", "moment. ", "It ", "is ", "on ", "its ", "way."]);
  });
});

const scripted = { input: "hello" };

test("typed output that does not fit fails the attempt, and the next attempt asks the model again", async () => {
  const ticket = z.object({ category: z.string() });
  const team = teamOf(async (turn) => {
    const { output } = await generateText({
      model: turn.model("openai:any"),
      prompt: turn.input,
      output: Output.object({ schema: ticket }),
    });
    return turn.finish({ output: output.category });
  });
  const bad = await runStep(team, "a", { ...scripted, model: ["sure!"] });
  expect(bad.error).toMatchObject({ terminal: false });
  const good = await runStep(team, "a", {
    ...scripted,
    attempt: 2,
    after: bad,
    model: ['{"category":"refund"}'],
  });
  expect([good.error, good.output]).toEqual([undefined, "refund"]);
});

test.each([
  'It is {a refund}.</think>{"category":"refund"}',
  '```json\n{"category":"refund"}\n```',
])("typed output is read without what stands around it: %j", async (text) => {
  const output = Output.object({ schema: z.object({ category: z.string() }) });
  for (const ask of [generateText, streamText]) {
    const team = teamOf(async (turn) => {
      const answered = await ask({ model: turn.model("openai:any"), prompt: turn.input, output });
      return turn.finish({ output: (await answered.output).category });
    });
    expect(await runStep(team, "a", { ...scripted, model: () => text })).toMatchObject({
      output: "refund",
    });
  }
});

test.each([
  ["", "filter", /withheld it \(content filter\)$/],
  ["I can't help with that.", "filter", /\(content filter\)\. It says: I can't help with that\.$/],
  ['{"category":', "length", /the answer was cut off; raise `maxOutputTokens`$/],
] as const)(
  "typed output that ended early fails the step with the reason: %j, %s",
  async (text, cutShort, message) => {
    const output = Output.object({ schema: z.object({ category: z.string() }) });
    for (const ask of [generateText, streamText]) {
      const team = teamOf(async (turn) => {
        const answered = await ask({ model: turn.model("openai:any"), prompt: turn.input, output });
        return turn.finish({ output: (await answered.output).category });
      });
      const { error } = await runStep(team, "a", {
        ...scripted,
        model: () => ({ text, cutShort }),
      });
      expect(error).toMatchObject({
        code: "TRIAD_MODEL_FAILED",
        message: expect.stringMatching(message),
        terminal: true,
      });
    }
  },
);

test("a ToolLoopAgent waits for a person before it executes a tool call that needs approval", async () => {
  const refunded: number[] = [];
  const refund = tool({
    description: "pays back",
    inputSchema: z.object({ amount: z.number() }),
    needsApproval: ({ amount }) => amount > 100,
    execute: ({ amount }) => {
      refunded.push(amount);
      return "paid back";
    },
  });
  const team = teamOf(async (turn) => {
    const desk = new ToolLoopAgent({
      model: turn.model("openai:any"),
      instructions: "You run a desk.",
      tools: turn.tools({ refund }),
    });
    return turn.finish({ output: (await desk.generate({ prompt: turn.input })).text });
  });
  const model: Parameters<typeof runStep>[2]["model"] = ({ rounds = [], system }) =>
    rounds.length === 0
      ? { calls: [{ id: "1", name: "refund", input: { amount: 650 } }] }
      : `${system} ${JSON.stringify(rounds[0]?.results)}`;
  expect(await runStep(team, "a", { ...scripted, model })).toMatchObject({
    outcome: "waiting",
    question: expect.stringContaining("650"),
  });
  expect(refunded).toEqual([]);
  expect((await runStep(team, "a", { ...scripted, model, answers: ["no"] })).output).toContain(
    "did not allow this call",
  );
  expect(refunded).toEqual([]);
  expect((await runStep(team, "a", { ...scripted, model, answers: ["yes"] })).output).toBe(
    'You run a desk. ["paid back"]',
  );
  expect(refunded).toEqual([650]);
});

describe("an error", () => {
  const broken = (): never => {
    throw new Error("the shop is closed");
  };
  const asksOnce: Parameters<typeof runStep>[2]["model"] = ({ rounds = [] }) =>
    rounds.length === 0
      ? { calls: [{ id: "1", name: "shop", input: {} }] }
      : `told: ${JSON.stringify(rounds[0]?.results)}`;
  const shopping = (more: object): TeamDefinition =>
    teamOf(async (turn) => {
      const shop = {
        ...tool({
          description: "buys",
          inputSchema: z.object({}),
          execute: (): string => broken(),
        }),
        ...more,
      };
      const { text } = await generateText({
        model: turn.model("openai:any"),
        prompt: "buy",
        tools: turn.tools({ shop }),
        stopWhen: isStepCount(3),
      });
      return turn.finish({ output: text });
    });

  test("of a tool is returned to the model, or fails the step if onError is fail", async () => {
    expect((await runStep(shopping({}), "a", { ...scripted, model: asksOnce })).output).toContain(
      "the shop is closed",
    );
    expect(
      (await runStep(shopping({ onError: "fail" }), "a", { ...scripted, model: asksOnce })).error
        ?.message,
    ).toBe("the shop is closed");
  });

  test.each(["whole", "streamed", "streamed, read whole"])(
    "of a model fails the step after one request per attempt: %s",
    async (how) => {
      let asked = 0;
      const model = (): never => {
        asked++;
        throw new Error("no model today");
      };
      const team = teamOf(async (turn) => {
        const options = { model: turn.model("openai:any"), prompt: "hello" };
        if (how === "whole") return turn.finish({ output: (await generateText(options)).text });
        if (how !== "streamed") return turn.finish({ output: await streamText(options).text });
        let text = "";
        for await (const piece of streamText(options).textStream) text += piece;
        return turn.finish({ output: text });
      });
      const { error } = await runStep(team, "a", { ...scripted, model });
      expect([error?.message, asked]).toEqual(["no model today", 1]);
    },
  );
});
