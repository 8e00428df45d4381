/** A call whose text differs between runs never gets the answer to the other text. */
import { expect, test } from "vitest";
import type { Turn } from "../../src/index.ts";
import { chainOf } from "../support/make.ts";
import { StepStarts } from "../support/step-starts.ts";

/** Asks a model about each row, then asks a person whether to continue. */
function stepOf(rows: readonly string[], wordOf: (row: string) => string) {
  return async (turn: Turn) => {
    const said: string[] = [];
    for (const row of rows) said.push((await turn.generate({ prompt: wordOf(row) })).text);
    return turn.finish({ output: `${await turn.ask("Go on?")}: ${said.join()}` });
  };
}

const translate = (row: string): string => `Translate the word ${row} into German.`;

test("a row that was added while the step waited does not get the answer of another row", async () => {
  const starts = new StepStarts(stepOf(["cat", "dog"], translate));
  starts.version = "1111";
  starts.answer = ({ prompt }) => prompt.split(" ")[3] ?? "";
  await starts.start();
  starts.journal.resolve({ value: '"yes"' });
  starts.step = stepOf(["cat", "fox", "dog"], translate);
  expect(await starts.start()).toMatchObject({ output: "yes: cat,fox,dog" });
  expect(starts.requests).toHaveLength(3);
});

test("an approval does not count for a similar question about something else", async () => {
  let goods = "red shoes";
  const starts = new StepStarts(async (turn) =>
    turn.finish({ output: await turn.ask(`May the ${goods} be paid back?`) }),
  );
  starts.version = "1111";
  await starts.start();
  starts.journal.resolve({ value: '"yes"' });
  goods = "blue shoes";
  expect(await starts.start()).toMatchObject({ kind: "waits" });
});

test.each([
  ["Rent a tent for 900 euros?", "Shall we rent a tent for 900 euros?"],
  ["Pay 400 euros back?", "Pay 400 pounds back?"],
  ["Send it to Ada?", "Would you like to send it to Ada?"],
])("the answer to %j does not count for %j after an edit of the code", async (before, after) => {
  const starts = new StepStarts(async (turn) => turn.finish({ output: await turn.ask(before) }));
  starts.version = "1111";
  await starts.start();
  starts.journal.resolve({ value: '"yes"' });
  starts.version = "2222";
  starts.step = async (turn) => turn.finish({ output: await turn.ask(after) });
  await starts.start();
  expect(starts.journal.question).toBe(after);
});

test("a prompt of the first release, whose record has no fingerprint, keeps its answer", async () => {
  const starts = new StepStarts(stepOf(["cat"], translate));
  await starts.start();
  starts.journal.resolve({ value: '"yes"' });
  starts.step = stepOf(["cat"], (row) => `The conversation has grown. ${translate(row)}`);
  const effects = starts.journal.effects.map(({ like: _like, after: _after, ...record }) => record);
  expect(await starts.start({ effects })).toMatchObject({ output: "yes: answer" });
  expect(starts.requests).toHaveLength(1);
});

test("in a step of an earlier release, an answer in the conversation is added to later messages, and does not repeat earlier model calls", async () => {
  const starts = new StepStarts(async (turn) => {
    const asked = await turn.generate({ messages: turn.messages() });
    await turn.ask(asked.text, { inChat: true });
    return turn.finish({ output: (await turn.generate({ messages: turn.messages() })).text });
  });
  starts.version = "1111";
  starts.answer = ({ messages = [] }) =>
    messages.length === 1 ? "For how many?" : JSON.stringify(messages);
  await starts.start({ unpinned: true, events: [], eventsTotal: 0 });
  starts.journal.resolve({ value: '"four"' });
  const said = chainOf([
    { by: "a", text: "For how many?" },
    { by: "user", text: "four" },
  ]).map((event) => ({ ...event, type: "observed" as const, task: "t", step: 1 }));
  const { output } = (await starts.start({
    unpinned: true,
    events: said,
    eventsTotal: 2,
    root: said[1]?.id ?? "",
  })) as {
    readonly output: string;
  };
  expect(JSON.parse(output)).toEqual([
    { role: "assistant", content: "For how many?" },
    { role: "user", content: "four\n\nin" },
  ]);
  expect(starts.requests).toHaveLength(2);
});
