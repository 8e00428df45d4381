/** A caller's view says why the task that it has called waits. */
import { describeWait, type EffectIntended, findMainWait } from "@triad/protocol";
import { expect, it } from "vitest";
import { showWaits } from "../../src/api/views/tasks/task-waits.ts";
import {
  fenceOf,
  MemoryState,
  openTask,
  pick,
  registerTeam,
  registerWorker,
} from "./memory-state.ts";

it.each<[string, Partial<EffectIntended>]>([
  ["waits for bob", {}],
  ["waits for an agent that waits for a person", { kind: "question", question: "Pay?" }],
  [
    "waits for an agent that sleeps until 1970-01-01T00:01:00.000Z",
    { kind: "sleep", name: "sleep", question: "", answer: { withinMs: 60_000 } },
  ],
])("the caller %s", (words, effect) => {
  const state = new MemoryState();
  const intend = (task: string, more: Partial<EffectIntended>): void => {
    const place = { task, step: 1, member: 0, fence: fenceOf(state, task), n: 1 };
    state.one(
      {
        type: "EffectIntended",
        ...place,
        name: "work",
        inputDigest: "1",
        onDoubt: "sameKey",
        ...more,
      },
      0,
    );
  };
  state.apply([registerTeam(), registerWorker("w1", "b1")], 0);
  state.one(openTask("lead", { assign: [pick(state, "lead", 1, "alice", "w1")] }), 0);
  const call = { task: "called", conversation: "own", input: "Work.", to: "bob", facts: {} };
  intend("lead", { call, assign: [pick(state, "called", 1, "bob", "w1")] });
  intend("called", effect);

  const view = showWaits(state.tx, state.tx.task("lead")!);
  expect(describeWait(findMainWait(view)!)).toBe(words);
  expect(Object.keys(view)).toEqual(
    effect.kind === "question" ? ["waits", "waitsForPerson"] : ["waits"],
  );
});
