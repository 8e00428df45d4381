/**
 * A tool loop pays once, although its prompt has a value that differs from one replay to the next.
 * The step stops at such a prompt, and an operator answers "redo".
 */
import { generateText, isStepCount, tool } from "ai";
import { defineAgent, defineTeam, defineTool, type Turn } from "triad";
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
