/**
 * A prompt or a subagent's input has a value that differs from one replay to the next. The call
 * never gets the result of another input, and a tool loop pays once.
 */
import { generateText, isStepCount, tool } from "ai";
import { defineAgent, defineChatAgent, defineTeam, defineTool, type Turn } from "triad";
import { testConversation } from "triad/testing";
import { describe, expect, it, vi } from "vitest";
import { z } from "zod";

const inputSchema = z.object({});

type Loop = (turn: Turn, instructions: string, pay: () => string) => Promise<{ text: string }>;

const LOOPS: Record<string, Loop> = {
  "turn.generate": (turn, instructions, execute) =>
    turn.generate({
      system: instructions,
      prompt: "Pay the bill.",
      tools: {
        pay: defineTool({ description: "Pays.", inputSchema, execute, needsApproval: true }),
      },
    }),
  "turn.model": (turn, instructions, execute) =>
    generateText({
      model: turn.model(),
      instructions,
      prompt: "Pay the bill.",
      tools: turn.tools({ pay: tool({ inputSchema, execute, needsApproval: true }) }),
      stopWhen: isStepCount(5),
    }),
};

describe.each(Object.entries(LOOPS))("%s", (_, loop) => {
  it.each(["low high low low", "low high idle low", "low high idle high", "low high high idle"])(
    "pays once if the runs read the loads %s",
    async (text) => {
      const loads = text.split(" ");
      const pay = vi.fn(() => "paid");
      let runs = 0;
      const clerk = defineAgent({
        name: "clerk",
        model: "openai:gpt-4.1-mini",
        async step(turn) {
          const { text } = await loop(turn, `The load of the bank is ${loads[runs++]} now.`, pay);
          for (const question of ["Send a receipt?", "Close the case?"]) await turn.ask(question);
          return turn.finish({ output: text });
        },
      });
      const chat = testConversation(defineTeam({ name: "bank", agents: [clerk] }), {
        model: (request) =>
          JSON.stringify(request).includes("paid") ? "Done." : { calls: [{ name: "pay" }] },
      });
      let reply = await chat.say("Pay.");
      while (reply.status === "waiting")
        reply = await chat.answer(
          reply.question?.startsWith("The code no longer fits") ? "redo" : "yes",
        );
      expect([reply.output, pay.mock.calls.length]).toEqual(["Done.", 1]);
    },
  );
});

const STOPPED = /^The code no longer fits .* differs in each replay/;

/** Returns its input, and counts its calls. */
function createEcho() {
  const inputs: string[] = [];
  const echo = defineAgent({
    name: "echo",
    internal: true,
    step(turn) {
      inputs.push(turn.input);
      return turn.finish({ output: turn.input });
    },
  });
  return { echo, inputs };
}

function open(work: (turn: Turn) => Promise<unknown>, options: object = {}) {
  const { echo, inputs } = createEcho();
  const step = async (turn: Turn) => turn.finish({ output: String(await work(turn)) });
  const agents = [defineAgent({ name: "clerk", step, ...options }), echo];
  const team = defineTeam({ name: "bank", model: "openai:simulated", agents });
  return { chat: testConversation(team, { model: ({ prompt }) => prompt }), inputs };
}

describe.each([{}, { instructions: "Help." }])("an agent with %j", (options) => {
  it.each([
    ["keep", "Rate price 2.", 2],
    ["redo", "Rate price 3.", 3],
  ])(
    "stops at a subagent whose input keeps changing, and obeys %s",
    async (word, output, calls) => {
      let runs = 0;
      const { chat, inputs } = open(
        async (turn) =>
          (await turn.call("echo", { input: `Rate price ${Math.min(3, ++runs)}.` })).output,
        options,
      );
      expect((await chat.say("Go.")).question).toMatch(STOPPED);
      expect([(await chat.answer(word)).output, inputs.length]).toEqual([output, calls]);
    },
  );

  it("asks the model again if the prompt has the number of the attempt", async () => {
    const { chat } = open(async (turn) => {
      const { text } = await turn.generate({ prompt: `This is attempt ${turn.attempt}.` });
      if (turn.attempt < 3) throw new Error("not yet");
      return text;
    }, options);
    expect((await chat.say("Go.")).output).toBe("This is attempt 3.");
  });
});

it("an agent with instructions stops at a prompt that keeps changing", async () => {
  const words = ["cat", "dog", "fox"];
  const { chat } = open(
    async (turn) => {
      await turn.generate({ prompt: `Translate the word ${words.shift()} into German.` });
      await turn.ask("Go on?");
      return turn.ask("Are you sure?");
    },
    { instructions: "Help." },
  );
  await chat.say("Go.");
  await chat.answer("yes");
  expect((await chat.answer("yes")).question).toMatch(STOPPED);
});

it("a chat agent fails at a subagent whose input keeps changing", async () => {
  const { echo, inputs } = createEcho();
  let runs = 0;
  const assistant = defineChatAgent({
    name: "assistant",
    async chat({ turn }) {
      await turn.call("echo", { input: `Rate price ${++runs}.` });
      return new ReadableStream({ start: (controller) => controller.close() });
    },
  });
  const chat = testConversation(defineTeam({ name: "bank", agents: [assistant, echo] }));
  expect([(await chat.say("Go.")).error?.code, inputs.length]).toEqual([
    "TRIAD_EFFECT_MISMATCH",
    2,
  ]);
});
