/** Times that a program most likely means in another unit. */
import { expect, test } from "vitest";
import { defineAgent, defineTeam, type Turn } from "../../src/index.ts";
import { runStep } from "../../src/testing.ts";

const timer = defineAgent({ name: "timer", step: (turn) => turn.finish({ output: "Due." }) });

const DELAYS: Readonly<Record<string, (turn: Turn, ms: number) => Promise<unknown>>> = {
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
    code: "TRIAD_STEP_INVALID",
    message: expect.stringContaining("a time from now"),
  });
});

test.each([365 * 86_400_000, 36_500 * 86_400_000])("a sleep may take %d ms", async (ms) => {
  expect(await runWith((turn) => turn.sleep(ms))).toBeUndefined();
});

test.each(["chats", "memory"])("the retention of %s refuses a bare m", (option) => {
  const define = (retention: string | number) => () =>
    defineTeam({ name: "desk", agents: [timer], [option]: { retention } });
  for (const retention of ["6m", "6 M"]) expect(define(retention)).toThrow("minutes or months");
  for (const retention of ["6min", "180d", 50 * 365 * 86_400_000])
    expect(define(retention)).not.toThrow();
});
