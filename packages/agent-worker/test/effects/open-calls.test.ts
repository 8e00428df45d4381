/** Which open calls reject when a step is undone, so that its `catch` and `finally` run. */
import { describe, expect, test } from "vitest";
import type { Turn } from "../../src/index.ts";
import { startStep } from "../../src/testing/step-start.ts";
import { settle } from "../support/manual-clock.ts";
import { StepStarts } from "../support/step-starts.ts";

type Code = (turn: Turn, noteRejection: (error: unknown) => never) => Promise<unknown>;

/** Runs a booking and then `code` as a worker does. Returns what happens during the step's undo. */
async function undoStep(code: Code, answer?: string): Promise<readonly string[]> {
  const events: string[] = [];
  const starts = new StepStarts(async (turn) => {
    await turn.effect("book", {}, () => 1, { undo: () => void events.push("undone") });
    await code(turn, (error) => {
      events.push("rejected");
      throw error;
    });
    return turn.finish();
  });
  starts.starter = (team, dispatch, ports) =>
    startStep(team, dispatch, { ...ports, releasesCalls: true });

  await starts.start();
  await settle();
  if (answer !== undefined) starts.journal.resolve({ value: JSON.stringify(answer) });

  events.length = 0;
  await starts.start({ undoes: true });
  await settle();
  return events;
}

describe.each<[string, (turn: Turn) => Promise<unknown>]>([
  ["a person", (turn) => turn.ask("Ship it?")],
  ["a timer", (turn) => turn.sleep("1h")],
])("a step that is undone while it waits for %s", (_, wait) => {
  const code: Code = (turn, noteRejection) =>
    turn
      .effect("look up", {}, () => 2)
      .then(() => wait(turn))
      .catch(noteRejection);

  test("runs its catch", async () => {
    expect(await undoStep(code)).toEqual(["undone", "rejected"]);
  });
});

describe("an undo frees a lock", () => {
  test("around an effect that its replay must not make", async () => {
    const code: Code = async (turn, noteRejection) => {
      await turn.ask("Ship it?");
      await turn.effect("ship", {}, () => 3).catch(noteRejection);
    };
    expect(await undoStep(code, "yes")).toEqual(["undone", "rejected"]);
  });

  test("around a wait, if another branch has thrown", async () => {
    const code: Code = (turn, noteRejection) =>
      Promise.all([
        turn.sleep("1h").catch(noteRejection),
        turn.effect("check", {}, () => 4).then(() => Promise.reject(new Error("a bad row"))),
      ]);
    expect(await undoStep(code)).toEqual(["undone", "rejected"]);
  });
});
