/** Routing with more agents than one decision examines. */

import { describe, expect, it } from "vitest";
import { VECTORS } from "../../src/leader/router/meaning-match.ts";
import {
  finished,
  manifest,
  openTask,
  registerTeam,
  registerWorker,
} from "../state/memory-state.ts";
import { SingleCoordinator } from "../support/single-coordinator.ts";

const AGENTS = 2_000;
const ordinary = { ...manifest().agents[0]!, capabilities: { a: 0.5 } };

async function led(team: ReturnType<typeof manifest>): Promise<SingleCoordinator> {
  const one = new SingleCoordinator();
  one.lead();
  one.release();
  for (const command of [registerTeam(team), registerWorker("w1", "b1", team)])
    await propose(one, command);
  return one;
}

async function propose(
  one: SingleCoordinator,
  ...commands: Parameters<SingleCoordinator["replica"]["propose"]>[0][]
) {
  const done = Promise.all(commands.map((command) => one.replica.propose(command)));
  one.release();
  return done;
}

const holder = (one: SingleCoordinator, task: string): string | null =>
  one.state.tx.task(task)?.step?.members[0]?.agent ?? null;

describe("a team of thousands", () => {
  it("routes a task to the only agent with the skill, and a hand-off by name to any agent", async () => {
    const agents = Array.from({ length: AGENTS }, (_, n) => ({ ...ordinary, name: `a${n}` }));
    const one = await led(
      manifest({
        agents: [...agents, { ...ordinary, name: "last", capabilities: { a: 0.5, b: 0.5 } }],
      }),
    );
    await propose(one, openTask("t", { requires: { b: 1 } }));
    expect(holder(one, "t")).toBe("last");
    await propose(
      one,
      finished(one.state, "t", { next: { kind: "handoff", to: `a${AGENTS - 1}` } }),
    );
    expect(holder(one, "t")).toBe(`a${AGENTS - 1}`);
    await propose(one, finished(one.state, "t", { next: { kind: "handoff", requires: { b: 1 } } }));
    expect(holder(one, "t")).toBe("last");
  });

  it("finds an agent that is better than declared, and keeps choosing it", async () => {
    const one = await led(
      manifest({
        agents: Array.from({ length: AGENTS }, (_, n) => ({ ...ordinary, name: `a${n}` })),
      }),
    );
    const star = `a${AGENTS - 1}`;
    await propose(one, openTask("named", { requires: { a: 1 } }));
    await propose(one, finished(one.state, "named", { next: { kind: "handoff", to: star } }));
    await propose(one, finished(one.state, "named", { quality: 1 }));
    for (let i = 0; i < 60; i++)
      await propose(one, {
        type: "Feedback",
        task: "named",
        step: 2,
        quality: 1,
        request: `r${i}`,
      });
    const holders: (string | null)[] = [];
    for (let i = 0; i < 45; i++) {
      await propose(one, openTask(`t${i}`, { conversation: `c${i}` }));
      holders.push(holder(one, `t${i}`));
      await propose(one, finished(one.state, `t${i}`));
    }
    const first = holders.indexOf(star);
    expect(first).toBeGreaterThanOrEqual(0);
    expect(holders.slice(first).every((agent) => agent === star)).toBe(true);
  });

  it("gives every agent one task before any agent gets a second one", async () => {
    const agents = Array.from({ length: 600 }, (_, n) => ({
      ...ordinary,
      name: `a${n}`,
      concurrency: 1,
    }));
    const one = await led(manifest({ agents }));
    for (let i = 0; i < agents.length; i++)
      await propose(one, openTask(`t${i}`, { conversation: `c${i}` }));
    const holders = new Set(Array.from({ length: agents.length }, (_, i) => holder(one, `t${i}`)));
    expect(holders.size).toBe(agents.length);
    expect(holders.has(null)).toBe(false);
  });

  it("routes a text to the agent with similar examples, and its hand-off to another one", async () => {
    const agents = Array.from({ length: AGENTS }, (_, n) => ({ ...ordinary, name: `a${n}` }));
    const last = agents
      .slice(-300)
      .map((agent, n) => ({ ...agent, examples: [`question number ${n * 7919} about ${n}`] }));
    const one = await led(manifest({ agents: [...agents.slice(0, -300), ...last] }));
    const { requires: _, ...open } = openTask("t", {
      embedding: VECTORS.stored(`question number ${299 * 7919} about 299`),
    });
    await propose(one, open);
    expect(holder(one, "t")).toBe(`a${AGENTS - 1}`);
    await propose(one, finished(one.state, "t", { next: { kind: "handoff" } }));
    expect(holder(one, "t")).not.toBe(`a${AGENTS - 1}`);
    expect(holder(one, "t")).not.toBeNull();
  });
});
