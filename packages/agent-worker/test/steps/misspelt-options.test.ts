import { expect, test } from "vitest";
import type { Turn } from "../../src/index.ts";
import { StepStarts } from "../support/step-starts.ts";

async function warnings(step: (turn: Turn) => unknown): Promise<readonly string[]> {
  const starts = new StepStarts(step as never);
  await starts.start();
  return starts.logged.map((line) => (JSON.parse(line) as { msg: string }).msg);
}

test("a misspelt option is named in the log, with the right name", async () => {
  expect(await warnings((turn) => turn.finish({ output: "x", fact: { a: 1 } } as never))).toEqual([
    "turn.finish has no option `fact`; did you mean `facts`?",
  ]);
  expect(
    await warnings((turn) => turn.handoff({ to: "b", qualiti: 1, Output: "x" } as never)),
  ).toEqual([
    "turn.handoff has no option `qualiti`; did you mean `quality`?",
    "turn.handoff has no option `Output`; did you mean `output`?",
  ]);
  expect(await warnings((turn) => turn.ask("ok?", { choice: ["yes"] } as never))).toContain(
    "turn.ask has no option `choice`; did you mean `choices`?",
  );
});

test("other fields are no mistake: an answer of another agent can be passed on", async () => {
  const answer = { output: "x", facts: {}, agent: "a", task: "t-1", costUsd: 0 };
  expect(await warnings((turn) => turn.finish(answer))).toEqual([]);
});
