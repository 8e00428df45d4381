/**
 * A tool loop that 0.3.0 (`833c77cc`) has recorded goes on with today's code. It repeats no call,
 * although that release had cut its results.
 */
import { readFileSync } from "node:fs";
import { zstdDecompressSync } from "node:zlib";
import type { EffectDone, EffectIntended, StepWaits } from "@triad/protocol";
import { describe, expect, test } from "vitest";
import { defineAgent, defineTeam } from "../../packages/agent-worker/src/index.ts";
import { recordedAnswers, runStep } from "../../packages/agent-worker/src/testing.ts";
import {
  FORMS,
  fileOf,
  type Loop,
  roundIn,
  stepOf,
  ToolLoop,
} from "../../packages/agent-worker/test/support/tool-loop.ts";

const recording = (name: string): URL =>
  new URL(`../released/recordings/833c77cc-${name}`, import.meta.url);

/** By the form and the number of runs: the commands of each run. Each run ends at an approval. */
const RUNS: Record<string, (EffectIntended | EffectDone | StepWaits)[][]> = JSON.parse(
  String(zstdDecompressSync(readFileSync(recording("loops.json.zst")))),
);
const ROUNDS = 32;
const ROUNDS_PER_APPROVAL = 10;
const CONTEXT = 6_000;
const WORK = {
  rounds: ROUNDS,
  text: "I read on.",
  result: (n: number) => (n % 7 === 0 ? { lines: [fileOf(n, 900)] } : fileOf(n, 120)),
  tool: { needsApproval: ({ n }: { n: number }) => n % ROUNDS_PER_APPROVAL === 0 },
};

describe.each(FORMS)("%s", (form) => {
  test.each<[number, Partial<Loop>]>([
    [3, {}],
    [1, { system: () => `It is ${new Date().toISOString()}.` }],
  ])("goes on after %i runs of the release", async (runs, more) => {
    const loop = new ToolLoop({ form, ...WORK, ...more }, CONTEXT);
    loop.version = "0001";
    for (const commands of RUNS[`${form} ${runs}`] ?? []) {
      const { fence } = loop.journal.next();
      for (const command of commands) loop.journal.leader.propose({ ...command, fence });
      loop.journal.resolve({ value: '"yes"' });
    }
    // The step has begun at feature level 2, so its view is not pinned.
    while ((await loop.start({ unpinned: true })).kind !== "finished")
      loop.journal.resolve({ value: '"yes"' });

    const first = runs * ROUNDS_PER_APPROVAL;
    const rest = Array.from({ length: ROUNDS + 1 - first }, (_, i) => first + i);
    expect([loop.requests.map(roundIn), loop.called]).toEqual([rest, rest]);
  });

  test("finds the answers in a file that the release has recorded", async () => {
    const agent = defineAgent({
      name: "a",
      prompt: { template: "{{input:text}}" },
      model: "openai:m",
      contextTokens: 2_000,
      step: stepOf({ form, rounds: 6 }),
    });
    const given = { input: "x", model: recordedAnswers(recording(`${form}.yaml`)) };
    expect(await runStep(defineTeam({ name: "t", agents: [agent] }), "a", given)).toMatchObject({
      output: "done",
    });
  });
});
