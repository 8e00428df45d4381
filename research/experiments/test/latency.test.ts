/**
 * Tests the simulator of `experiment latency` against queueing theory and its own invariants, and
 * the summary of its rows.
 */
import { hash } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { UsageError } from "../../shared/usage-error.ts";
import type { Row } from "../harness/experiment.ts";
import { withoutPlace } from "../harness/run-experiment.ts";
import { agreementCaveat } from "../latency/agreement.ts";
import { EventQueue } from "../latency/event-queue.ts";
import { experiment } from "../latency/experiment.ts";
import { learnedPolicy, oraclePolicy } from "../latency/learned-policy.ts";
import { METRICS, measurePolicy, OURS, policiesOf } from "../latency/measure.ts";
import {
  ANSWER_TOKENS,
  MODELS,
  meanOf,
  meanServiceMs,
  quantileOf,
  serviceMsOf,
} from "../latency/models.ts";
import { type Policy, SIMPLE, type SimplePolicy, simplePolicy } from "../latency/policies.ts";
import type { RealChain } from "../latency/real.ts";
import { ARMS, type Arm, type RealShape } from "../latency/real-order.ts";
import { realChecks, realSentence, realTable } from "../latency/real-summary.ts";
import {
  decomposed,
  type Group,
  groupsOf,
  type LiveRun,
  type RealRuns,
  reductionOf,
} from "../latency/rows.ts";
import { simulate } from "../latency/simulate.ts";
import { summariseLatency } from "../latency/summary.ts";
import { CAPACITY, type Setting, type Spread, type World, worldOf } from "../latency/world.ts";

const setting = (over: Partial<Setting> = {}): Setting => ({
  pool: 4,
  chain: 3,
  load: 0.6,
  speeds: "mixed",
  skills: "mixed",
  seed: 1,
  tasks: 120,
  ...over,
});
const meanLatency = (world: World, policy: Policy, hopMs = 0): number => {
  const outcomes = simulate(world, policy, hopMs);
  return outcomes.reduce((sum, { latencyMs }) => sum + latencyMs, 0) / outcomes.length;
};

describe("the event queue", () => {
  it("returns events by time, and events of the same time in the order in which they were added", () => {
    fc.assert(
      fc.property(fc.array(fc.integer({ min: 0, max: 20 })), (times) => {
        const queue = new EventQueue<number>();
        for (const [i, at] of times.entries()) queue.add(at, i);
        const taken: number[] = [];
        for (let next = queue.take(); next !== undefined; next = queue.take())
          taken.push(next.value);
        expect(taken).toEqual(
          times.map((_, i) => i).sort((a, b) => times[a]! - times[b]! || a - b),
        );
      }),
    );
  });
});

describe("the simulated models", () => {
  it("have the percentiles of the table, and correct quantiles", () => {
    for (const speed of MODELS) {
      expect(serviceMsOf(speed, 0, 0, 0)).toBeCloseTo(speed.firstTokenP50Ms, 6);
      expect(serviceMsOf(speed, 1.645, 0, 0)).toBeCloseTo(speed.firstTokenP95Ms, 6);
    }
    expect(quantileOf(ANSWER_TOKENS, 0.5)).toBe(129);
    expect(meanOf(ANSWER_TOKENS)).toBeGreaterThan(180);
    expect(meanOf(ANSWER_TOKENS)).toBeLessThan(240);
  });

  it("have the mean service time that the oracle policy uses", () => {
    const { agents, tasks } = worldOf(setting({ tasks: 3_000, chain: 2 }));
    const [agent] = agents;
    const times = tasks.flatMap(({ steps }) =>
      steps.map((step) =>
        serviceMsOf(agent!.speed, step.attempt(1).normal, step.contextTokens, step.answerTokens),
      ),
    );
    const mean = times.reduce((sum, ms) => sum + ms, 0) / times.length;
    expect(mean / agent!.meanServiceMs).toBeGreaterThan(0.97);
    expect(mean / agent!.meanServiceMs).toBeLessThan(1.03);
    expect(agent!.meanServiceMs).toBeGreaterThan(meanServiceMs(agent!.speed, 0, 0));
  });
});

/** Records the load that the policy sees, to check that no agent exceeds its capacity. */
function watched(policy: Policy, seen: number[]): Policy {
  return {
    ...policy,
    choose(step, load) {
      seen.push(...load.inFlight);
      return policy.choose(step, load);
    },
  };
}

describe("the simulator", () => {
  const names = [...SIMPLE, "ours", "oracle"] as const;
  const make = (name: (typeof names)[number], world: World): Policy =>
    name === "ours"
      ? learnedPolicy(world)
      : name === "oracle"
        ? oraclePolicy(world)
        : simplePolicy(name as SimplePolicy, world);

  it("completes every task, never exceeds an agent's capacity, and accounts for all of the time", () => {
    fc.assert(
      fc.property(
        fc.constantFrom(...names),
        fc.integer({ min: 1, max: 6 }),
        fc.integer({ min: 1, max: 4 }),
        fc.double({ min: 0.2, max: 0.9, noNaN: true }),
        fc.integer({ min: 1, max: 1_000 }),
        (name, pool, chain, load, seed) => {
          const world = worldOf(setting({ pool, chain, load, seed, tasks: 40 }));
          const seen: number[] = [];
          const outcomes = simulate(world, watched(make(name, world), seen), 5);
          expect(Object.keys(outcomes)).toHaveLength(40);
          expect(Math.max(...seen)).toBeLessThanOrEqual(CAPACITY);
          expect(Math.min(...seen)).toBeGreaterThanOrEqual(0);
          for (const { latencyMs, waitingMs, serviceMs, backoffMs, hopMs, attempts } of outcomes) {
            expect(waitingMs).toBeGreaterThanOrEqual(0);
            expect(waitingMs + serviceMs + backoffMs + hopMs).toBeCloseTo(latencyMs, 3);
            expect(hopMs).toBeCloseTo(5 * attempts, 6);
          }
        },
      ),
      { numRuns: 60 },
    );
  });

  it("gives every policy the same random draws, and repeats a run exactly", () => {
    const world = worldOf(setting({ skills: "equal" }));
    const attempts = names.map((name) =>
      simulate(world, make(name, world), 0).map((outcome) => outcome.attempts),
    );
    for (const ofPolicy of attempts) expect(ofPolicy).toEqual(attempts[0]);
    const again = worldOf(setting({ skills: "equal" }));
    expect(simulate(again, make("ours", again), 0)).toEqual(
      simulate(world, make("ours", world), 0),
    );
  });

  it("has the waiting times that queueing theory predicts for low and high load", () => {
    const waiting = (load: number): number => {
      const world = worldOf(
        setting({ pool: 1, chain: 1, load, speeds: "equal", skills: "equal", tasks: 4_000 }),
      );
      const outcomes = simulate(world, simplePolicy("least loaded", world), 0);
      return outcomes.reduce((sum, { waitingMs }) => sum + waitingMs, 0) / outcomes.length;
    };
    const world = worldOf(
      setting({ pool: 1, chain: 1, load: 0.8, speeds: "equal", skills: "equal", tasks: 4_000 }),
    );
    const serviceMs = world.agents[0]!.meanServiceMs;
    // M/M/4 at load .8 waits .746 service times (Erlang C .596 / (4 · .2)). Service times here vary
    // less than exponential ones, so the wait is shorter, but more than half of that.
    expect(waiting(0.8) / serviceMs).toBeGreaterThan(0.746 / 2);
    expect(waiting(0.8) / serviceMs).toBeLessThan(0.746);
    expect(waiting(0.2) / serviceMs).toBeLessThan(0.02);
  });
});

describe("the product's router in the simulator", () => {
  it("is faster than least loaded if skills are mixed, and loses most of that without skill information", () => {
    const SEEDS = [1, 2, 3, 4, 5, 6];
    const gain = (variant: "as it is" | "blind to skill"): number => {
      const gains = SEEDS.map((seed) => {
        const world = worldOf(
          setting({ pool: 6, chain: 6, speeds: "equal", load: 0.3, tasks: 200, seed }),
        );
        return (
          1 -
          meanLatency(world, learnedPolicy(world, variant)) /
            meanLatency(world, simplePolicy("least loaded", world))
        );
      });
      return gains.reduce((sum, value) => sum + value, 0) / SEEDS.length;
    };
    const told = gain("as it is");
    expect(told).toBeGreaterThan(0.2);
    // Without skill information, the router still takes the first of equally loaded agents. Whether
    // that one is good depends on the seed.
    expect(told - gain("blind to skill")).toBeGreaterThan(0.15);
  });
});

/** Rows of a small grid, as the runner would write them. */
function rowsOf(
  seeds: number,
  harm: (name: string, numbers: readonly number[]) => readonly number[] = (_, numbers) => numbers,
): readonly Row[] {
  const blank: Omit<Row, "cell" | "seed" | "parameters" | "values"> = {
    experiment: "latency",
    configurationHash: "",
    dataHash: null,
    revision: "",
    dirty: false,
    machine: "",
    at: "",
    row: 1,
    rows: 1,
    clock: "virtual" as const,
    model: "simulated" as const,
    where: "simulator",
  };
  const spreads: readonly Spread[] = ["equal", "mixed"];
  const policies = (given: Setting): Record<string, readonly number[]> => {
    const world = worldOf(given);
    const names = policiesOf(given, true);
    return Object.fromEntries(
      names.map((name) => [
        name,
        harm(name, measurePolicy(name, world, { oursMs: 6, dispatchMs: 0.3 })),
      ]),
    );
  };
  return Array.from({ length: seeds }, (_, i) => i + 1).flatMap((seed) => [
    ...spreads.flatMap((speeds) =>
      spreads.flatMap((skills) =>
        [0.6].map((load): Row => {
          const runs = [
            {
              pool: 6,
              chain: 6,
              policies: policies({ pool: 6, chain: 6, load, speeds, skills, seed, tasks: 40 }),
            },
          ];
          return {
            ...blank,
            cell: `${speeds} ${skills} ${seed}`,
            seed,
            parameters: { part: "virtual", speeds, skills, load },
            values: { runs },
          };
        }),
      ),
    ),
  ]);
}

describe("the summary of the experiment", () => {
  const rows = rowsOf(3);

  it("splits a reduction into parts that add up to it", () => {
    for (const group of groupsOf(rows)) {
      for (const baseline of SIMPLE) {
        const { retries, queueing, models, hops } = decomposed(group, baseline);
        expect(retries + queueing + models + hops).toBeCloseTo(
          reductionOf(group, baseline).value,
          3,
        );
      }
    }
  });

  it("passes all checks, and fails one if identical agents bring a gain", () => {
    expect(summariseLatency(rows).checks.filter(({ holds }) => !holds)).toEqual([]);
    const faster = (name: string, numbers: readonly number[]): readonly number[] =>
      name.startsWith("ours")
        ? numbers.map((value, i) => (METRICS[i] === "meanMs" ? value * 0.97 : value))
        : numbers;
    const rigged = summariseLatency(rowsOf(3, faster)).checks.filter(({ holds }) => !holds);
    expect(rigged.map(({ what }) => what)).toEqual([
      expect.stringContaining("hop not charged"),
      expect.stringContaining("no gain"),
    ]);
  });

  it("says whether 42 % is inside the measured range, and never that it is reproduced", () => {
    const { sentence, caveats, tables } = summariseLatency(rows);
    expect(sentence).toMatch(/42 % is (inside|outside) the range/);
    expect(JSON.stringify({ sentence, caveats, tables })).not.toContain("reproduce");
    expect(sentence).toContain("chains of 6, pools of 6");
    for (const { title } of tables) expect(title).toMatch(/simulated/);
  });

  it("explains a difference between the live cluster and virtual time only as far as the rows allow", () => {
    const live = (meanMs: number, sleptOverAsked: number): LiveRun => {
      const numbers = (ms: number): readonly number[] =>
        METRICS.map((metric) => (metric === "meanMs" ? ms : 1));
      return {
        name: "one",
        tasks: 10,
        timeScale: 10,
        loneHopMs: 5,
        benchHopMs: 5,
        sleptOverAsked,
        loadAverage: 3,
        live: numbers(meanMs),
        virtualAtMeasuredHop: numbers(1_000),
        virtualAtBenchHop: numbers(1_000),
        virtualLeastLoaded: numbers(1_000),
      };
    };
    expect(agreementCaveat([live(1_050, 1)])).toContain("agrees with virtual time within 10 %");
    expect(agreementCaveat([live(1_200, 1)])).toContain(
      "1.20 times virtual time in 1 of 1 settings",
    );
    expect(agreementCaveat([live(1_200, 1)])).toContain("not the sleeps");
    expect(agreementCaveat([live(1_200, 1.2)])).toContain("in part the sleeps");
  });

  it("takes the fastest simple rule as the best one", () => {
    const group: Group = {
      speeds: "equal",
      skills: "equal",
      load: 0.3,
      pool: 2,
      chain: 2,
      policies: Object.fromEntries(
        [...SIMPLE, OURS].map((name, i) => [name, [METRICS.map(() => 100 - i)]]),
      ),
    };
    expect(reductionOf(group, "random").value).toBeCloseTo(0.06, 6);
  });
});

describe("the part with a real model", () => {
  const SHAPES: readonly RealShape[] = [
    { steps: 2, atOnce: 1 },
    { steps: 4, atOnce: 1 },
    { steps: 2, atOnce: 3 },
  ];
  const chain = (
    arm: Arm,
    { steps, atOnce }: RealShape,
    seed: number,
    harm: Partial<RealChain> = {},
  ): RealChain => ({
    arm,
    steps,
    atOnce,
    modelMs: 450 * steps,
    latencyMs: 450 * steps + (arm === "ours" ? 11 : 10) * steps + seed * steps,
    tokensIn: 10 * steps,
    tokensOut: 8 * steps,
    attempts: steps * atOnce,
    agents: 2,
    ...harm,
  });
  const runsOf = (harm: Partial<RealChain> = {}): RealRuns => ({
    model: "tiny",
    seeds: [1, 2, 3].map((seed) =>
      SHAPES.flatMap((shape) => ARMS.map((arm) => chain(arm, shape, seed, harm))),
    ),
  });

  it("names the model in its table and sentence, and shows the time outside the model for each shape", () => {
    const { title, columns, rows: lines } = realTable(runsOf());
    expect(title).toContain("tiny");
    expect(lines.map(([steps, atOnce]) => [steps, atOnce])).toEqual(
      [
        ["2", "1"],
        ["4", "1"],
        ["2", "3"],
      ].flatMap((shape) => [shape, shape]),
    );
    const ownMs = columns.indexOf("outside the model, ms per step [95 %]");
    expect(lines.map((line) => line[ownMs])).toEqual(
      [1, 2, 3].flatMap(() => ["13.0 [12.0, 14.0]", "12.0 [11.0, 13.0]"]),
    );
    expect(realSentence(runsOf())).toContain("(tiny)");
    expect(realSentence(runsOf())).toContain("chain of 4 steps");
    expect(realSentence(runsOf())).toContain("takes 1.0 ms [1.0, 1.0] more than one");
  });

  it("fails a check if the model was not called, or took longer than its chain", () => {
    expect(realChecks(runsOf()).every(({ holds }) => holds)).toBe(true);
    expect(realChecks(runsOf({ tokensOut: 0 })).map(({ holds }) => holds)).toEqual([false, true]);
    expect(realChecks(runsOf({ modelMs: 1e6 })).map(({ holds }) => holds)).toEqual([true, false]);
  });

  it("adds its own cells and configuration, and does not change the others", async () => {
    const plain = await experiment.plan({ profile: "default", seeds: 12, flags: {} });
    const { cells, configuration } = await experiment.plan({
      profile: "default",
      seeds: 12,
      flags: { model: "openai:tiny" },
    });
    const real = cells.filter(({ parameters }) => parameters["part"] === "real");
    expect(real).toHaveLength(10);
    expect(cells.filter((cell) => !real.includes(cell))).toEqual(plain.cells);
    expect(configuration).toMatchObject({ ...plain.configuration, model: "tiny", weights: null });
    expect(Object.keys(plain.configuration)).not.toContain("model");
  });

  it("identifies a model file by its SHA-256, keeps the cells' names without the file, and then refuses to run", async () => {
    const folder = mkdtempSync(join(tmpdir(), "triad-latency-"));
    try {
      const file = join(folder, "tiny.gguf");
      writeFileSync(file, "no weights");
      const given = { profile: "quick", seeds: 2, flags: { model: `local:${file}` } } as const;
      const there = await experiment.plan(given);
      expect(there.configuration["weights"]).toBe(hash("sha256", "no weights", "hex"));
      rmSync(file);
      const gone = await experiment.plan(given);
      expect(gone.cells.map(({ id }) => id)).toEqual(there.cells.map(({ id }) => id));
      const context = { ...given, signal: new AbortController().signal, say: () => undefined };
      await expect(experiment.begin(context, gone)).rejects.toThrow(UsageError);
    } finally {
      rmSync(folder, { recursive: true });
    }
  });

  it("refuses a recorded model", async () => {
    const given = { profile: "quick", seeds: 2, flags: { model: "replay:answers.jsonl" } } as const;
    const context = { ...given, signal: new AbortController().signal, say: () => undefined };
    await expect(experiment.begin(context, await experiment.plan(given))).rejects.toThrow(
      UsageError,
    );
  });

  it("is published without the model's folder or address, and still has the same cells", async () => {
    expect(withoutPlace("local:/some where/else/tiny.gguf")).toBe("local:tiny.gguf");
    expect(withoutPlace("--model=replay:answers/of/tiny.jsonl")).toBe("--model=replay:tiny.jsonl");
    expect(withoutPlace("openai-compatible:http://10.0.0.1:80/v1#a/tiny")).toBe(
      "openai-compatible:#a/tiny",
    );
    expect(withoutPlace("openai:tiny")).toBe("openai:tiny");
    expect(withoutPlace("--quick")).toBe("--quick");
    const idsOf = async (model: string): Promise<readonly string[]> =>
      (await experiment.plan({ profile: "quick", seeds: 2, flags: { model } })).cells.map(
        ({ id }) => id,
      );
    const given = "openai-compatible:http://10.0.0.1:80/v1#tiny";
    expect(await idsOf(withoutPlace(given))).toEqual(await idsOf(given));
  });
});

it("the plan names each cell once", async () => {
  for (const profile of ["quick", "default", "full"] as const) {
    const ids = (await experiment.plan({ profile, seeds: 3, flags: {} })).cells.map(({ id }) => id);
    expect(new Set(ids).size).toBe(ids.length);
  }
});
