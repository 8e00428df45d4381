/** The tables of `experiment latency`. */

import { type Estimate, shown } from "../../shared/estimates.ts";
import type { Table } from "../harness/experiment.ts";
import { agreementOf } from "./agreement.ts";
import {
  type Metric,
  ORACLE,
  OURS,
  OURS_NO_LOAD,
  OURS_NO_QUEUE,
  OURS_NO_SKILL,
  PAPERS,
} from "./measure.ts";
import { SIMPLE } from "./policies.ts";
import {
  bestSimple,
  decomposed,
  estimateOf,
  type Group,
  type LengthsGroup,
  type LiveRun,
  meanOf,
  metricOf,
  nameOf,
  REFERENCE,
  reductionOf,
  sizesOf,
  TRACE,
} from "./rows.ts";

const AT = `pool ${REFERENCE[0]}, chain ${REFERENCE[1]}`;

const percent = ({ value, low, high }: Estimate): string =>
  shown({ value: value * 100, low: low * 100, high: high * 100 }, 0, " %");
const plain = (share: number): string => `${(share * 100).toFixed(0)} %`;
const seconds = (ms: number): string => (ms / 1_000).toFixed(1);

export function reductionTable(groups: readonly Group[]): Table {
  return {
    title: `Reduction of the mean task duration by our router; ${AT}; simulated models, virtual time (negative: slower)`,
    columns: [
      "setting",
      "ours, s",
      "best simple rule",
      "against it [95 %]",
      ...SIMPLE.map((name) => `against ${name}`),
      "against the oracle",
    ],
    rows: groups.map((group) => {
      const best = bestSimple(group);
      return [
        nameOf(group),
        seconds(meanOf(group, OURS)),
        best,
        percent(reductionOf(group, best)),
        ...SIMPLE.map((name) =>
          name === "round robin"
            ? percent(reductionOf(group, name))
            : plain(reductionOf(group, name).value),
        ),
        plain(reductionOf(group, ORACLE).value),
      ];
    }),
  };
}

export function paperTable(groups: readonly Group[]): Table {
  return {
    title: `The paper's own rule (equation 6), beside round robin, which is nearest to its baseline; ${AT}; simulated models, virtual time`,
    columns: [
      "setting",
      "round robin, s",
      `${PAPERS}, s`,
      "ours, s",
      `${PAPERS} against round robin [95 %]`,
      `ours against ${PAPERS} [95 %]`,
    ],
    rows: groups.map((group) => [
      nameOf(group),
      ...["round robin", PAPERS, OURS].map((name) => seconds(meanOf(group, name))),
      ...[percent(reductionOf(group, "round robin", PAPERS)), percent(reductionOf(group, PAPERS))],
    ]),
  };
}

export function sizeTable(groups: readonly Group[]): Table {
  const sized = groups.filter(({ load, skills }) => load === 0.6 && skills === "mixed");
  return {
    title: `By pool and chain (${sizesOf(sized)}), load 0.6, mixed skills; simulated models, virtual time`,
    columns: [
      "speeds",
      "pool",
      "chain",
      "ours, s [95 %]",
      "best simple rule",
      "against it [95 %]",
      "against round robin [95 %]",
    ],
    rows: sized.map((group) => {
      const { value, low, high } = estimateOf(group, OURS);
      return [
        ...[
          group.speeds,
          String(group.pool),
          String(group.chain),
          shown({ value: value / 1e3, low: low / 1e3, high: high / 1e3 }, 1),
        ],
        ...[
          bestSimple(group),
          percent(reductionOf(group, bestSimple(group))),
          percent(reductionOf(group, "round robin")),
        ],
      ];
    }),
  };
}

export function percentileTable(groups: readonly Group[]): Table {
  return {
    title: `Percentiles at load 0.6, ${AT}: means over seeds, s; simulated models, virtual time`,
    columns: ["setting", "policy", "mean", "p50", "p95", "p99", "attempts per task", "completed"],
    rows: groups
      .filter(({ load }) => load === 0.6)
      .flatMap((group) =>
        [...new Set([OURS, bestSimple(group), "round robin", PAPERS, ORACLE])].map((name) => [
          ...[nameOf(group), name],
          ...(["meanMs", "p50Ms", "p95Ms", "p99Ms"] as const).map((metric: Metric) =>
            seconds(meanOf(group, name, metric)),
          ),
          ...[meanOf(group, name, "attempts").toFixed(2), plain(meanOf(group, name, "completed"))],
        ]),
      ),
  };
}

export function decompositionTable(groups: readonly Group[]): Table {
  return {
    title: `Where the gain comes from, as shares of the baseline's mean that add up to the reduction; ${AT}; simulated models, virtual time`,
    columns: [
      "setting",
      "baseline",
      "reduction",
      "fewer retries",
      "less queueing",
      "faster models",
      "our hops",
    ],
    rows: groups.flatMap((group) =>
      [...new Set([bestSimple(group), "round robin"])].map((baseline) => {
        const { retries, queueing, models, hops } = decomposed(group, baseline);
        return [
          nameOf(group),
          baseline,
          plain(reductionOf(group, baseline).value),
          ...[retries, queueing, models, hops].map(plain),
        ];
      }),
    ),
  };
}

export function variantTable(groups: readonly Group[]): Table {
  const variants = [OURS, OURS_NO_QUEUE, OURS_NO_LOAD, OURS_NO_SKILL, "least loaded"];
  return {
    title: `Our router with one change: mean task duration, s; ${AT}; simulated models, virtual time`,
    columns: ["setting", ...variants, "gain from counting waiting steps [95 %]"],
    rows: groups.map((group) => [
      nameOf(group),
      ...variants.map((name) => seconds(meanOf(group, name))),
      percent(reductionOf(group, OURS_NO_QUEUE)),
    ]),
  };
}

export function lengthsTable(groups: readonly LengthsGroup[]): Table {
  return {
    title: groups.some(({ lengths }) => lengths === TRACE)
      ? "The same chain with the lengths of the trace, because no recorded answers were found; load 0.6, mixed skills; simulated models, virtual time"
      : "The same chain with recorded lengths of answers, load 0.6, mixed skills; simulated speeds, virtual time",
    columns: [
      "lengths",
      "speeds",
      "ours, s",
      "best simple rule",
      "against it [95 %]",
      "against round robin [95 %]",
    ],
    rows: groups.map((group) => [
      ...[group.lengths, group.speeds, seconds(meanOf(group, OURS)), bestSimple(group)],
      ...[
        percent(reductionOf(group, bestSimple(group))),
        percent(reductionOf(group, "round robin")),
      ],
    ]),
  };
}

export function liveTable(runs: readonly LiveRun[]): Table {
  return {
    title:
      "A live cluster at a time scale compared with virtual time, mean task duration in virtual s; simulated models (agents that sleep), one seed, no interval",
    columns: [
      ...[
        "setting",
        "tasks",
        "live, wall clock",
        "virtual, with this cluster's hop",
        "live ÷ virtual",
        "virtual, with the bench's hop",
      ],
      ...[
        "hop after the run, ms",
        "hop of the bench, ms",
        "sleeps ÷ requested time",
        "load average",
        "attempts live, virtual",
        "virtual, least loaded",
      ],
    ],
    rows: runs.map((run) => [
      ...[
        run.name,
        String(run.tasks),
        seconds(metricOf(run.live, "meanMs")),
        seconds(metricOf(run.virtualAtMeasuredHop, "meanMs")),
      ],
      ...[
        agreementOf(run).toFixed(2),
        seconds(metricOf(run.virtualAtBenchHop, "meanMs")),
        run.loneHopMs.toFixed(1),
        run.benchHopMs.toFixed(1),
      ],
      ...[run.sleptOverAsked.toFixed(2), run.loadAverage.toFixed(1)],
      `${metricOf(run.live, "attempts").toFixed(2)}, ${metricOf(run.virtualAtMeasuredHop, "attempts").toFixed(2)}`,
      seconds(metricOf(run.virtualLeastLoaded, "meanMs")),
    ]),
  };
}
