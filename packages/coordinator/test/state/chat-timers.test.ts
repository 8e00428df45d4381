/** The timers of a stored chat: they keep it, go with it, and follow the user to another branch. */
import { describe, expect, it } from "vitest";
import { listTimers } from "../../src/rules/state/features/actors/timers.ts";
import type { TaskRecord } from "../../src/rules/state/records/records.ts";
import { Chats, DAY_MS } from "./chat-state.ts";
import { finished, pick } from "./memory-state.ts";

function openChat(inMs: number): Chats {
  const state = new Chats({ retentionMs: DAY_MS });
  state.begin("first");
  const timers = [{ name: "pills", set: { inMs, input: "Take the pills." } }];
  state.run(finished(state, "first", { messages: { sends: [], timers } }));
  return state;
}

const listTimerTasks = (state: Chats): readonly TaskRecord[] =>
  ([...state.list("task/").values()] as TaskRecord[]).filter(({ background }) => background);
const listLeft = (state: Chats): readonly string[] => [
  ...state.left(),
  ...state.list("timer/").keys(),
];

describe("a stored chat with a timer", () => {
  it("expires only after the timer has fired", () => {
    const state = openChat(30 * DAY_MS);
    for (let day = 0; day < 29; day++) state.pass(DAY_MS);
    expect(state.chat().head()?.id).toBe("first");
    state.pass(DAY_MS);
    const { id = "" } = listTimerTasks(state)[0] ?? {};
    state.run({ type: "Assign", assign: [pick(state, id, 1, "alice", "w1")] });
    state.run(finished(state, id));
    expect(state.chat().head()?.id).toBe(id);
    for (let day = 0; day < 9; day++) state.pass(DAY_MS);
    expect(listLeft(state)).toEqual([]);
  });

  it.each(["first", "edited"])(
    "loses the timer if it is deleted through the branch %s",
    async (task) => {
      const state = openChat(DAY_MS / 2);
      await state.branch("edited", "first");
      expect(listTimers(state, "of-edited")).toHaveLength(1);
      state.run({ type: "ForgetConversation", conversation: `of-${task}` });
      state.pass(DAY_MS);
      expect(listLeft(state)).toEqual([]);
    },
  );
});
