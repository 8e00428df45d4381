/**
 * Routing by meaning, with the product's rules and router but without a cluster. All sentences were
 * made up for this test.
 */

import type { StepAgentOptions, TeamOptions } from "@triad/agent-worker";
import { defineTeam } from "@triad/agent-worker";
import { limits } from "@triad/protocol";
import { expect, test } from "vitest";
import { teamWarnings } from "../packages/agent-worker/src/authoring/team-warnings.ts";
import { RouterDesk } from "../research/shared/router-desk.ts";

const agent = (
  name: string,
  template: string,
  more: Partial<StepAgentOptions> = {},
): StepAgentOptions => ({
  name,
  prompt: { template: `You are a helpful assistant. ${template}\n{{input:text}}` },
  step: (turn) => turn.finish(),
  ...more,
});
const MONEY = agent("a1", "You handle invoices, payments and refunds. Never talk about hotels.");
const TRIPS = agent("a2", "You book flights, trains and places to stay.");
const HEALTH = agent("a3", "You advise on illness, pain and medicine.");
const teamOf = (agents = [MONEY, TRIPS, HEALTH], more: Partial<TeamOptions> = {}) =>
  defineTeam({ name: "t", agents, ...more });
const ODD = "the zorblat is wibbling";

test("finds the agent by its prompt, without a word in common and in other languages", async () => {
  await using desk = new RouterDesk(teamOf());
  const texts = {
    a1: ["I want my money back", "Ich möchte die Rechnung bezahlen"],
    a2: ["a hotel in Rome", "necesito un vuelo a Madrid"],
    a3: ["my head hurts", "我生病了需要医生".repeat(6)],
  };
  for (const [name, own] of Object.entries(texts))
    for (const text of own) expect(desk.explain(text).agent, text).toBe(name);
  for (const text of ["🙂", "x".repeat(100_000)])
    expect(desk.explain(text).decision.confidence).toBeLessThan(0.6);
});

test("reads names, tools and descriptions, and examples in a language that the table lacks", async () => {
  const tools = {
    get: { description: "Tells the weather forecast", inputSchema: {}, execute: () => null },
  };
  const own = [
    { tools },
    { description: "Cooking" },
    { examples: ["Где моя посылка?"] },
    { examples: ["Верните деньги"] },
  ];
  await using desk = new RouterDesk(
    teamOf([agent("carRepair", ""), ...own.map((more, n) => agent(`a${n}`, "", more))], {
      routing: {},
    }),
  );
  const texts = [
    "my vehicle broke down",
    "will it rain",
    "a recipe for soup",
    "посылку не привезли",
    "хочу вернуть деньги",
  ];
  expect(texts.map((text) => desk.explain(text).agent)).toEqual([
    "carRepair",
    "a0",
    "a1",
    "a2",
    "a3",
  ]);
});

test("in a team that has only examples, an agent without them gets no text, and the start says so", async () => {
  const team = teamOf([HEALTH, agent("front", "", { examples: ["I have a question"] })]);
  await using desk = new RouterDesk(team);
  expect(desk.explain("which medicine helps against pain").agent).toBe("front");
  expect([teamWarnings(team), teamWarnings(teamOf())]).toEqual([
    [expect.stringContaining("does not choose them by a message's text: a3.")],
    [],
  ]);
});

test("beside agents with a description, one without gets only texts that are clearly its own", async () => {
  await using desk = new RouterDesk(
    teamOf([HEALTH, agent("front", "", { description: "I have a question" })]),
  );
  expect(
    [ODD, "which medicine helps against pain"].map((text) => desk.explain(text).agent),
  ).toEqual(["front", "a3"]);
});

test("agents that do the same job share the texts, whatever their names", async () => {
  await using desk = new RouterDesk(
    teamOf(
      ["fast", "careful"].map((name) =>
        agent(name, `You are ${name}.`, { capabilities: { a: 0.9 } }),
      ),
    ),
  );
  expect([desk.open("be fast"), desk.open("be fast")].sort()).toEqual(["careful", "fast"]);
});

test("a text that fits nobody goes to the fallback, unless it continues a conversation", async () => {
  await using desk = new RouterDesk(
    teamOf([MONEY, TRIPS, agent("rest", "")], { routing: { fallback: "rest" } }),
  );
  expect(desk.explain("who won the football match")).toMatchObject({
    agent: "rest",
    decision: { reason: "fallback" },
  });
  const before = { text: "a flight to Rome", agent: "a2" };
  expect([
    desk.explain("yes", before).agent,
    desk.explain("refund my payment", before).agent,
  ]).toEqual(["a2", "a1"]);
});

test("learns from ratings and corrections, keeps that over versions, and forgets the oldest", async () => {
  await using desk = new RouterDesk(teamOf());
  const answer = (text: string): string => {
    const first = desk.open(text);
    desk.endStep();
    return first;
  };
  const guess = desk.explain(ODD).agent;
  for (let user = 0; user < 2; user++) {
    answer(ODD);
    desk.feedback({ quality: 0 });
  }
  expect(desk.explain(ODD).agent).not.toBe(guess);
  for (const right of ["a1", "a2", "a3"]) {
    answer(ODD);
    desk.feedback({ agent: right });
    expect(desk.explain("my zorblat wibbles")).toMatchObject({
      agent: right,
      decision: { lessons: 1 },
    });
  }
  expect(() => desk.feedback({ agent: "nobody" })).toThrow("TRIAD_AGENT_UNKNOWN");
  desk.install(teamOf([MONEY, TRIPS, agent("a3", "You know gardens.")]));
  expect([ODD, "plant some roses"].map((text) => desk.explain(text).agent)).toEqual(["a3", "a3"]);
  for (let n = 0; n < limits.LESSONS_MAX; n++) {
    answer(`garden ${n}`);
    desk.feedback({ agent: "a3" });
  }
  expect(desk.explain(ODD).decision.lessons).toBe(limits.LESSONS_MAX);
});

test("learns from an agent that passes a task on, but never skips one that did its part", async () => {
  await using desk = new RouterDesk(teamOf());
  const nextAfter = (output: string): string => {
    expect(desk.open("I want my money back")).toBe("a1");
    desk.endStep({ kind: "handoff", to: "a2" }, output);
    desk.endStep();
    return desk.explain("I want my money back").agent;
  };
  expect([nextAfter("Paid."), nextAfter("")]).toEqual(["a1", "a2"]);
});

test("a conversation that was routed by letters at feature level 1 goes on by meaning", async () => {
  await using desk = new RouterDesk(
    teamOf([
      { ...MONEY, examples: ["my head office pays"] },
      { ...HEALTH, examples: ["I feel sick"] },
    ]),
    1,
  );
  expect(desk.open("my head hurts")).toBe("a1");
  desk.endStep({ kind: "handoff", to: "a3" });
  desk.endStep();
  expect(desk.open("my head hurts", "c")).toBe("a3");
  desk.setLevel(2);
  desk.endStep({ kind: "handoff" });
  desk.endStep();
  expect(desk.open("fever and nausea", "c")).toBe("a3");
});

test("mistakes in the settings are named", () => {
  expect(() => teamOf(undefined, { routing: { fallback: "x" } })).toThrow(
    'routing.fallback: the team has no agent "x"',
  );
  expect(() => teamOf(undefined, { routing: { among: 9 } })).toThrow("routing.among");
  expect(() => teamOf(undefined, { routing: { falback: "a1" } as never })).toThrow("falback");
});

test("a reply stays with the agent that asked, although it is nearer to another one", async () => {
  await using desk = new RouterDesk(teamOf());
  const before = { text: "a flight to Rome", agent: "a2" };
  for (const reply of ["By credit card, please.", "Something under 200 dollars."])
    expect([desk.explain(reply).agent, desk.explain(reply, before).agent], reply).toEqual([
      "a1",
      "a2",
    ]);
});
