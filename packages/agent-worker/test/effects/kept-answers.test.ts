/**
 * What a retry asks for again: a refused answer of a model, but not one after which the step went
 * on.
 */
import { expect, test } from "vitest";
import { StepStarts } from "../support/step-starts.ts";

const badAtFirst = (starts: StepStarts): void => {
  starts.answer = () => (starts.requests.length === 1 ? "Here it is: {" : '{"city":"Bath"}');
};

test("`check` refuses a bad answer within the call, and the model is told why", async () => {
  const starts = new StepStarts(async (turn) => {
    const { text } = await turn.generate({
      prompt: "a trip",
      check: ({ text: said }) => void JSON.parse(said),
    });
    await turn.effect("keep", { text }, () => null);
    return turn.finish({ output: text });
  });
  badAtFirst(starts);
  expect(await starts.start()).toMatchObject({ output: '{"city":"Bath"}' });
  expect(starts.requests[1]?.rounds).toMatchObject([{ reply: expect.stringContaining("JSON") }]);
});

test("an answer after which the step called something stays, and the error names `check`", async () => {
  const starts = new StepStarts(async (turn) => {
    const { text } = await turn.generate({ prompt: "a trip" });
    await turn.effect("keep", { text }, () => null);
    return turn.finish({ output: JSON.parse(text) });
  });
  badAtFirst(starts);
  await starts.start();
  expect(await starts.start()).toMatchObject({
    kind: "failed",
    error: { message: expect.stringContaining("`check`") },
  });
  expect(starts.requests).toHaveLength(1);
});

test.each([
  ["now", {}, 2],
  ["lastResultAt", {}, 3],
  ["now", { unpinned: true }, 3],
] as const)(
  "turn.%s() of a step with %j has %i values, and is the same in replays",
  async (clock, rules, values) => {
    const seen: number[][] = [];
    const starts = new StepStarts(async (turn) => {
      const times = [turn[clock]()];
      await turn.effect("work", {}, () => new Promise((resolve) => setTimeout(resolve, 20)));
      times.push(turn[clock]());
      await turn.sleep("1h");
      seen.push([...times, turn[clock]()]);
      return turn.finish();
    });
    await starts.start(rules);
    await new Promise((resolve) => setTimeout(resolve, 20));
    starts.journal.wake();
    for (let i = 0; i < 2; i++) await starts.start(rules);
    const [first = []] = seen;
    expect(seen[1]).toEqual(first);
    expect(first.toSorted((a, b) => a - b)).toEqual(first);
    expect(new Set(first).size).toBe(values);
  },
);

test("the time of a step that began at feature level 1 stands still", async () => {
  const starts = new StepStarts(async (turn) => {
    const first = turn.now();
    await turn.ask("Go on?");
    return turn.finish({ output: turn.now() - first });
  });
  await starts.start();
  await new Promise((resolve) => setTimeout(resolve, 20));
  starts.journal.resolve({ value: "null" });
  const effects = starts.journal.effects.map(({ after: _after, seq: _seq, ...entry }) => entry);
  expect(await starts.start({ unpinned: true, effects })).toMatchObject({ output: "0" });
});
