/** Level 2 did not mark the records of an undo. A replay must not expect the step to make them. */
import { expect, it } from "vitest";
import { readKnownEffects } from "../../src/rules/state/store/journal.ts";
import { Chats } from "./chat-state.ts";
import { fenceOf } from "./memory-state.ts";

it("the undos of level 2 are told from calls of the step that have such a name", () => {
  const state = new Chats(undefined, {}, 2);
  state.begin("t");
  const calls = [
    ["pay", '{"euros":40}'],
    ["undo pay", '{"euros":40}'],
    ["undo order", '{"effect":1}'],
    ["undo pay", '{"effect":1}'],
    ["undo by hand", "1"],
  ] as const;
  for (const [i, [name, input]] of calls.entries()) {
    const call = { task: "t", step: 1, member: 0, fence: fenceOf(state, "t"), n: i + 1 };
    state.run({
      type: "EffectIntended",
      ...call,
      name,
      input,
      inputDigest: `${i}`,
      onDoubt: "ask",
    });
    state.run({ type: "EffectDone", ...call, outcome: { kind: "returned", value: "null" } });
  }
  const { effects } = readKnownEffects(state, "t", 1, {
    ...state.task("t")!.step!.members[0]!,
    start: 2,
  });
  expect(effects.map(({ isUndo }) => isUndo === true)).toEqual([false, false, false, true, true]);
});
