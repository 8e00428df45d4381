/** Delays and times of `turn`: those that can't be read, or are most likely meant in another unit. */
import { expect, onTestFinished, test, vi } from "vitest";
import { z } from "zod";
import { defineAgent, defineTeam, defineTool, type Turn } from "../../src/index.ts";
import { runStep, testConversation } from "../../src/testing.ts";
import { call } from "../loop/airline.ts";

const timer = defineAgent({ name: "timer", step: (turn) => turn.finish({ output: "Due." }) });

const DELAYS: Readonly<Record<string, (turn: Turn, ms: number | string) => Promise<unknown>>> = {
  "turn.sleep": (turn, ms) => turn.sleep(ms),
  "turn.start": (turn, startAt) => turn.start("timer", { input: "x", startAt }),
  "turn.ask": (turn, deadline) => turn.ask("When?", { deadline }),
  "turn.waitFor": (turn, deadline) => turn.waitFor("paid", { deadline }),
  "turn.call": (turn, deadline) => turn.call("timer", { input: "x", deadline }),
};

async function runWith(delay: (turn: Turn) => Promise<unknown>): Promise<unknown> {
  const desk = defineAgent({
    name: "desk",
    async step(turn) {
      await delay(turn);
      return turn.finish({ output: "Done." });
    },
  });
  const team = defineTeam({ name: "desk", agents: [desk, timer] });
  return (await runStep(team, "desk", { input: "x" })).error;
}

test.each(Object.entries(DELAYS))("%s refuses a timestamp as a delay", async (_name, delay) => {
  expect(await runWith((turn) => delay(turn, Date.now() + 1_000))).toMatchObject({
    code: "TRIAD_INPUT_INVALID",
    message: expect.stringContaining("a time from now"),
  });
});

test.each(Object.entries(DELAYS))(
  "in a tool, a model can correct the time of %s, and its earlier calls stay",
  async (_name, delay) => {
    const undone: unknown[] = [];
    const book = defineTool({
      description: "Books.",
      inputSchema: z.object({}),
      execute: () => "booked",
      undo: (result) => void undone.push(result),
    });
    const wait = defineTool({
      description: "Waits.",
      inputSchema: z.object({ when: z.string() }),
      effect: false,
      execute: ({ when }, { turn }) => delay(turn, when),
    });
    const desk = defineAgent({ name: "desk", instructions: "Help.", tools: { book, wait } });
    const team = defineTeam({ name: "desk", model: "openai:gpt-4.1", agents: [desk, timer] });
    const model = [
      call("book", {}),
      call("wait", { when: "tomorrow at 9 in Munich" }),
      "Which time zone is that?",
    ];
    const reply = await testConversation(team, { model }).say("Book it.", { to: "desk" });
    expect([reply.status, undone]).toEqual(["completed", []]);
    expect(String(reply.toolCalls[1]?.error)).toMatch(/must be a time from now.*in Munich/);
  },
);

test.each([0, "0s", "now"])("a sleep and a start with the delay %j go on at once", async (zero) => {
  for (const delay of [DELAYS["turn.sleep"], DELAYS["turn.start"]])
    expect(await runWith((turn) => delay!(turn, zero))).toBeUndefined();
});

test("a replay reads a time as the first run did, and a loop gets the next one", async () => {
  // A Saturday. A week later, "next Monday" would be another day, and on a Monday an error.
  vi.useFakeTimers({ toFake: ["Date"], now: new Date("2030-01-05T12:00Z") });
  onTestFinished(() => void vi.useRealTimers());
  const desk = defineAgent({
    name: "desk",
    async step(turn) {
      const woken: string[] = [];
      for (const time of ["next Monday at 9 UTC", "Monday at 9 UTC"]) {
        await turn.sleep(time);
        woken.push(new Date(turn.now()).toISOString().slice(0, 16));
      }
      await turn.ask("Awake?");
      return turn.finish({ output: woken.join() });
    },
  });
  const chat = testConversation(defineTeam({ name: "desk", agents: [desk] }));
  await chat.say("Sleep.");
  vi.setSystemTime(new Date("2030-01-21T08:00Z"));
  expect((await chat.answer("yes")).output).toBe("2030-01-07T09:00,2030-01-14T09:00");
});

test.each([365 * 86_400_000, 36_500 * 86_400_000])("a sleep may take %d ms", async (ms) => {
  expect(await runWith((turn) => turn.sleep(ms))).toBeUndefined();
});

test.each(["chats", "memory"])("the retention of %s refuses a bare m", (option) => {
  const define = (retention: string | number) => () =>
    defineTeam({ name: "desk", agents: [timer], [option]: { retention } });
  for (const retention of ["6m", "6 M", "6m 30s", "0d"])
    expect(define(retention)).toThrow("minutes or months");
  for (const retention of ["6min", "180d", "6mo", 50 * 365 * 86_400_000])
    expect(define(retention)).not.toThrow();
});
