/** Turns the rows of `experiment latency` into its summary. */

import { mean } from "../../../bench/shared/statistics.ts";
import { bootstrap, type Estimate, shown } from "../../shared/estimates.ts";
import type { Check, Row, Summary } from "../harness/experiment.ts";
import { agreementCaveat, agreementOf } from "./agreement.ts";
import { choiceSentence, choiceTable } from "./best-choice.ts";
import { OURS, OURS_FREE, OURS_NO_QUEUE, PAPERS } from "./measure.ts";
import { PAPER, panelsOf } from "./panels.ts";
import { SIMPLE } from "./policies.ts";
import { realChecks, realSentence, realTable } from "./real-summary.ts";
import {
  bestSimple,
  type Group,
  groupsOf,
  isAt,
  type LiveRun,
  lengthsOf,
  liveRunsOf,
  meanOf,
  nameOf,
  REFERENCE,
  realRunsOf,
  reductionOf,
  seedsOf,
  sizesOf,
} from "./rows.ts";
import {
  decompositionTable,
  lengthsTable,
  liveTable,
  paperTable,
  percentileTable,
  reductionTable,
  sizeTable,
  variantTable,
} from "./tables.ts";

/**
 * All policies get the same random numbers, so the interval is narrow enough to show the small loss
 * from learning noise. Only a loss is tolerated, not a gain.
 */
const CONTROL_MARGIN = 0.005;
const COMPLETED_MIN = 0.999;

const REAL_CAVEAT =
  "The real model answers a sum in a few words; with longer answers, the share of the time outside the model is smaller. The model's time is measured around the call in the worker, and includes the wait for a model that answers one request at a time. The agents are equal, so the choice gains nothing: the experiment measures what the choice costs.";

const percent = (estimate: Estimate): string =>
  shown(
    { value: estimate.value * 100, low: estimate.low * 100, high: estimate.high * 100 },
    1,
    " %",
  );
const plain = (share: number): string => `${(share * 100).toFixed(0)} %`;

export function summariseLatency(rows: readonly Row[]): Summary {
  const groups = groupsOf(rows);
  const reference = groups.filter((group) => isAt(group, REFERENCE));
  const lengths = lengthsOf(rows);
  const live = liveRunsOf(rows);
  const real = realRunsOf(rows);
  const control = controlOf(groups);
  const seeds = reference[0]!.policies[OURS]!.length;
  const range = rangeOf(groups);
  const overloaded = reference
    .filter((group) => reductionOf(group, bestSimple(group)).high < 0)
    .filter(isMixed);
  const at = (speeds: string, skills: string, load: number): Group =>
    reference.find(
      (group) => group.speeds === speeds && group.skills === skills && group.load === load,
    )!;
  const main = at("equal", "mixed", 0.6);
  return {
    sentence:
      `With simulated models in virtual time (${seeds} seeds, ${sizesOf(groups)}, our hop charged), the paper's 42 % is ${range.low <= PAPER && PAPER <= range.high ? "inside" : "outside"} the range ` +
      `${plain(range.low)} … ${plain(range.high)} of our router's reduction of mean latency, which depends on the baseline, the load, the pool and the chain. ` +
      `At load 0.6 with equal speeds and mixed skills, the reduction is ${percent(reductionOf(main, bestSimple(main)))} against the best simple rule (${bestSimple(main)}) and ${percent(reductionOf(main, "round robin"))} against round robin; ` +
      `with identical agents, it is ${percent(control.free)} against the least loaded one. ` +
      `At load 0.6 with equal speeds and mixed skills, the paper's own rule gains ${percent(reductionOf(main, "round robin", PAPERS))} over round robin, and ours ${percent(reductionOf(main, PAPERS))} over the paper's. ` +
      `${worstOf(groups)} ${choiceSentence(rows)}` +
      (real === undefined ? "" : ` ${realSentence(real)}`),
    tables: [
      ...[
        reductionTable(reference),
        paperTable(reference),
        choiceTable(rows),
        decompositionTable(reference),
        variantTable(reference),
        percentileTable(reference),
        sizeTable(groups),
      ],
      ...[
        lengthsTable(lengths),
        ...(live.length === 0 ? [] : [liveTable(live)]),
        ...(real === undefined ? [] : [realTable(real)]),
      ],
    ],
    checks: [...checksOf(groups, control), ...(real === undefined ? [] : realChecks(real))],
    picture: {
      description:
        "Bars: reduction of mean latency by our router against each baseline at load 0.6, by what is mixed among the agents. " +
        "Lines: mean latency of policies against load, pool and chain with mixed speeds and skills.",
      caption: `Simulated models (published first-token times and token counts), virtual time, ${seeds} seeds, the same random numbers for all policies. Our router's latency includes a hop of ${mean(seedsOf(main, OURS, "hopMs").map((hop, i) => hop / seedsOf(main, OURS, "attempts")[i]!)).toFixed(1)} ms per attempt. Round robin is nearest to the paper's baseline, but its conversations are not published.`,
      panels: panelsOf(groups),
    },
    figures: {
      seeds,
      rangeLow: range.low,
      rangeHigh: range.high,
      controlCharged: control.charged.value,
      controlFree: control.free.value,
      worseThanBestSimple: overloaded.length,
      ...Object.fromEntries(
        reference.flatMap((group) => [
          [`reductionBest ${nameOf(group)}`, reductionOf(group, bestSimple(group)).value],
          [`reductionRoundRobin ${nameOf(group)}`, reductionOf(group, "round robin").value],
        ]),
      ),
      ...Object.fromEntries(live.map((run) => [`liveOverVirtual ${run.name}`, agreementOf(run)])),
    },
    caveats: [...caveatsOf(live), hopCaveat(main), ...(real === undefined ? [] : [REAL_CAVEAT])],
  };
}

/**
 * Describes the setting where our router is worst compared with the best simple rule, and its
 * result there without counting waiting steps.
 */
function worstOf(groups: readonly Group[]): string {
  const times = (group: Group, policy: string): number =>
    meanOf(group, policy) / meanOf(group, bestSimple(group));
  const worst = groups.reduce((most, group) =>
    times(group, OURS) > times(most, OURS) ? group : most,
  );
  return (
    `The router's worst setting is a pool of ${worst.pool}, chains of ${worst.chain}, ${nameOf(worst)}: ${times(worst, OURS).toFixed(2)} times the latency of ${bestSimple(worst)} ` +
    `(${times(worst, OURS_NO_QUEUE).toFixed(2)} times if it ignored the steps that wait for a full agent).`
  );
}

const isMixed = ({ speeds, skills }: Group): boolean => speeds === "mixed" || skills === "mixed";

/** The lowest and highest mean reduction over all settings and simple rules. */
function rangeOf(groups: readonly Group[]): { readonly low: number; readonly high: number } {
  const all = groups.flatMap((group) =>
    SIMPLE.map((name) => 1 - meanOf(group, OURS) / meanOf(group, name)),
  );
  return { low: Math.min(...all), high: Math.max(...all) };
}

/**
 * Compares our router with the least loaded rule among identical agents, with and without hop
 * costs. Each seed gives one mean over all sizes and loads.
 */
function controlOf(groups: readonly Group[]): {
  readonly charged: Estimate;
  readonly free: Estimate;
} {
  const identical = groups.filter((group) => !isMixed(group));
  const of = (policy: string): Estimate => {
    const perGroup = identical.map((group) => {
      const least = seedsOf(group, "least loaded");
      return seedsOf(group, policy).map((ms, seed) => 1 - ms / least[seed]!);
    });
    return bootstrap(
      perGroup[0]!.map((_, seed) => mean(perGroup.map((values) => values[seed]!))),
      mean,
    );
  };
  return { charged: of(OURS), free: of(OURS_FREE) };
}

function checksOf(
  groups: readonly Group[],
  { charged, free }: ReturnType<typeof controlOf>,
): readonly Check[] {
  const completed = groups.flatMap((group) =>
    Object.keys(group.policies).map((name) => meanOf(group, name, "completed")),
  );
  // The random numbers belong to the task, step and attempt. With equal skills, the same attempts
  // fail under every policy.
  const spread = groups
    .filter(({ skills }) => skills === "equal")
    .map((group) => {
      const attempts = Object.keys(group.policies).map((name) => seedsOf(group, name, "attempts"));
      return Math.max(
        ...attempts.flatMap((values) =>
          values.map((value, seed) => Math.abs(value - attempts[0]![seed]!)),
        ),
      );
    });
  return [
    {
      what: "identical agents, our hop not charged: reduction against the least loaded one",
      expected: `0 within its interval, or a loss below ${CONTROL_MARGIN * 100} % (the router learns only noise there)`,
      measured: percent(free),
      holds: free.low <= 0 && (free.high >= 0 || free.low > -CONTROL_MARGIN),
    },
    {
      what: "identical agents, our hop charged: no gain",
      expected: "0 within its interval, or below",
      measured: percent(charged),
      holds: charged.low <= 0,
    },
    {
      what: "equal skills: difference in attempts per task between policies (same random numbers for all)",
      expected: "0",
      measured: String(Math.max(...spread)),
      holds: Math.max(...spread) === 0,
    },
    {
      what: "the same success rule for all: lowest share of completed tasks",
      expected: `≥ ${COMPLETED_MIN}`,
      measured: Math.min(...completed).toFixed(4),
      holds: Math.min(...completed) >= COMPLETED_MIN,
    },
  ];
}

/**
 * Hops take longer on a busy cluster. Calculates the hop time at which the gain would be used up,
 * if queues stayed the same.
 */
function hopCaveat(main: Group): string {
  const best = bestSimple(main);
  const attempts = meanOf(main, OURS, "attempts");
  const charged = meanOf(main, OURS, "hopMs") / attempts;
  const left = (meanOf(main, best) - meanOf(main, OURS)) / attempts;
  return `The charged hop is that of an idle cluster (${charged.toFixed(1)} ms); docs/reference/performance.md has longer ones under load. At ${nameOf(main)}, a hop of about ${(charged + left).toFixed(0)} ms would cancel the gain over ${best}.`;
}

function caveatsOf(live: readonly LiveRun[]): readonly string[] {
  return [
    "Models are simulated: lognormal first-token times and speeds from published measurements, token counts from a public trace, and an assumed 0.2 ms per prompt token. Successes are random, with fixed rates.",
    "The load is the agents' average utilisation if all get the same share of the work. With random, round robin and static, a slow or weak agent then has a higher load, at 0.6 and 0.8 more than it can handle, so the latency of these rules grows with the length of the run.",
    "The best simple rule of a setting is the one with the lowest mean over the same seeds. This favours that rule, so our reduction against it is too small rather than too large. The interval does not include the uncertainty of this selection.",
    "All prices are 0, so the router's cost term has no effect; neither has affinity, because the steps name a skill. Every agent declares the same quality for every skill. The first 20 % of the tasks are left out.",
    "If no agent is free, least loaded, JSQ(2), speed only and our router choose again when one becomes free (the product's waiting queue); random, round robin and static keep their choice. Speed only knows the true mean times and counts waiting steps. The oracle is our router with the true values.",
    "The paper's rule keeps its average of successes by skill, and takes the share of busy places as its utilisation. The paper does not say how it found the best agent. Among 1,000 agents, the next best is within 0.001 of it, which no number of ratings here could show.",
    agreementCaveat(live),
  ];
}
