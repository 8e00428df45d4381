/**
 * An answer counts only for the question that the person read, even if the step now asks another
 * one at the same place.
 */
import { describe, expect, it } from "vitest";
import { EffectApi } from "../../src/api/requests/effect-api.ts";
import { taskView } from "../../src/api/views/tasks/task-view.ts";
import { openTask, pick, registerTeam, registerWorker } from "../state/memory-state.ts";
import { ObservedState } from "./observed-state.ts";

function asking() {
  const state = new ObservedState();
  const write = async (command: Parameters<typeof state.apply>[0][number]) => {
    const [result] = state.apply([command], 5_000).results;
    if (result === undefined) throw new Error("no result");
    return result;
  };
  const found = (id: string) => {
    const task = state.tx.task(id);
    if (task === undefined) throw new Error(`no task ${id}`);
    return task;
  };
  const api = new EffectApi({ state, write, reads: { current: async () => undefined, found } });
  state.apply([registerTeam(), registerWorker("w1", "b1")], 1_000);
  state.apply([openTask("t", { assign: [pick(state, "t", 1, "alice", "w1")] })], 1_000);
  const ask = (question: string, at: number, n = 1, more = false): string => {
    const fence = found("t").step?.members[0]?.fence ?? 0;
    const effect = {
      type: "EffectIntended",
      task: "t",
      step: 1,
      member: 0,
      fence,
      n,
      name: "ask",
      inputDigest: "",
    } as const;
    state.apply([{ ...effect, onDoubt: "ask", question, ...(more && { more }) }], at);
    return taskView(state, found("t"), [], () => "").waitingFor?.[0]?.questionId ?? "";
  };
  return { state, api, ask };
}

const REQUEST = { request: "r1", who: "owner" };
const UNNAMED = { code: "TRIAD_QUESTION_REQUIRED" };

describe("an answer", () => {
  it("that names no question counts for the task's first, but not for its second", async () => {
    const { state, api, ask } = asking();
    const yes = { kind: "said", text: "yes" } as const;
    ask("Refund 20?", 2_000);
    await api.resolve("t", { n: 1, isUnnamed: true }, yes, REQUEST);
    state.apply([{ type: "Assign", assign: [pick(state, "t", 1, "alice", "w1")] }], 5_000);
    ask("Refund 2,000?", 6_000, 2);

    const next = { ...REQUEST, request: "r2" };
    await expect(api.resolve("t", { n: 2, isUnnamed: true }, yes, next)).rejects.toMatchObject(
      UNNAMED,
    );
    expect(state.tx.effect("t", 1, 0, 2)?.state).toBe("asked");
    // Only one question was ever asked with this number.
    await api.resolve("t", { n: 2 }, yes, next);
    expect(state.tx.effect("t", 1, 0, 2)?.outcome).toMatchObject({ value: '"yes"' });
  });

  it("with only an id is refused if a question of the same moment had that id too", async () => {
    const { state, api, ask } = asking();
    const yes = { kind: "said", text: "yes" } as const;
    ask("Refund 20?", 2_000, 1, true);
    const questionId = ask("Refund 2,000?", 2_000, 2);
    await api.resolve("t", { n: 1, questionId }, yes, REQUEST);

    const next = { ...REQUEST, request: "r2" };
    await expect(
      api.resolve("t", { n: 2, questionId, isUnnamed: true }, yes, next),
    ).rejects.toMatchObject(UNNAMED);
    expect(state.tx.effect("t", 1, 0, 2)?.state).toBe("asked");
    await api.resolve("t", { n: 2, questionId }, yes, next);
    expect(state.tx.effect("t", 1, 0, 2)?.outcome).toMatchObject({ value: '"yes"' });
  });

  it("is refused for a later question at the same place", async () => {
    const { state, api, ask } = asking();
    const first = ask("Refund 20?", 2_000);
    // Somebody lets the step ask again.
    state.apply(
      [
        {
          type: "EffectResolved",
          task: "t",
          n: 1,
          verdict: { kind: "repeat" },
          request: "r",
          assign: [pick(state, "t", 1, "alice", "w1")],
        },
      ],
      3_000,
    );
    const second = ask("Refund 650?", 4_000);
    expect(second).not.toBe(first);
    const yes = { kind: "said", text: "yes" } as const;
    await expect(
      api.resolve("t", { n: 1, step: 1, questionId: first }, yes, {
        request: "late",
        who: "owner",
      }),
    ).rejects.toMatchObject({
      code: "TRIAD_EFFECT_NOT_WAITING",
    });
    for (const unnamed of [{ n: 1 }, { n: 1, step: 1 }])
      await expect(api.resolve("t", unnamed, yes, REQUEST)).rejects.toMatchObject(UNNAMED);
    await api.resolve("t", { n: 1, step: 1, questionId: second }, yes, {
      request: "right",
      who: "owner",
    });
    expect(state.tx.effect("t", 1, 0, 1)?.outcome).toEqual({ kind: "returned", value: '"yes"' });
  });
});
