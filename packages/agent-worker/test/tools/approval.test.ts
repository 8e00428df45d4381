/** A person changes the arguments of a tool call before approving it. */
import { generateText, isStepCount, tool } from "ai";
import { expect, test } from "vitest";
import { z } from "zod";
import type { Turn } from "../../src/index.ts";
import { defineTeam } from "../../src/index.ts";
import { runStep, type ScriptedModel } from "../../src/testing.ts";

const inputSchema = z.object({
  amount: z.number().refine((amount) => amount !== 13, "is unlucky"),
  on: z.string().transform((day) => new Date(day)),
});
const model: ScriptedModel = ({ rounds = [] }) =>
  rounds.length === 0
    ? { calls: [{ id: "1", name: "pay", input: { amount: 650, on: "2030-01-01" } }] }
    : JSON.stringify(rounds[0]?.results);

test.each(["turn.generate", "the AI SDK"])(
  "with %s, the tool gets changed arguments by its schema, and the model is told",
  async (way) => {
    const paid: unknown[] = [];
    const tools = {
      pay: tool({
        inputSchema,
        needsApproval: true,
        execute: (input) => `payment ${paid.push(input)}`,
      }),
    };
    const ask = (turn: Turn): Promise<{ readonly text: string }> =>
      way === "turn.generate"
        ? turn.generate({ tools })
        : generateText({
            model: turn.model(),
            prompt: "pay",
            tools: turn.tools(tools),
            stopWhen: isStepCount(2),
          });
    const step = async (turn: Turn) => turn.finish({ output: (await ask(turn)).text });
    const team = defineTeam({
      name: "t",
      agents: [{ name: "a", prompt: { template: "pay", version: 1 }, model: "openai:any", step }],
    });
    const run = (...amounts: number[]) =>
      runStep(team, "a", {
        input: "x",
        model,
        answers: amounts.map((amount) => ({ arguments: { amount, on: "2031-01-01" } })),
      });
    expect((await run(13)).question).toContain("amount: is unlucky");
    expect((await run(13, 20)).output).toMatch(/A person changed the arguments.*:20,.*payment 1/);
    expect(paid).toEqual([{ amount: 20, on: new Date("2031-01-01") }]);
  },
);
