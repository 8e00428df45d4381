/**
 * Scores and ratings: what a score sees, that it never holds up a task, and that nothing of it
 * outlives the task.
 */

import { defineTeam } from "@triad/agent-worker";
import { describe, expect, it } from "vitest";
import { z } from "zod";
import {
  defineAgent,
  defineTool,
  runScores,
  type ScoredTask,
  type ScoreTools,
  type TeamOptions,
  type Turn,
} from "../../packages/agent-worker/src/index.ts";
import { runStep, testConversation } from "../../packages/agent-worker/src/testing.ts";
import { fakeModel } from "../../packages/agent-worker/test/support/models.ts";
import { outcomeView } from "../../packages/coordinator/src/api/views/score-view.ts";
import type { Transaction } from "../../packages/coordinator/src/rules/state/store/transaction.ts";
import { SmallCluster } from "./small-cluster.ts";

const prompt = { template: "{{input:text}}" };
const echo = (turn: Turn) =>
  turn.finish({ output: `re: ${turn.input}`, facts: { last: turn.input } });
const teamWith = (more: Partial<TeamOptions>, step: (turn: Turn) => unknown = echo) =>
  defineTeam({
    name: "desk",
    agents: [
      defineAgent({ name: "clerk", prompt, retry: { attempts: 1 }, step: step as typeof echo }),
    ],
    ...more,
  });

/** Runs until the task and its scores have ended. */
async function scored(cluster: SmallCluster, task: string) {
  await cluster.settle(task);
  for (const { task: scoring = task } of cluster.state.outcome(task)?.scores ?? [])
    await cluster.settle(scoring);
  return outcomeView(cluster.state, task).scores;
}

const recordsOf = ({ state }: SmallCluster) =>
  [...(state as Transaction).writes()].filter(([, record]) => record !== undefined);
const keysOf = (cluster: SmallCluster): string[] => recordsOf(cluster).map(([key]) => key);

describe("a score", () => {
  it("sees the conversation as its task left it, although the next task has run", async () => {
    const seen: ScoredTask[] = [];
    const step = async (turn: Turn) =>
      turn.effect("look up", { id: 7 }, () => new Date(5)).then(() => echo(turn));
    const cluster = new SmallCluster(
      teamWith(
        { scores: { seen: (task) => ({ score: seen.push(task) / 4, reason: task.input }) } },
        step,
      ),
    );
    for (const input of ["one", "two", "three"])
      cluster.open(input, input, { conversation: "c", user: "ada" });
    await scored(cluster, "three");
    expect(await scored(cluster, "two")).toMatchObject({ seen: { score: 0.5, reason: "two" } });
    expect(seen[1]).toMatchObject({
      task: "two",
      conversation: "c",
      user: "ada",
      status: "completed",
      input: "two",
      output: "re: two",
      agents: ["clerk"],
      facts: { last: "two" },
      history: [
        { by: "user", text: "one" },
        { by: "clerk", text: "re: one" },
      ],
      toolCalls: [{ agent: "clerk", name: "look up", input: { id: 7 }, result: new Date(5) }],
    });
    expect(cluster.state.meta()).toMatchObject({
      running: 0,
      scorings: 0,
      ended: { completed: 3 },
    });
  });

  it("that throws, hangs or returns nonsense holds up neither its task, the next one, nor the other scores", async () => {
    const gate = Promise.withResolvers<number>();
    const scores = {
      fine: () => true,
      none: () => null,
      big: () => 7,
      broken: () => Promise.reject(new Error("no database")),
    };
    const cluster = new SmallCluster(teamWith({ scores }));
    cluster.open("t", "hello");
    expect(await scored(cluster, "t")).toMatchObject({
      fine: { score: 1 },
      none: { score: null },
      big: { score: null, error: expect.stringContaining("returned 7") },
      broken: { score: null, error: expect.stringContaining("no database") },
    });
    const slow = new SmallCluster(teamWith({ scores: { slow: () => gate.promise } }));
    for (const id of ["a", "b"]) {
      slow.open(id, "hello", { conversation: "c" });
      expect(await slow.settle(id)).toBe(true);
    }
    expect(outcomeView(slow.state, "a").scores).toMatchObject({ slow: { pending: true } });
    gate.resolve(0.25);
    expect(await scored(slow, "a")).toMatchObject({ slow: { score: 0.25 } });
  });

  it("by a judge is paid once if its worker is lost", async () => {
    let calls = 0;
    const generate = async () => ({
      text: `{"reason":"call ${++calls}","score":0.75}`,
      tokensIn: 1,
      tokensOut: 1,
    });
    const team = teamWith({
      scores: { polite: { judge: "Is it polite?", model: "openai:judge" } },
    });
    const cluster = new SmallCluster(team, async () => fakeModel("judge", generate));
    cluster.open("t", "hello");
    await cluster.settle("t");
    cluster.onCommand = () => {
      const [{ task = "" } = {}] = cluster.state.outcome("t")?.scores ?? [];
      if (cluster.state.effect(task, 1, 0, 1)?.outcome == null) return;
      cluster.onCommand = () => undefined;
      cluster.lose();
    };
    const { polite } = (await scored(cluster, "t")) ?? {};
    expect(polite).toMatchObject({ score: 0.75, reason: "call 1" });
    expect(cluster.state.step(polite?.task ?? "", 1)?.start).toBe(2);
  });

  it("with a share runs on all tasks of some conversations", async () => {
    const cluster = new SmallCluster(
      teamWith({ scores: { some: { score: () => 1, share: 0.25 } } }),
    );
    const counts: number[] = [];
    for (let c = 0; c < 80; c++) {
      const ids = [`a${c}`, `b${c}`];
      for (const id of ids) cluster.open(id, "hello", { conversation: `c${c}` });
      await scored(cluster, `b${c}`);
      counts.push(ids.filter((id) => cluster.state.outcome(id) !== undefined).length);
    }
    expect(new Set(counts)).toEqual(new Set([0, 2]));
    expect(Math.abs(counts.filter(Boolean).length - 20)).toBeLessThan(10);
  });

  it("is computed anew after a retry, and the conversation still counts once", async () => {
    const step = (turn: Turn) =>
      turn.attempt === 1 ? Promise.reject(new Error("down")) : echo(turn);
    const cluster = new SmallCluster(
      teamWith({ scores: { done: ({ status }) => status === "completed" } }, step),
    );
    cluster.open("t", "hello");
    expect(await scored(cluster, "t")).toMatchObject({ done: { score: 0 } });
    cluster.apply({ type: "RetryTask", task: "t", request: "r", assign: [] });
    expect(await scored(cluster, "t")).toMatchObject({ done: { score: 1 } });
    expect(
      cluster.state.versionScores(cluster.state.rollout()?.current ?? "")?.scores,
    ).toMatchObject([["done", { count: 1, sum: 1 }]]);
    expect(keysOf(cluster).filter((key) => key.startsWith("task/"))).toHaveLength(2);
  });

  it("is deleted with its conversation, also while it runs, and stays in its space", async () => {
    const scores = {
      quick: ({ input }: ScoredTask) => ({ score: 1, reason: `they said ${input}` }),
      slow: () => new Promise<number>(() => undefined),
    };
    const cluster = new SmallCluster(
      teamWith({ scores, variants: { brief: { add: "Be brief." } } }),
    );
    cluster.open("t@acme", "my secret", { conversation: "c@acme" });
    await cluster.settle("t@acme");
    const [{ task: quick = "" } = {}] = cluster.state.outcome("t@acme")?.scores ?? [];
    await cluster.settle(quick);
    expect(quick).toMatch(/@acme$/);
    expect(cluster.state.space("acme")).toMatchObject({ tasks: 0, minute: { tasks: 1 } });
    cluster.apply({ type: "Feedback", task: "t@acme", quality: 0, request: "r" });
    expect(JSON.stringify(recordsOf(cluster))).toContain("they said my secret");
    cluster.apply({ type: "ForgetConversation", conversation: "c@acme" });
    cluster.apply({ type: "SetConfig", retentionMs: 500 });
    cluster.apply({ type: "Tick" });
    expect(keysOf(cluster).filter((key) => key.includes("@acme"))).toEqual([]);
    expect(JSON.stringify(recordsOf(cluster))).not.toContain("my secret");
    expect(cluster.state.meta().scorings).toBe(0);
  });

  it("uses neither the money nor the places of a space", async () => {
    const gate = Promise.withResolvers<void>();
    const generate = () =>
      gate.promise.then(() => ({
        text: '{"reason":"","score":1}',
        tokensIn: 1_000_000,
        tokensOut: 0,
      }));
    const polite = {
      judge: "Polite?",
      model: "openai:judge",
      price: { inputUsdPerMillion: 5, outputUsdPerMillion: 0 },
    };
    const cluster = new SmallCluster(teamWith({ scores: { polite } }), async () =>
      fakeModel("judge", generate),
    );
    cluster.apply({ type: "LimitSpace", space: "acme", limits: { steps: 1, usdPerMonth: 1 } });
    for (const id of ["a@acme", "b@acme"]) {
      cluster.open(id, "hello");
      await cluster.settle(id);
    }
    gate.resolve();
    expect(await scored(cluster, "b@acme")).toMatchObject({ polite: { score: 1 } });
    expect(cluster.state.space("acme")?.month.usd).toBe(0);
  });

  it("can't be asked for by name", () => {
    const cluster = new SmallCluster(teamWith({ scores: { fine: () => 1 } }));
    expect(() => cluster.open("t", "hello", { to: "triad-scorer" })).toThrow(/has no agent/);
    expect(cluster.state.team()?.agents).toEqual(["clerk"]);
  });
});

it("a team without scores and variants stores nothing for them", async () => {
  const cluster = new SmallCluster(teamWith({}));
  const before = cluster.state.meta().seq;
  cluster.open("t", "hello");
  await cluster.settle("t");
  expect(cluster.state.meta().seq - before).toBe(2);
  expect(
    keysOf(cluster).filter((key) => /^(?:outcome|trial|variants|vscores|opinions)/.test(key)),
  ).toEqual([]);
});

it("a test runs scores only if it asks for them", async () => {
  const refund = defineTool({
    description: "Pays back.",
    inputSchema: z.object({}),
    execute: () => "paid",
  });
  const team = defineTeam({
    name: "shop",
    model: "openai:any",
    scores: {
      paid: ({ toolCalls }) =>
        toolCalls.some(({ name, result }) => name === "refund" && result === "paid"),
      polite: { judge: "Polite?", share: 0 },
    },
    agents: [defineAgent({ name: "clerk", instructions: "Help.", tools: { refund } })],
  });
  const model = [{ calls: [{ name: "refund", input: {} }] }, "Done."];
  expect((await testConversation(team, { model }).say("Refund")).scores).toBeUndefined();
  const chat = testConversation(team, {
    model: [...model, '{"reason":"curt","score":0.5}'],
    scores: true,
  });
  expect((await chat.say("Refund")).scores).toEqual({
    paid: { score: 1 },
    polite: { score: 0.5, reason: "curt" },
  });
  expect(JSON.parse(chat.modelRequests.at(-1)?.prompt.match(/^\{.*\}/)?.[0] ?? "")).toMatchObject({
    input: "Refund",
    output: "Done.",
  });
  expect(chat.warnings).toEqual([]);
  expect(await runStep(team, "clerk", { input: "Refund", model })).toMatchObject({
    output: "Done.",
    modelRequests: [{}, {}],
  });
});

it("runScores needs no cluster", async () => {
  const team = teamWith({
    scores: { long: ({ output }) => output.length > 2, broken: () => Number.NaN },
  });
  expect(await runScores(team, { output: "yes" } as ScoredTask, () => ({}) as ScoreTools)).toEqual({
    long: { score: 1 },
    broken: { score: null, error: expect.stringContaining("returned NaN") },
  });
});

it.each<[Partial<TeamOptions>, string]>([
  [{ scores: { quality: () => 1 } }, 'the name "quality" is reserved'],
  [{ scores: { polite: { judge: "Polite?" } } }, "a judge needs a model"],
  [{ scores: { polite: "Polite?" as never } }, "must be a function, or an object"],
  [{ scores: { both: { judge: "Polite?", score: () => 1 } } }, "needs either"],
  [{ learnFrom: "solved" }, 'the team has no score "solved"'],
  [{ variants: { empty: {} } }, "changes nothing"],
  [{ variants: { "as-written": { add: "x" } } }, "is reserved for the agent's own prompt"],
  [{ variants: { small: { model: "openai:small" } } }, "it changes no agent"],
  [{ variants: { open: { add: "{{" } } }, 'agent "clerk", variants, open'],
])("a team with %j is refused", (more, problem) => {
  expect(() => teamWith(more)).toThrow(problem);
});
