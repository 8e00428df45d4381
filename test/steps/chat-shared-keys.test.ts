/** A chat agent's model gets a note with the result of a call that has reused an idempotency key. */
import type { ToolCallContext } from "triad";
import { expect, it } from "vitest";
import { calling, inputSchema, openScene } from "./chat-scene.ts";
import { HttpBank } from "./http-bank.ts";

const NOTE = /An earlier equal call .* so the two count as one/;

const paying = (id: string) => ({ calls: [{ id, name: "pay" }] });

/** The second payment repeats the first. The third is new, but has the id of the second. */
async function payThreeTimes(options: Pick<Parameters<typeof openScene>[0], "version">) {
  const bank = await HttpBank.start();
  bank.next.push(504);
  const { conversation, saved } = openScene({
    ...options,
    model: [paying("first"), paying("later"), calling("crash"), paying("later"), "Done."],
    tools: ({ crash }) => ({
      pay: { inputSchema, execute: (_input: object, { key }: ToolCallContext) => bank.pay(key) },
      crash: { inputSchema, execute: crash },
    }),
  });
  await conversation.say("Pay.");
  expect(bank.payments).toHaveLength(2);
  // For each request, the numbers of the rounds that have the note.
  const notes = conversation.modelRequests.map(({ rounds = [] }) =>
    rounds.flatMap((round, n) => (NOTE.test(JSON.stringify(round)) ? [n] : [])),
  );
  return { notes, saved };
}

it.each([6, 7] as const)(
  "with ai %i, only the model gets it, also in a replay",
  async (version) => {
    const { notes, saved } = await payThreeTimes({ version });
    expect(notes).toEqual([[], [], [1], [1], []]);
    expect(saved).toHaveLength(1);
    expect(JSON.stringify(saved)).not.toMatch(NOTE);
  },
);
