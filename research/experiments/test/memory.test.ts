/** Tests the summary of `experiment memory` on known rows. */
import { describe, expect, it } from "vitest";
import type { Row } from "../harness/experiment.ts";
import { experiment } from "../memory/experiment.ts";
import { linearityOf } from "../memory/linearity.ts";
import { stepMsOf } from "../memory/pace.ts";
import { summariseMemory } from "../memory/summary.ts";

interface Given {
  readonly agents: number;
  readonly registered?: number;
  readonly stepsPerSecond: number;
  readonly lost?: number;
  /** Share of the processors that other work left free. */
  readonly idle?: number;
  /** Share of the processors that other work used under load. */
  readonly other?: number;
}

/**
 * A row for a cluster that needs 700 MiB, plus 20 KiB per registered idle agent and 60 KiB per
 * active agent.
 */
function rowOf(
  { agents, registered = agents, stepsPerSecond, lost = 0, idle = 0.95, other = 0.02 }: Given,
  run: number,
): Row {
  const [hops, waitMs, processorsIdle, processorsOther] = [10, 1_000, idle, other];
  const idleMib = 700 + (20 * registered) / 1024;
  const peakMib = idleMib + (40 * agents) / 1024;
  return {
    experiment: "memory",
    cell: `${agents} ${run}`,
    seed: run,
    parameters: { agents, registered, hops, waitMs },
    configurationHash: "",
    dataHash: null,
    revision: "",
    dirty: false,
    machine: "",
    at: "",
    row: 1,
    rows: 1,
    clock: "wall",
    model: "simulated",
    where: "live cluster",
    values: {
      agents,
      registered,
      hops,
      waitMs,
      idle: { leader: idleMib },
      peak: { leader: peakMib },
      after: { leader: peakMib },
      idleMib,
      peakMib,
      afterMib: peakMib,
      stateBytes: 1_145 * agents + 121 * (registered - agents),
      triples: agents * hops,
      steps: agents * (hops + 1) - lost,
      stepsPerSecond,
      stepMs: (agents * 1_000) / stepsPerSecond,
      waitingPerSecond: agents,
      processorsIdle,
      processorsOther,
    },
  };
}

const COUNTS = [100, 250, 500, 1_000] as const;
const summaryOf = (rate: (agents: number) => number, lost = 0) =>
  summariseMemory(
    COUNTS.flatMap((agents) =>
      [1, 2].map((run) => rowOf({ agents, stepsPerSecond: rate(agents), lost }, run)),
    ),
  );

describe("the summary of the experiment", () => {
  it("finds the marginal memory, the intercept and the state per agent", () => {
    const { figures } = summaryOf((agents) => 0.95 * agents);
    expect(figures["marginalIdleKib"]).toBeCloseTo(20, 6);
    expect(figures["marginalPeakKib"]).toBeCloseTo(60, 6);
    expect(figures["interceptIdleMib"]).toBeCloseTo(700, 6);
    expect(figures["stateBytesPerAgent"]).toBeCloseTo(1_145, 6);
  });

  it("says whether throughput grows linearly up to 500 agents, whatever happens beyond", () => {
    const linear = summaryOf((agents) => Math.min(0.95 * agents, 600));
    expect(linear.figures["linearityAt500"]).toBeCloseTo(1, 6);
    expect(linear.sentence).toContain("is shown");
    const saturated = summaryOf((agents) => Math.min(0.95 * agents, 300));
    expect(saturated.sentence).toContain("is refuted");
    expect(saturated.figures["efficiencyAt500"]).toBeCloseTo(0.6, 6);
  });

  it("says that linear throughput is neither shown nor refuted if clusters disagree", () => {
    const rate = (agents: number, run: number): number =>
      agents * (run === 1 || agents !== 250 ? 0.95 : 0.7);
    const rows = COUNTS.flatMap((agents) =>
      [1, 2].map((run) => rowOf({ agents, stepsPerSecond: rate(agents, run) }, run)),
    );
    expect(summariseMemory(rows).sentence).toContain("is neither shown nor refuted");
  });

  it("does not judge throughput if other work used the machine's processors", () => {
    const rows = COUNTS.map((agents) =>
      rowOf({ agents, stepsPerSecond: 10, idle: agents === 250 ? 0.3 : 0.9 }, 1),
    );
    const { sentence, figures } = summariseMemory(rows);
    expect(sentence).not.toContain("Near-linear");
    expect(sentence).toContain("up to 70 % of the processors were in use");
    expect(figures["linearityAt500"]).toBeUndefined();
    const later = COUNTS.map((agents) =>
      rowOf({ agents, stepsPerSecond: 10, other: agents === 500 ? 0.5 : 0 }, 1),
    );
    expect(summariseMemory(later).sentence).toContain("other work used up to 50 %");
  });

  it("fails a check if a step is missing, or if the rate is higher than possible", () => {
    expect(summaryOf((agents) => agents).checks.every(({ holds }) => holds)).toBe(true);
    expect(summaryOf((agents) => agents, 1).checks.filter(({ holds }) => !holds)).toHaveLength(1);
    expect(summaryOf((agents) => 2 * agents).checks.filter(({ holds }) => !holds)).toHaveLength(1);
  });

  it("fails a check if the memory of a process could not be read", () => {
    const row = rowOf({ agents: 100, stepsPerSecond: 90 }, 1);
    // JSON turns NaN into null.
    const broken = { ...row, values: { ...row.values, peak: { leader: null } } };
    const failed = summariseMemory([
      broken,
      rowOf({ agents: 500, stepsPerSecond: 450 }, 2),
    ]).checks.filter(({ holds }) => !holds);
    expect(failed.map(({ what }) => what)).toEqual([expect.stringContaining("every process")]);
  });

  it("says on how many clusters the regression is based, and draws no interval for a single cluster", () => {
    const rows = COUNTS.map((agents, i) => rowOf({ agents, stepsPerSecond: agents }, i + 1));
    const { tables, picture, sentence } = summariseMemory(rows);
    expect(tables[0]?.rows.map((row) => row.at(-1))).toEqual(["4", "4"]);
    expect(sentence).toContain("idle (4 clusters)");
    const [memory] = picture.panels;
    expect(
      memory?.kind === "lines" && memory.series[0]?.points.every(({ low }) => low === undefined),
    ).toBe(true);
  });

  it("of a single cluster has no slope, and never shows NaN", () => {
    const { sentence, tables } = summariseMemory([rowOf({ agents: 100, stepsPerSecond: 90 }, 1)]);
    expect(`${sentence} ${JSON.stringify(tables)}`).not.toContain("NaN");
    expect(tables[0]?.rows[0]).toContain("not known");
  });

  it("says below the picture that the paper's figure is not directly comparable", () => {
    const { picture } = summaryOf((agents) => agents);
    expect(picture.caption).toContain("76.5 GB");
    expect(picture.caption).toContain("not directly comparable");
  });

  it("distinguishes registered from active agents, and judges throughput only by clusters without idle agents", () => {
    const alone = COUNTS.map((agents, i) => rowOf({ agents, stepsPerSecond: 0.95 * agents }, i));
    const among = [100, 500].map((agents, i) =>
      rowOf({ agents, registered: 10_000, stepsPerSecond: 0.5 * agents }, i),
    );
    const [without, with10000] = [summariseMemory(alone), summariseMemory([...alone, ...among])];
    expect(with10000.sentence).toContain(
      "With 10000 agents registered, 500 of them active, it uses 895 MiB when idle and 915 MiB under load",
    );
    expect(with10000.sentence).toContain("is shown");
    for (const name of ["marginalIdleKib", "marginalPeakKib", "linearityAt500", "agentsMost"]) {
      expect(with10000.figures[name]).toBeCloseTo(without.figures[name]!, 6);
    }
    expect(with10000.figures["registeredMost"]).toBe(10_000);
    expect(with10000.caveats.join(" ")).toContain("A registered agent is not always active");
    expect(without.caveats.join(" ")).toContain("Every registered agent was active");
    expect(
      with10000.tables
        .find(({ title }) => title.startsWith("Registered"))
        ?.rows.map((row) => row.slice(0, 2)),
    ).toEqual([
      ["10000", "100"],
      ["100", "100"],
      ["10000", "500"],
      ["500", "500"],
    ]);
    expect(
      with10000.picture.panels.map((panel) => panel.kind === "lines" && panel.series.length),
    ).toEqual([6, 3]);
  });

  it("fails a check if a cluster has fewer registered agents than planned", () => {
    const row = rowOf({ agents: 100, registered: 10_000, stepsPerSecond: 90 }, 1);
    const short = { ...row, values: { ...row.values, registered: 9_999 } };
    const { checks } = summariseMemory([
      ...COUNTS.map((agents, i) => rowOf({ agents, stepsPerSecond: agents }, i)),
      short,
    ]);
    expect(checks.filter(({ holds }) => !holds).map(({ what }) => what)).toEqual([
      expect.stringContaining("registered"),
    ]);
  });
});

describe("the rule for near-linear throughput", () => {
  const SIZES = [100, 200, 300, 400, 500] as const;
  const clusters = (efficiency: (agents: number, i: number) => number) =>
    SIZES.map((agents, i) => ({
      agents,
      stepsPerSecond: agents * efficiency(agents, i),
      waitingPerSecond: agents,
    }));

  it("says shown, refuted or neither, with a wider interval for noisier clusters", () => {
    const level = linearityOf(clusters((_, i) => 0.95 + 0.005 * (i % 2)))!;
    expect(level.verdict).toBe("shown");
    expect(level.kept.high - level.kept.low).toBeLessThan(0.03);
    const saturated = linearityOf(clusters((agents) => Math.min(0.95, 300 / agents)))!;
    expect(saturated.verdict).toBe("refuted");
    expect(saturated.kept.high).toBeLessThan(0.9);
    const noisy = linearityOf(clusters((_, i) => [0.95, 0.7, 0.99, 0.75, 0.9][i]!))!;
    expect(noisy.verdict).toBe("neither");
    expect(noisy.kept.high - noisy.kept.low).toBeGreaterThan(level.kept.high - level.kept.low);
  });

  it("does not say shown if a single cluster in the middle falls behind", () => {
    expect(linearityOf(clusters((agents) => (agents === 300 ? 0.8 : 0.95)))).toMatchObject({
      verdict: "neither",
    });
  });

  it("ignores clusters beyond 500 agents, and gives no result for two clusters or a single size", () => {
    const beyond = [
      ...clusters(() => 0.95),
      { agents: 1_000, stepsPerSecond: 100, waitingPerSecond: 1_000 },
    ];
    expect(linearityOf(beyond)).toEqual(linearityOf(clusters(() => 0.95)));
    expect(linearityOf(clusters(() => 1).slice(0, 2))).toBeUndefined();
    expect(
      linearityOf(
        [1, 2, 3].map(() => ({ agents: 100, stepsPerSecond: 90, waitingPerSecond: 100 })),
      ),
    ).toBeUndefined();
  });
});

describe("the measured time of a step", () => {
  /** Conversations of `hops + 1` steps of `stepMs` each, which begin `apartMs` after each other. */
  const run = (conversations: number, hops: number, stepMs: number, apartMs: number) =>
    Array.from({ length: conversations }, (_, c) =>
      Array.from({ length: hops + 1 }, (__, n) =>
        BigInt(Math.round((7 + c * apartMs + n * stepMs) * 1e6)),
      ),
    );

  it("is the time from its start to the next start, whether conversations run in step or not", () => {
    for (const apartMs of [0, 10, 900])
      expect(stepMsOf(run(100, 10, 1_010, apartMs))).toBeCloseTo(1_010, 3);
  });

  it("counts only steps that began while all conversations were running", () => {
    const ms = (starts: readonly number[]): readonly bigint[] =>
      starts.map((at) => BigInt(at) * 1_000_000n);
    // Each conversation alone is fast; from 1,000 to 4,000 both run.
    expect(
      stepMsOf([ms([0, 100, 200, 1_000, 2_500, 4_000]), ms([1_000, 2_500, 4_000, 4_100, 4_200])]),
    ).toBe(1_500);
  });
});

it("the default plan has one cluster per seed, with ten sizes from 100 to 1,000 agents", async () => {
  const { cells } = await experiment.plan({
    profile: "default",
    seeds: experiment.seeds.default,
    flags: {},
  });
  expect(cells.length).toBeGreaterThanOrEqual(10);
  expect(new Set(cells.map(({ seed }) => seed)).size).toBe(cells.length);
  const sizes = cells
    .map(({ parameters }) => Number(parameters["agents"]))
    .toSorted((a, b) => a - b);
  expect([sizes[0], sizes.at(-1), new Set(sizes).size]).toEqual([100, 1_000, 10]);
});

it("more seeds repeat all sizes in another order and keep the first ten cells", async () => {
  const sizesOf = async (seeds: number): Promise<readonly unknown[]> =>
    (await experiment.plan({ profile: "full", seeds, flags: {} })).cells.map(
      ({ parameters }) => parameters["agents"],
    );
  const [ten, forty] = [await sizesOf(10), await sizesOf(experiment.seeds.full)];
  expect(forty.slice(0, 10)).toEqual(ten);
  const rounds = Array.from({ length: forty.length / 10 }, (_, round) =>
    forty.slice(10 * round, 10 * (round + 1)),
  );
  for (const round of rounds) expect(new Set(round)).toEqual(new Set(ten));
  expect(new Set(rounds.map((round) => round.join())).size).toBe(rounds.length);
});

it("the plan has a cluster with many registered agents per ten seeds, only with --registered", async () => {
  const cellsOf = async (seeds: number, flags: { readonly registered?: string }) =>
    (await experiment.plan({ profile: "default", seeds, flags })).cells.filter(
      ({ parameters }) => "registered" in parameters,
    );
  expect(
    (await cellsOf(10, { registered: "10000" })).map(({ parameters }) => [
      parameters["agents"],
      parameters["registered"],
    ]),
  ).toEqual([[500, 10_000]]);
  expect(await cellsOf(20, { registered: "10000" })).toHaveLength(2);
  expect([await cellsOf(10, {}), await cellsOf(10, { registered: "0" })]).toEqual([[], []]);
  for (const registered of ["many", "499", "1e9"])
    await expect(cellsOf(10, { registered })).rejects.toThrow("--registered");
});

it("the plan names each cell once", async () => {
  for (const profile of ["quick", "default", "full"] as const) {
    const ids = (await experiment.plan({ profile, seeds: 3, flags: {} })).cells.map(({ id }) => id);
    expect(new Set(ids).size).toBe(ids.length);
  }
});
