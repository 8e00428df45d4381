/**
 * The negotiation as it is computed when it is read: by the theory page's definition, the same for
 * every reader, and like that of feature level 1.
 */
import {
  CONTEXT_DIM,
  floatsFromBytes,
  limits,
  quantiseScaled,
  type TeamManifest,
} from "@triad/protocol";
import { contextAfter, evidenceOf } from "@triad/protocol/negotiation";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { Negotiations } from "../../src/api/views/negotiations.ts";
import { stepsOf } from "../../src/api/views/tasks/task-view.ts";
import { buildContextFields } from "../../src/leader/dispatch/dispatched-context.ts";
import { keys } from "../../src/rules/state/records/keys.ts";
import {
  finished,
  MemoryState,
  manifest,
  openTask,
  pick,
  registerTeam,
  registerWorker,
} from "../state/memory-state.ts";
import { turnsOf } from "./observed-state.ts";

const TEXTS = [
  "a cheap room in the centre",
  "a train to the coast",
  "a table for two",
  "a room with a table",
  "",
];
const NAMES = Array.from({ length: 11 }, (_, i) => `agent-${i}`);

type PlainChatMessage = readonly [agent: string, output: string];

function teamOf(more: Partial<TeamManifest["negotiation"]> = {}): TeamManifest {
  const { agents, negotiation } = manifest();
  const all = NAMES.map((name, i) => ({
    ...agents[0]!,
    name,
    capabilities: { a: 0.3 + 0.05 * i },
  }));
  return manifest({ agents: all, negotiation: { ...negotiation, ...more } });
}

function started(first: string, team: TeamManifest = teamOf(), level?: number): MemoryState {
  const state = new MemoryState(level);
  state.apply([registerTeam(team), registerWorker("w1", "b1", team)], 1);
  state.one(
    openTask("t", {
      conversation: "c",
      maxTransitions: 1_000,
      assign: [pick(state, "t", 1, first, "w1")],
    }),
    2,
  );
  return state;
}

/** Commits the open step of the task, and hands off. */
function commit(state: MemoryState, output: string, to: string): void {
  const assign = [pick(state, "t", (state.task("t")?.steps ?? 0) + 2, to, "w1")];
  const evidence = quantiseScaled(evidenceOf(output, {}));
  expect(
    state.one(finished(state, "t", { output, evidence, next: { kind: "handoff", to }, assign }), 3)
      .outcome,
  ).toBe("ok");
}

function played(steps: readonly PlainChatMessage[], team?: TeamManifest): MemoryState {
  const state = started(steps[0]![0], team);
  for (const [i, [, output]] of steps.entries())
    commit(state, output, steps[i + 1]?.[0] ?? "agent-0");
  return state;
}

async function agreementsOf(
  state: MemoryState,
  negotiations = new Negotiations(state),
): Promise<readonly number[]> {
  return (await negotiations.agreed("t", await stepsOf(state, state.task("t")!))).map(
    ({ agreement }) => agreement,
  );
}

function dispatched(state: MemoryState, agent: string): Float32Array {
  const events = Array.from(
    { length: state.conversation("c")!.events },
    (_, i) => state.event("c", i + 1)!,
  );
  const { terms, trust } = buildContextFields(state, { agent, transcript: () => events });
  return contextAfter(events, agent, terms!, trust);
}

/** The definition of docs/internals/theory.md, in plain numbers and round by round. */
function byDefinition(
  steps: readonly PlainChatMessage[],
  trustOf?: (agent: string) => number,
): readonly number[] {
  let team: { agent: string; c: number[]; e: number[] }[] = [];
  const move = (agent: string, c: number[], e: number[]): void => {
    team = [...team.filter((one) => one.agent !== agent), { agent, c, e }].slice(
      -limits.TEAM_MEMBERS_MAX,
    );
    const q = team.map((one) => trustOf?.(one.agent) ?? 1);
    const most = Math.max(...q.map((own) => own * (q.reduce((sum, one) => sum + one) - own)));
    const own = team.at(-1)!;
    const pull = (x: number, k: number): number =>
      team
        .slice(0, -1)
        .reduce((sum, { c }, j) => sum + ((q.at(-1)! * q[j]!) / most) * (x - c[k]!), 0);
    for (let round = 0; round < 4; round++)
      own.c = own.c.map((x, k) => x - (0.45 / 2.2) * (pull(x, k) + 0.2 * (x - e[k]!)));
  };
  const zeros = new Array<number>(CONTEXT_DIM).fill(0);
  return steps.map(([agent, output]) => {
    const settled = [...evidenceOf(output, {})];
    const before = team.find((one) => one.agent === agent);
    if (team.length > 0 && team.at(-1) !== before)
      move(agent, before?.c ?? zeros, before?.e ?? zeros);
    const { c = settled, e = settled } = team.at(-1) ?? {};
    move(
      agent,
      c,
      e.map((x, k) => x + (settled[k]! - x) / 4),
    );
    const squares = team.flatMap((one) => one.c).reduce((sum, x) => sum + x * x, 0);
    const means = zeros.map((_, k) => team.reduce((sum, one) => sum + one.c[k]!, 0) / team.length);
    return squares === 0
      ? 1
      : 1 -
          team
            .flatMap((one) => one.c.map((x, k) => (x - means[k]!) ** 2))
            .reduce((sum, x) => sum + x) /
            squares;
  });
}

const said = fc.array(fc.tuple(fc.constantFrom(...NAMES), fc.constantFrom(...TEXTS)), {
  minLength: 1,
  maxLength: 20,
  size: "max",
});
const inTurn = (count: number): readonly PlainChatMessage[] =>
  Array.from({ length: count }, (_, i) => [NAMES[i % 3]!, TEXTS[i % 4]!]);

describe("the agreement of a step", () => {
  it("is what the theory page defines, with uniform and with trust weights", async () => {
    await fc.assert(
      fc.asyncProperty(
        said,
        fc.constantFrom("uniform" as const, "trust" as const),
        async (steps, weights) => {
          const state = played(steps, teamOf({ weights }));
          const wanted = byDefinition(
            steps,
            weights === "trust" ? (agent) => state.agent(agent)!.skills["a"]!.quality : undefined,
          );
          for (const [i, agreement] of (await agreementsOf(state)).entries())
            expect(agreement).toBeCloseTo(wanted[i]!, 5);
        },
      ),
      { numRuns: 20, seed: 33 },
    );
  });

  it("is not stored, and neither is a context", () => {
    const state = played(inTurn(5));
    expect(state.step("t", 5)?.agreement).toBeNull();
    expect(state.list(keys.contexts("c")).size).toBe(0);
  });

  it("is the same if the task is read after every step, by two readers at once, or only at its end", async () => {
    const steps = inTurn(40);
    const state = started("agent-0");
    const negotiations = new Negotiations(state);
    for (const [i, [, output]] of steps.entries()) {
      commit(state, output, NAMES[(i + 1) % 3]!);
      await agreementsOf(state, negotiations);
    }
    const atOnce = new Negotiations(state);
    const { value, turns } = await turnsOf(
      Promise.all([agreementsOf(state, atOnce), agreementsOf(state, atOnce)]),
    );
    expect(turns).toBeGreaterThanOrEqual(2);
    for (const agreements of value)
      expect(agreements).toEqual(await agreementsOf(state, negotiations));
    expect(await negotiations.agreed("t", [state.step("t", 7)!])).toMatchObject([
      { n: 7, agreement: value[0][6] },
    ]);
  });

  it("costs only the new steps if the task is read again, unless its steps were replaced", async () => {
    let state = played(inTurn(30));
    let reads = 0;
    const negotiations = new Negotiations({
      step(task, n) {
        reads++;
        return state.step(task, n);
      },
    });
    await negotiations.after("t", 29);
    reads = 0;
    await negotiations.after("t", 30);
    expect(reads).toBe(2);
    // The same id and numbers, but other steps. They come later in the log.
    state = started("agent-1");
    state.one(registerWorker("w2", "b2", teamOf()), 3);
    for (let i = 0; i < 30; i++) commit(state, TEXTS[i % 2]!, NAMES[i % 2]!);
    expect((await negotiations.after("t", 30)).agreements).toEqual(await agreementsOf(state));
  });

  it("stays the same when the team gets other settings", async () => {
    const state = played(inTurn(6));
    const before = await agreementsOf(state);
    const other = teamOf({ beta: 3 });
    state.apply([registerTeam(other), registerWorker("w2", "b2", other)], 4);
    expect(state.team()?.negotiation.beta).toBe(3);
    expect(await agreementsOf(state)).toEqual(before);
  });

  it("counts the last answer of an ensemble whose answers are joined", async () => {
    const state = played(inTurn(2));
    const [first, second] = [state.step("t", 1)!, state.step("t", 2)!];
    const member = {
      member: 0,
      agent: first.agent,
      worker: "w1",
      fence: 1,
      weight: 1,
      outcome: "answered",
      output: first.output,
    } as const;
    const [, judged] = await new Negotiations(state).agreed("t", [
      { ...first, output: "", members: [member] },
      second,
    ]);
    expect(judged?.agreement).toBe((await agreementsOf(state))[1]);
  });

  it("stays as it was stored at feature level 1, and the negotiation begins anew after such steps", async () => {
    const state = started("agent-0", teamOf(), 1);
    commit(state, TEXTS[0]!, "agent-1");
    commit(state, TEXTS[1]!, "agent-2");
    state.records.set(keys.level, { level: 2 });
    commit(state, TEXTS[2]!, "agent-0");
    commit(state, TEXTS[3]!, "agent-1");
    const later = await agreementsOf(played(inTurn(4).slice(2)));
    expect(await agreementsOf(state)).toEqual([
      state.step("t", 1)?.agreement,
      state.step("t", 2)?.agreement,
      ...later,
    ]);
  });
});

describe("the context of a step", () => {
  it("approaches what feature level 1 stored, to the precision of its bytes: only the start of newcomers differs", () => {
    const [old, now] = [started("agent-0", teamOf(), 1), started("agent-0")];
    for (const [i, [, output]] of inTurn(90).entries())
      for (const state of [old, now]) commit(state, output, NAMES[(i + 1) % 3]!);
    const [stored, computed] = [
      floatsFromBytes(old.context("c", "agent-0")!.context),
      dispatched(now, "agent-0"),
    ];
    expect(Math.hypot(...computed)).toBeGreaterThan(0.3);
    expect(Math.hypot(...computed.map((x, k) => x - stored[k]!))).toBeLessThan(0.01);
  });
});

it("an agent's profile is the mean evidence of its latest steps", async () => {
  const state = played([
    ["agent-0", TEXTS[1]!],
    ...Array.from({ length: 8 }, (): PlainChatMessage => ["agent-0", TEXTS[0]!]),
    ["agent-1", TEXTS[1]!],
    ["agent-1", TEXTS[2]!],
  ]);
  const [steady, varied, idle] = await new Negotiations(state).profilesOf(
    NAMES.slice(0, 3).map((name) => state.agent(name)!),
  );
  expect(Math.hypot(...steady!)).toBeCloseTo(1, 5);
  const [one, other] = [evidenceOf(TEXTS[1]!, {}), evidenceOf(TEXTS[2]!, {})];
  for (const [k, x] of varied!.entries()) expect(x).toBeCloseTo((one[k]! + other[k]!) / 2, 6);
  expect(idle).toHaveLength(0);
});

it("a profile that was read before follows new steps, and is empty when no step is kept", async () => {
  const state = played([["agent-0", TEXTS[0]!]]);
  const negotiations = new Negotiations(state);
  const profile = async (): Promise<Float32Array> =>
    (await negotiations.profilesOf([state.agent("agent-0")!]))[0]!;
  expect(Math.hypot(...(await profile()))).toBeCloseTo(1, 5);
  commit(state, TEXTS[1]!, "agent-1");
  expect(Math.hypot(...(await profile()))).toBeLessThan(0.9);
  state.records.delete(keys.stepPage("t", 0));
  expect(await profile()).toHaveLength(0);
});

it("a stored task shows the same agreement in every later version", async () => {
  expect(
    (await agreementsOf(played(inTurn(4)))).map((agreement) => agreement.toFixed(9)),
  ).toMatchInlineSnapshot(`
    [
      "1.000000000",
      "0.980247287",
      "0.968258918",
      "0.995388886",
    ]
  `);
});
