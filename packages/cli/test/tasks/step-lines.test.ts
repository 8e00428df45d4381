import { stripVTControlCharacters } from "node:util";
import { expect, it } from "vitest";
import { type ShownStep, stepLines } from "../../src/tasks/step-lines.ts";

const step = { n: 1, agent: "slow", worker: "w1", effects: [], failedAttempts: [] };

it("a step that runs and has called nothing yet is shown with its agent and worker", () => {
  const lines = stepLines({ ...step, outcome: "open" } as unknown as ShownStep, 80);
  expect(lines.map(stripVTControlCharacters)).toEqual([
    "What step 1 did (slow on w1, not finished)",
  ]);
});

it("a committed step that called nothing has no lines of its own", () => {
  expect(stepLines({ ...step, outcome: "committed" } as unknown as ShownStep, 80)).toEqual([]);
});
