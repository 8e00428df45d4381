/**
 * A conversation of any length is read in slices that yield to the event loop, and shown as far
 * back as fits an answer.
 */
import { limits, type TranscriptEvent } from "@triad/protocol";
import { expect, it } from "vitest";
import { conversationView } from "../../src/api/views/conversation-view.ts";
import { keys } from "../../src/rules/state/records/keys.ts";
import {
  finished,
  openTask,
  pick,
  registerTeam,
  registerWorker,
  sha256,
} from "../state/memory-state.ts";
import { ObservedState, turnsOf } from "./observed-state.ts";

function conversationOf(tasks: number, output: string): ObservedState {
  const state = new ObservedState();
  state.apply([registerTeam(), registerWorker("w1", "b1")], 1);
  for (let n = 1; n <= tasks; n++) {
    state.one(
      openTask(`t${n}`, { conversation: "c", assign: [pick(state, `t${n}`, 1, "alice", "w1")] }),
      n + 1,
    );
    state.one(finished(state, `t${n}`, { output, facts: { n } }), n + 1);
  }
  return state;
}

it("a long conversation is returned whole, and reading it yields to the event loop", async () => {
  const { value, turns } = await turnsOf(
    conversationView(conversationOf(200, "short"), "c", sha256),
  );
  expect(value?.events.map(({ seq }) => seq)).toEqual(Array.from({ length: 600 }, (_, i) => i + 1));
  expect(value).toMatchObject({ verified: true, facts: { n: 200 } });
  expect([value?.tasks.length, value?.eventsLeftOut]).toEqual([200, undefined]);
  expect(turns).toBeGreaterThanOrEqual(6);
});

it("a conversation that is too long for an answer is shown from its end, but verified from its beginning", async () => {
  const tasks = Math.ceil(limits.VIEW_BODIES_BYTES_MAX / 100_000) + 20;
  const state = conversationOf(tasks, "x".repeat(100_000));
  const view = await conversationView(state, "c", sha256);
  expect(view).toMatchObject({
    verified: true,
    eventsLeftOut: 3 * tasks - (view?.events.length ?? 0),
  });
  expect(view?.events[0]?.seq).toBe((view?.eventsLeftOut ?? 0) + 1);
  expect(view?.eventsLeftOut).toBeGreaterThan(50);
  const first = state.records.get(keys.event("c", 1)) as TranscriptEvent;
  state.records.set(keys.event("c", 1), { ...first, text: "another" });
  expect(await conversationView(state, "c", sha256)).toMatchObject({ verified: false });
  expect(await conversationView(state, "c", undefined)).not.toHaveProperty("verified");
  expect(await conversationView(state, "d", undefined)).toBeUndefined();
});
