/** Runs very small trials of `bench agents` with real processes. It checks counts, and no times. */
import { expect, it } from "vitest";
import { launch } from "../../launch.ts";
import type { Trial } from "../../trial.ts";
import { chatOf } from "../../workload.ts";

const run = (trial: Trial): ReturnType<typeof launch> =>
  launch(trial, { peers: "", signal: new AbortController().signal, say: () => undefined });

it.each(["dev", "ai-sdk"] as const)(
  "%s makes each model call of a chat once",
  { timeout: 90_000 },
  async (system) => {
    const calls = chatOf(0).flatMap(({ replies }) => replies).length;
    expect(await run({ part: "chat", system, size: 1, limitSeconds: 80 })).toMatchObject({
      figures: { "model calls": calls },
    });
  },
);

it("a trial that takes too long is ended, and the outcome says so", async () => {
  const outcome = await run({ part: "idle", system: "dev", size: 600, limitSeconds: 1 });
  expect(outcome).toEqual({ failure: expect.stringContaining("no result within 1 s") });
});
