/**
 * Variants, with the real rules and the real step runner. Draws follow from hashes, so every run
 * takes the same way.
 */

import { defineTeam } from "@triad/agent-worker";
import type { VariantView } from "@triad/protocol";
import { describe, expect, it } from "vitest";
import {
  defineAgent,
  digestOf,
  manifestOf,
  type TeamOptions,
  type Turn,
} from "../../packages/agent-worker/src/index.ts";
import { runStep, testConversation } from "../../packages/agent-worker/src/testing.ts";
import { fakeModel } from "../../packages/agent-worker/test/support/models.ts";
import { variantViews } from "../../packages/coordinator/src/api/views/variant-view.ts";
import { hashToFraction } from "../../packages/coordinator/src/rules/state/hash-to-fraction.ts";
import { SmallCluster } from "./small-cluster.ts";

const say = (turn: Turn) => turn.finish({ output: turn.prompt() });
const agent = (name: string, step: (turn: Turn) => unknown = say) =>
  defineAgent({
    name,
    prompt: { template: "plain" },
    retry: { attempts: 1 },
    step: step as typeof say,
  });
const VARIANTS = { good: { add: "good" }, bad: { add: "bad" } };
const teamWith = (more: Partial<TeamOptions> = {}) =>
  defineTeam({ name: "desk", variants: VARIANTS, agents: [agent("clerk")], ...more });

class Desk extends SmallCluster {
  private asked = 0;

  /** Returns the task, and the last word of its output. */
  async ask(
    more: Parameters<SmallCluster["open"]>[2] = {},
    space = "",
  ): Promise<readonly [string, string]> {
    const id = `t${++this.asked}${space}`;
    this.open(id, "hello", more);
    await this.settle(id);
    return [id, String(this.task(id).output).split("\n").at(-1) ?? ""];
  }

  rate(task: string, quality: number): void {
    this.apply({ type: "Feedback", task, quality, request: `r${this.state.meta().seq}` });
  }

  /** Each task is rated 1 with the chance of its variant. */
  async serve(
    count: number,
    chances: Readonly<Record<string, number>>,
    to = "clerk",
  ): Promise<void> {
    for (let i = 0; i < count; i++) {
      const [task, word] = await this.ask({ to });
      this.rate(task, Number(hashToFraction(`rating ${task}`) < (chances[word] ?? 0)));
    }
  }

  async variants(of = "clerk"): Promise<Readonly<Record<string, VariantView>>> {
    const [view] = await variantViews(this.state, of);
    return Object.fromEntries((view?.variants ?? []).map((one) => [one.name, one]));
  }
}

describe("a team with variants", () => {
  it("finds the better one, stops the harmful one, and lets a person start it anew", async () => {
    const desk = new Desk(teamWith());
    await desk.serve(700, { plain: 0.55, good: 0.95, bad: 0.02 });
    const { good, bad } = await desk.variants();
    expect(good).toMatchObject({ state: "better", share: expect.closeTo(0.9, 1) });
    expect(good?.difference?.low).toBeLessThan(0.4);
    expect(good?.difference?.high).toBeGreaterThan(0.4);
    expect(bad).toMatchObject({
      state: "stopped",
      share: 0,
      stopped: { reason: expect.stringContaining("prompt as written") },
    });
    expect([...desk.state.list("happened/").values()].at(-1)).toMatchObject({
      kind: "variantStopped",
      of: "bad of clerk",
    });
    const [{ history = [] } = {}] = await variantViews(desk.state, "clerk");
    expect(history.map(({ conversations }) => conversations)).toEqual(
      Array.from({ length: 88 }, (_, i) => 8 * i),
    );
    desk.apply({ type: "SetVariant", agent: "clerk", variant: "bad", runs: true });
    expect((await desk.variants())["bad"]).toMatchObject({ state: "learning", scored: 0 });
  });

  it("keeps a conversation's variant, also in called agents, until it is stopped", async () => {
    const front = defineAgent({
      ...agent("front", async (turn) =>
        turn.finish({ output: (await turn.call("back", { input: "x" })).output }),
      ),
    });
    const desk = new Desk(
      defineTeam({ name: "desk", agents: [front, { ...agent("back"), variants: VARIANTS }] }),
    );
    const talks = new Map<string, string>();
    for (let i = 0; i < 36; i++) {
      const conversation = `c${i % 12}`;
      const [task, word] = await desk.ask({ conversation });
      expect(word).toBe(talks.get(conversation) ?? word);
      talks.set(conversation, word);
      if (i >= 12) for (const quality of [0, Number(i >= 24)]) desk.rate(task, quality);
    }
    const views = Object.values(await desk.variants("back"));
    expect(views.reduce((sum, { scored }) => sum + scored, 0)).toBe(12);
    expect(views.map(({ score }) => score?.mean)).toEqual([0.5, 0.5, 0.5]);
    const [conversation = ""] = [...talks].find(([, word]) => word === "bad") ?? [];
    desk.apply({ type: "SetVariant", agent: "back", variant: "bad", runs: false });
    expect((await desk.ask({ conversation }))[1]).toMatch(/^(?:plain|good)$/);
  });

  it("replays a waiting step with its variant, even if that was stopped meanwhile", async () => {
    const desk = new Desk(
      teamWith({
        agents: [agent("clerk", (turn) => turn.ask(turn.prompt()).then(() => say(turn)))],
      }),
    );
    for (let i = 0; i < 12; i++) await desk.ask();
    for (const variant of ["good", "bad"])
      desk.apply({ type: "SetVariant", agent: "clerk", variant, runs: false });
    const questions = desk.questions();
    expect(new Set(questions.map(({ text }) => text)).size).toBe(3);
    for (const question of questions) {
      desk.answer(question, '"yes"');
      await desk.settle(question.task);
      expect(desk.task(question.task).output).toBe(question.text);
    }
  });

  it("does not let one customer's ratings decide", async () => {
    const desk = new Desk(teamWith());
    for (let i = 0; i < 150; i++) {
      const [task, word] = await desk.ask({ user: `user${i}` }, "@acme");
      desk.rate(task, Number(word !== "good"));
    }
    expect((await desk.variants())["good"]).toMatchObject({ state: "learning", scored: 5 });
  });

  it("stops a variant whose tasks fail, although nobody rates them", async () => {
    const step = (turn: Turn) =>
      turn.prompt().endsWith("bad") ? Promise.reject(new Error("no such model")) : say(turn);
    const desk = new Desk(
      teamWith({ variants: { bad: VARIANTS.bad }, agents: [agent("clerk", step)] }),
    );
    for (let i = 0; i < 260; i++) {
      const [task, word] = await desk.ask();
      if (word === "plain") desk.rate(task, 0.9);
    }
    expect((await desk.variants())["bad"]).toMatchObject({ state: "stopped", scored: 10 });
  });

  it("counts 0 for the variant of an agent that was replaced, however good the answer is", async () => {
    const usual = {
      ...agent("clerk", () => Promise.reject(new Error("no such model"))),
      capabilities: { help: 1 },
    };
    const desk = new Desk(
      teamWith({
        failover: true,
        agents: [usual, { ...agent("spare"), capabilities: { help: 0.1 } }],
      }),
    );
    const task = desk.say("c", "hello", { requires: { help: 1 } });
    await desk.settle(task);
    desk.rate(task, 1);
    const means = async (of: string) =>
      Object.values(await desk.variants(of)).flatMap(({ score }) => score?.mean ?? []);
    expect([await means("clerk"), await means("spare")]).toEqual([[0], [1]]);
    expect(desk.state.step(task, 1)).toMatchObject({
      agent: "spare",
      routing: { replaces: ["clerk"] },
    });
  });

  it("never stops the prompt as written, even below the team's floor or if a person asks", async () => {
    const desk = new Desk(
      teamWith({ variants: { good: VARIANTS.good }, variantLimits: { scoreMin: 0.5 } }),
    );
    await desk.serve(150, { plain: 0, good: 1 });
    const [asWritten] = Object.values(await desk.variants());
    expect(asWritten?.score?.high).toBeLessThan(0.5);
    expect(asWritten?.stopped).toBeUndefined();
    expect(asWritten?.share).toBeGreaterThanOrEqual(0.05);
    const stopped = desk.apply({
      type: "SetVariant",
      agent: "clerk",
      variant: asWritten?.name ?? "",
      runs: false,
    });
    expect(JSON.stringify(stopped)).toContain("the prompt as written can't be stopped");
  });

  it("stops a variant below the team's floor, or above its cost", async () => {
    const low = new Desk(
      teamWith({ variants: { bad: VARIANTS.bad }, variantLimits: { scoreMin: 0.9 } }),
    );
    await low.serve(150, { plain: 0.3, bad: 0.3 });
    expect((await low.variants())["bad"]?.stopped?.reason).toContain("scoreMin is 0.9");
    const generate = async () => ({ text: "ok", tokensIn: 1_000, tokensOut: 0 });
    const variants = {
      large: { model: "openai:large", price: { inputUsdPerMillion: 50, outputUsdPerMillion: 0 } },
    };
    const agents = [defineAgent({ name: "clerk", instructions: "Help." })];
    const team = teamWith({
      model: "openai:small",
      variants,
      agents,
      variantLimits: { costUsdMax: 0.02 },
    });
    const dear = new Desk(team, async () => fakeModel("any", generate));
    await dear.serve(30, {});
    expect((await dear.variants())["large"]).toMatchObject({
      state: "stopped",
      conversations: 5,
      costUsd: expect.closeTo(0.05),
    });
  });

  it("lets a new agent start from what the others know of the team's variants, but not of their own", async () => {
    const shareOfSecond = async (team: ReturnType<typeof teamWith>): Promise<number> => {
      const desk = new Desk(team);
      await desk.serve(80, { plain: 0.4, good: 1, bad: 0.4 });
      for (let i = 0; i < 3; i++) await desk.ask({ to: "second" });
      return (await desk.variants("second"))["good"]?.share ?? 0;
    };
    const agents = [agent("clerk"), agent("second")];
    expect(await shareOfSecond(teamWith({ agents }))).toBeGreaterThan(0.7);
    expect(
      await shareOfSecond(
        defineTeam({
          name: "desk",
          agents: agents.map((one) => ({ ...one, variants: VARIANTS })),
        }),
      ),
    ).toBeCloseTo(0.32, 1);
  });

  it("forgets only the variant whose text has changed", async () => {
    const desk = new Desk(teamWith());
    await desk.serve(30, { plain: 0.5, good: 0.5, bad: 0.5 });
    const before = await desk.variants();
    const manifest = manifestOf(teamWith({ variants: { ...VARIANTS, bad: { add: "mended" } } }));
    expect(
      desk.apply({ type: "RegisterTeam", manifest, digest: digestOf(manifest), version: "next" })
        .outcome,
    ).toBe("ok");
    const scored = (views: typeof before) => Object.values(views).map((one) => one.scored);
    expect(before["bad"]?.scored).toBeGreaterThan(0);
    expect(scored(await desk.variants())).toEqual([...scored(before).slice(0, 2), 0]);
  });
});

it("a test gets the prompt as written, or the variant that it names", async () => {
  const clerk = defineAgent({
    name: "clerk",
    instructions: ({ user }) => `Help ${user}.`,
    variants: { other: { instructions: "Other." } },
  });
  const team = defineTeam({
    name: "desk",
    model: "openai:any",
    variants: { brief: { add: "Be brief." } },
    agents: [clerk],
  });
  const systemOf = async (given: { readonly variant?: string }) => {
    const chat = testConversation(team, { model: ["ok"], user: "Ada", ...given });
    await chat.say("hello");
    return chat.modelRequests[0]?.system;
  };
  expect([
    await systemOf({}),
    await systemOf({ variant: "brief" }),
    await systemOf({ variant: "other" }),
  ]).toEqual(["Help Ada.", "Help Ada.\n\nBe brief.", "Other."]);
  expect((await runStep(teamWith(), "clerk", { input: "x", variant: "good" })).output).toBe(
    "plain\n\ngood",
  );
  await expect(systemOf({ variant: "brif" })).rejects.toThrow('no agent has a variant "brif"');
});
