/** The retry of an undone task does not silently skip a call that came after an undone one. */
import { defineAgent, defineTeam, NonRetryableError, type Turn } from "triad";
import { testConversation } from "triad/testing";
import { describe, expect, test } from "vitest";

async function failAndRetry(hasTwoSteps: boolean, failures = 1) {
  const calls: string[] = [];
  const call = (turn: Turn, name: string, input = "", options = {}) =>
    turn.effect(name, { input }, () => calls.push(name + input), options);
  let uploads = 0;
  const job = defineAgent({
    name: "job",
    async step(turn) {
      if (turn.step === 1) {
        await call(turn, "charge");
        await call(turn, "folder", "", { undo: () => calls.push("remove") });
        if (hasTwoSteps) return turn.handoff({ to: "job" });
      }
      await call(turn, "list", "", { readOnly: true });
      const results = [await call(turn, "convert", "A"), await call(turn, "convert", "B")];
      await turn.effect("upload", {}, () => {
        if (++uploads <= failures) throw new NonRetryableError("no space");
      });
      return turn.finish({ output: results.join() });
    },
  });
  const chat = testConversation(defineTeam({ name: "clips", agents: [job] }));
  await chat.say("Go.");
  expect(calls.splice(0).join()).toBe("charge,folder,list,convertA,convertB,remove");
  return { chat, calls, reply: await chat.retry() };
}

describe.each([
  ["the same step", false],
  ["a later step", true],
])("a write without an undo in %s", (_where, hasTwoSteps) => {
  test.each([
    ["repeat", "folder,list,convertA,convertB", "3,4"],
    ["keep", "folder,list", "4,5"],
  ])("waits for an operator, who answers %s", async (answer, expected, output) => {
    const { chat, calls, reply } = await failAndRetry(hasTwoSteps);
    expect(reply.question).toContain('called "convert" after a call that has since been undone');
    expect(await chat.answer(answer)).toMatchObject({ status: "completed", output });
    expect(calls.join()).toBe(expected);
  });

  test.each(["repeat", "keep"])(
    "is asked about again after %s and a second undo",
    async (answer) => {
      const { chat, calls } = await failAndRetry(hasTwoSteps, 2);
      expect((await chat.answer(answer)).status).toBe("failed");
      expect(calls.splice(0).at(-1)).toBe("remove");
      expect((await chat.retry()).status).toBe("waiting");
      expect((await chat.answer("repeat")).status).toBe("completed");
      expect(calls.join()).toBe("folder,list,convertA,convertB");
    },
  );
});
