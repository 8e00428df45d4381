/**
 * Tools written for the Vercel AI SDK work unchanged with `turn.generate`, both for the compiler
 * and at run time.
 */
import { generateText, isStepCount, tool } from "ai";
import { expect, test } from "vitest";
import { z } from "zod";
import { defineAgent, defineTeam, type Turn } from "../../src/index.ts";
import { runStep, type ScriptedModel } from "../../src/testing.ts";

const weather = tool({
  description: "the weather of a town",
  inputSchema: z.object({ town: z.string() }),
  execute: async ({ town }, { toolCallId }) => ({ town, sky: "grey", toolCallId }),
});
/** Only its last result counts. */
const search = tool({
  description: () => "looks a word up",
  inputSchema: z.object({ word: z.string() }),
  async *execute({ word }) {
    yield "looking";
    yield `${word}: found`;
  },
});

test("tools of the AI SDK work with turn.generate: the model gets their descriptions and results", async () => {
  const team = defineTeam({
    name: "tools",
    agents: [
      defineAgent({
        name: "asker",
        prompt: { template: "{{input:text:required}}", version: 1 },
        model: "openai:any",
        step: async (turn) =>
          turn.finish({ output: (await turn.generate({ tools: { weather, search } })).text }),
      }),
    ],
  });
  const calls = [
    { id: "1", name: "weather", input: { town: "Ely" } },
    { id: "2", name: "search", input: { word: "bee" } },
  ];
  const run = await runStep(team, "asker", {
    input: "hello",
    model: ({ rounds = [], tools = [] }) =>
      rounds.length === 0
        ? { calls }
        : JSON.stringify([tools.map(({ description }) => description), rounds[0]?.results]),
  });
  expect(run.error).toBeUndefined();
  expect(JSON.parse(run.output)).toEqual([
    ["the weather of a town", "looks a word up"],
    [{ town: "Ely", sky: "grey", toolCallId: "1" }, "bee: found"],
  ]);
});

/** Keeps its value where JSON can't see it. */
class Money {
  readonly #cents: number;
  constructor(cents: number) {
    this.#cents = cents;
  }
  get euros(): number {
    return this.#cents / 100;
  }
}

const booking = z.object({
  from: z.iso.date().transform((text) => new Date(text)),
  guests: z.array(z.string()).transform((names) => new Set(names)),
  price: z.number().transform((cents) => new Money(cents)),
  room: z.string().default("any"),
});
const book = tool({
  description: "books a room",
  inputSchema: booking,
  execute: ({ from, guests, price, room }) =>
    new Map([["booked", `${from.getFullYear()}, ${guests.size}, ${price.euros}, ${room}`]]),
});
const input = { from: "2030-01-31", guests: ["Ann", "Ben"], price: 9_900 };
const booked = { booked: "2030, 2, 99, any" };

test.each(["turn.generate", "turn.tools"])(
  "a tool of %s gets the values of its schema, also in a later start",
  async (way) => {
    const seen: unknown[] = [];
    const step = async (turn: Turn) => {
      if (way === "turn.generate") await turn.generate({ tools: { book } });
      else
        await generateText({
          model: turn.model("openai:any"),
          prompt: "x",
          tools: turn.tools({ book }),
          stopWhen: isStepCount(3),
        });
      return turn.finish();
    };
    const team = defineTeam({
      name: "t",
      agents: [defineAgent({ name: "a", prompt: { template: "{{input:text}}" }, step })],
    });
    const model: ScriptedModel = ({ rounds = [] }) => {
      if (rounds.length === 0) return { calls: [{ id: "1", name: "book", input }] };
      seen.push(rounds[0]?.results[0]);
      return "done";
    };
    const { error } = await runStep(team, "a", { input: "x", model });
    expect([error, seen]).toEqual([undefined, [booked]]);
  },
);

test("turn.tools refuses a tool whose calls it can't record, and passes on those that run elsewhere", async () => {
  const given: Readonly<Record<string, unknown>> = {
    // A computer of the OpenAI Agents SDK, a runnable of LangChain, and a tool of Anthropic's SDK.
    agents: { type: "computer", computer: {} },
    chain: new (class {
      readonly schema = {};
      invoke(): string {
        return "";
      }
    })(),
    runner: { inputSchema: {}, run: () => "" },
    missing: undefined,
    provider: { type: "provider", id: "openai.web_search", args: {}, inputSchema: {} },
    handedBack: tool({ description: "the final answer", inputSchema: z.object({}) }),
  };
  const step = (turn: Turn) => {
    const refused = Object.entries(given).flatMap(([name, one]) => {
      try {
        turn.tools({ [name]: one });
        return [];
      } catch (error) {
        return [String(error)];
      }
    });
    return turn.finish({ output: refused });
  };
  const team = defineTeam({
    name: "t",
    agents: [defineAgent({ name: "a", prompt: { template: "{{input:text}}" }, step })],
  });
  const { output } = await runStep(team, "a", { input: "x" });
  const names = (JSON.parse(output) as string[]).map(
    (text) => /the tool "(\w+)" has no `execute`/.exec(text)?.[1],
  );
  expect(names).toEqual(["agents", "chain", "runner", "missing"]);
});

test("a framework that passes the result itself to `toModelOutput`, as Mastra does, gets the result for its model", async () => {
  const step = (turn: Turn) => {
    const { toModelOutput } = turn.tools({ weather }).weather;
    return turn.finish({
      output: ["booked", { sky: "grey" }, null].map((result) => toModelOutput?.(result as never)),
    });
  };
  const team = defineTeam({
    name: "tools",
    agents: [defineAgent({ name: "asker", prompt: { template: "-" }, step })],
  });
  expect(JSON.parse((await runStep(team, "asker", { input: "hello" })).output)).toEqual([
    { type: "text", value: "booked" },
    { type: "json", value: { sky: "grey" } },
    { type: "json", value: null },
  ]);
});
