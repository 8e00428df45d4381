/** Agents with one job on a virtual clock. They declare the same skill and description. */
import { SeededRandom } from "@triad/testkit";
import { expect, it } from "vitest";
import { chooseWithinJob, type ModelStates } from "../../src/leader/router/job-choice.ts";
import { type RoutedAgent, route } from "../../src/rules/routing/router.ts";
import {
  fenceOf,
  finished,
  MemoryState,
  manifest,
  openTask,
  pick,
  registerTeam,
  registerWorker,
} from "../state/memory-state.ts";

const JOBS = { first: "Refunds.", second: "Refunds.", shipping: "Parcels." };
const AT_REST: ModelStates = { isUnavailable: () => false, readLoad: () => undefined };

function createOffice(seed = 1) {
  const [state, random] = [new MemoryState(), new SeededRandom(seed)];
  const agents = Object.entries(JOBS).map(([name, description]) => ({
    ...manifest().agents[0]!,
    name,
    description,
    capabilities: { [name === "shipping" ? "b" : "a"]: 0.8 },
    models: [{ label: name }],
  }));
  const team = manifest({ agents });
  state.apply([registerTeam(team), registerWorker("w1", "b1", team)], 0);
  let count = 0;

  const choose = (models = AT_REST, explore = random.unit()): string => {
    const candidates = Object.keys(JOBS).map((agent) => ({
      agent,
      skills: state.tx.agent(agent)!.skills,
      inFlight: 0,
      capacity: 64,
      hasExamples: true,
      lastTurnAffinity: 0,
      affinity: agent === "shipping" ? 0.48 : 0.5,
    }));
    const request = { requires: undefined, hasText: true, incumbent: undefined, explore };
    const routed = route(request, candidates) as RoutedAgent;
    return chooseWithinJob(state.tx, routed, request, candidates, {
      models,
      buildCandidates: (names) => candidates.filter(({ agent }) => names.includes(agent)),
    }).agent;
  };

  const run = (agent: string, serviceMs: number | "fails", user = `user ${count}`): string => {
    const [task, at] = [`t-${++count}`, count * 1_000];
    const assign = [pick(state, task, 1, agent, "w1", { requires: { a: 1 } })];
    expect(
      state.one(openTask(task, { to: agent, requires: { a: 1 }, user, assign }), at).outcome,
    ).toBe("ok");
    const step = { task, step: 1, member: 0, fence: fenceOf(state, task), retryAt: 0, assign: [] };
    const error = { code: "TRIAD_STEP_FAILED", message: "No." };
    if (serviceMs === "fails")
      state.one({ type: "StepFailed", ...step, cause: "threw", terminal: true, error }, at);
    else state.one(finished(state, task, { serviceMs: serviceMs * (0.5 + random.unit()) }), at);
    return task;
  };
  return { state, choose, run };
}

it.each([1, 2, 3])("the work follows the better agent, and keeps to its job (seed %i)", (seed) => {
  const { choose, run } = createOffice(seed);
  for (const firstMs of [200, "fails", 200, 1_600, 200] as const) {
    const chosen = Array.from({ length: 200 }, () => {
      const agent = choose();
      run(agent, agent === "first" ? firstMs : 400);
      return agent;
    });
    const best = firstMs === 200 ? "first" : "second";
    expect(chosen.slice(-50).filter((agent) => agent === best).length).toBeGreaterThan(35);
    expect(chosen).not.toContain("shipping");
  }
});

it.each<[string, Partial<ModelStates>, string]>([
  ["one model is unavailable", { isUnavailable: (model) => model === "first" }, "second"],
  ["both are unavailable", { isUnavailable: (model) => model !== "shipping" }, "first"],
  [
    "one is full",
    { readLoad: (model) => ({ calls: 4, places: model === "first" ? 2 : 8 }) },
    "second",
  ],
])("%s", (_what, models, agent) => {
  expect(createOffice().choose({ ...AT_REST, ...models }, 1)).toBe(agent);
});

it("one user counts with at most five ratings", () => {
  const { state, run } = createOffice();
  run("first", 200);
  for (let n = 0; n < 40; n++)
    state.one(
      { type: "Feedback", task: run("first", 9_000, "eve"), quality: 0, request: `${n}` },
      50_000,
    );
  const { raters, skills } = state.tx.agent("first") ?? {};
  expect(raters).toHaveLength(5);
  expect(skills?.["a"]?.quality).toBeGreaterThanOrEqual((0.8 * 8) / 13 - 0.05);
  expect(skills?.["a"]?.quality).toBeLessThan(0.8);
});
