/** Turns the rows of `experiment memory` into its summary. */
import type { Panel, Point, Series } from "../../../bench/shared/picture/panel.ts";
import { mean } from "../../../bench/shared/statistics.ts";
import { bootstrap, fitLine, type Line, shown } from "../../shared/estimates.ts";
import type { Check, Row, Summary } from "../harness/experiment.ts";
import { LINEAR_UNTIL, type Linearity, linearityOf, NEAR_LINEAR } from "./linearity.ts";
import { type Crowd, crowdsOf, isAlone, registeredIn } from "./rows.ts";
import {
  crowdTable,
  KIB_PER_MIB,
  kib,
  type Lines,
  processTable,
  registeredTable,
  regressionTable,
  tabulateInstructed,
} from "./tables.ts";

const PAPER_GB = 76.5;
const PAPER_AGENTS = 1_000;
/**
 * The largest shares of processor time that other work may take, before and under load. Above them,
 * throughput would only show how busy the machine was.
 */
const OTHER_MAX = { idle: 0.4, load: 0.2 } as const;
const BYTES_PER_MIB = 1_048_576;
/**
 * Tolerates timers that fire a little early, and rows of version 3, which can look too fast (see
 * pace.ts).
 */
const RATE_SLACK = 1.05;

const WHAT_IT_HOLDS =
  "The paper does not say what its 76.5 GB include: probably runtimes, prompts and conversation buffers, maybe models. Our figures include no model, so the two are not directly comparable";

export function summariseMemory(rows: readonly Row[]): Summary {
  const crowds = crowdsOf(rows.filter(({ parameters }) => parameters["isInstructed"] !== true));
  const instructed = crowdsOf(rows.filter(({ parameters }) => parameters["isInstructed"] === true));
  const alone = crowds.filter(isAlone);
  const counts = [...new Set(alone.map(({ agents }) => agents))].sort((a, b) => a - b);
  const most = counts.at(-1)!;
  const ofMost = alone.filter(({ agents }) => agents === most);
  const lines: Lines = {
    idle: fitLine(crowds.map((crowd) => ({ x: registeredIn(crowd), y: crowd.idleMib }))),
    peak: fitLine(alone.map(({ agents, peakMib }) => ({ x: agents, y: peakMib }))),
  };
  const { hops, waitMs } = ofMost[0]!;
  const linear = judged(alone);
  const stateBytesEach = mean(alone.map(({ stateBytes, agents }) => stateBytes / agents));
  const peak = mean(ofMost.map(({ peakMib }) => peakMib));
  const idle = mean(ofMost.map(({ idleMib }) => idleMib));
  const among = registeredTable(crowds);
  return {
    sentence:
      `A live cluster (3 coordinators, 2 workers, nats-server, supervisor) with ${most} active agents, whose models are simulated by waiting ${waitMs} ms, uses ${idle.toFixed(0)} MiB when idle and ${peak.toFixed(0)} MiB under load with ${most} conversations at once; ` +
      `by linear regression, one more registered agent adds ${kib(lines.idle.slope)} when idle (${crowds.length} clusters), and one more active agent with its conversation of ${hops + 1} steps adds ${kib(lines.peak.slope)} (${alone.length} clusters). An agent takes ${stateBytesEach.toFixed(0)} bytes of replicated state. ` +
      `${registeredSentence(crowds)}${throughputSentence(alone, linear)} ${describeInstructed(instructed)}${WHAT_IT_HOLDS}.`,
    tables: [
      regressionTable(crowds, lines),
      crowdTable(alone, counts),
      ...(among === undefined ? [] : [among]),
      processTable(ofMost),
      ...(instructed.length === 0 ? [] : [tabulateInstructed(instructed)]),
    ],
    checks: checksOf(rows, crowdsOf(rows)),
    picture: {
      description:
        "Resident memory of all processes against active agents, idle and under load, on straight lines. Steps per second against agents, with the maximum that the waiting time allows.",
      caption:
        `Live cluster, wall clock, models simulated (a wait of ${waitMs} ms), ${crowds.length} clusters. ` +
        `The paper: ${PAPER_GB} GB for ${PAPER_AGENTS} agents. ${WHAT_IT_HOLDS}.`,
      panels: panelsOf(crowds, counts, lines),
    },
    figures: {
      agentsMost: most,
      idleMibAtMost: idle,
      peakMibAtMost: peak,
      stateBytesPerAgent: stateBytesEach,
      marginalIdleKib: lines.idle.slope.value * KIB_PER_MIB,
      marginalPeakKib: lines.peak.slope.value * KIB_PER_MIB,
      interceptIdleMib: lines.idle.intercept.value,
      triplesAtMost: ofMost[0]!.triples,
      registeredMost: Math.max(...crowds.map(registeredIn)),
      ...(linear?.many === LINEAR_UNTIL
        ? { linearityAt500: linear.kept.value, efficiencyAt500: linear.efficiencyAtMany }
        : {}),
    },
    caveats: caveatsOf(crowds),
  };
}

function caveatsOf(crowds: readonly Crowd[]): readonly string[] {
  return [
    `${WHAT_IT_HOLDS}. ${PAPER_GB} GB / ${PAPER_AGENTS} = 76.5 MB per agent is given only for orientation.`,
    crowds.every(isAlone)
      ? "Every registered agent was active: the cost of inactive agents was not measured."
      : "A registered agent is not always active. An inactive one is in the state of every coordinator and in every thread of the workers, and may get a step at any time, but has no conversation. Compare the paper's concurrent agents only with the active ones.",
    "Node's resident memory includes memory that its garbage collector has not returned. So the slope under load includes garbage, and the intercept is the runtimes and libraries of seven processes. Shared pages are counted in every process.",
    `Near-linear was defined before the runs. Efficiency is the steps per second divided by what they would be if hand-offs took no time. Its regression line over the number of agents, up to ${LINEAR_UNTIL}, must keep ${NEAR_LINEAR * 100} % from the fewest to the most agents with its whole interval, and so must every cluster. It is refuted if the whole interval is below that.`,
    ...(crowds.some(({ stepMs }) => stepMs === undefined) ? [] : [PROTOCOL]),
    "Runs differ only by the scheduler; nothing is random. The intervals of memory resample clusters. The interval of throughput resamples the residuals of the regression line, because the sizes are chosen; with five clusters, it contains the true value in about 88 % of all cases, not in 95 %.",
  ];
}

/** How version 4 measures differently from version 3. The rule and the loads are the same. */
const PROTOCOL =
  "Two things changed before these runs, but not the rule and the loads. Conversations start evenly spread over the duration of one step, not all at once, because independent agents do not run in lockstep. And steps per second are the number of agents divided by the mean time from the start of a step to the start of the next one in its conversation. Before, the steps within a period were counted. A period can include one wave too many or too few, which made small numbers of agents look up to a tenth faster than possible.";

/** Describes the largest team with `instructions`. Empty if none was measured. */
function describeInstructed(crowds: readonly Crowd[]): string {
  const [largest] = crowds.toSorted((a, b) => b.agents - a.agents);
  if (largest === undefined) return "";
  const { agents, idleMib, peakMib } = largest;
  return `These agents have a hand-written step. One cluster of ${agents} active agents with \`instructions\` uses ${idleMib.toFixed(0)} MiB when idle and ${peakMib.toFixed(0)} MiB under load. `;
}

/** Describes the same number of active agents in a large team. Empty if this was not measured. */
function registeredSentence(crowds: readonly Crowd[]): string {
  const registered = Math.max(...crowds.map(registeredIn));
  const among = crowds.filter((crowd) => !isAlone(crowd) && registeredIn(crowd) === registered);
  if (among.length === 0) return "";
  const active = Math.max(...among.map(({ agents }) => agents));
  const same = among.filter(({ agents }) => agents === active);
  const of = (read: (crowd: Crowd) => number): string => mean(same.map(read)).toFixed(0);
  return (
    `With ${registered} agents registered, ${active} of them active, it uses ${of(({ idleMib }) => idleMib)} MiB when idle and ${of(({ peakMib }) => peakMib)} MiB under load, ` +
    `and completes ${of(({ stepsPerSecond }) => stepsPerSecond)} steps per second. `
  );
}

/**
 * The largest share of processor time in use before the load, and the largest share that other work
 * took under load, over all clusters.
 */
function otherWorkOf(crowds: readonly Crowd[]): { readonly idle: number; readonly load: number } {
  return {
    idle: Math.max(...crowds.map(({ processorsIdle }) => 1 - processorsIdle)),
    load: Math.max(...crowds.map(({ processorsOther }) => processorsOther ?? 0)),
  };
}

const isBusy = ({ idle, load }: ReturnType<typeof otherWorkOf>): boolean =>
  idle > OTHER_MAX.idle || load > OTHER_MAX.load;

/** Undefined if the machine was too busy to judge throughput. */
function judged(crowds: readonly Crowd[]): Linearity | undefined {
  return isBusy(otherWorkOf(crowds)) ? undefined : linearityOf(crowds);
}

function throughputSentence(crowds: readonly Crowd[], linear: Linearity | undefined): string {
  if (linear === undefined) {
    const other = otherWorkOf(crowds);
    return isBusy(other)
      ? `Throughput is not evaluated: up to ${(other.idle * 100).toFixed(0)} % of the processors were in use while the cluster was idle${other.load === 0 ? "" : `, and other work used up to ${(other.load * 100).toFixed(0)} % under load`}.`
      : "Too few clusters were measured to say how throughput grows.";
  }
  const { few, many, clusters, kept, worst, efficiencyAtMany, verdict } = linear;
  const words = {
    shown: "is shown",
    refuted: "is refuted on this machine",
    neither: "is neither shown nor refuted",
  }[verdict];
  const upTo = many === LINEAR_UNTIL ? "" : ` (${LINEAR_UNTIL} were not measured)`;
  return (
    `Near-linear throughput from ${few} to ${many} agents${upTo} ${words}: with ${many} agents, an agent keeps ${shown(kept, 2)} of its steps per second according to the regression line through ${clusters} clusters, ` +
    `${worst.toFixed(2)} in the worst of them, and completes ${(efficiencyAtMany * 100).toFixed(0)} % of the steps that would be possible if hand-offs took no time.`
  );
}

function checksOf(rows: readonly Row[], crowds: readonly Crowd[]): readonly Check[] {
  const wanted = rows.map(({ parameters }) =>
    Number(parameters["registered"] ?? parameters["agents"]),
  );
  const whole = crowds.filter((crowd, i) => registeredIn(crowd) === wanted[i]).length;
  const complete = crowds.filter(({ steps, agents, hops }) => steps === agents * (hops + 1)).length;
  const slow = crowds.filter(
    ({ stepsPerSecond, waitingPerSecond }) => stepsPerSecond <= waitingPerSecond * RATE_SLACK,
  ).length;
  const stated = crowds.filter(
    ({ stateBytes, agents }) => stateBytes > 0 && stateBytes / agents < BYTES_PER_MIB,
  ).length;
  const measured = crowds.filter(({ idle, peak, after }) =>
    [idle, peak, after].every((byProcess) => {
      const mib = Object.values(byProcess);
      // A dead or unreadable process would count as no memory.
      return mib.length > 0 && mib.every((value) => typeof value === "number" && value > 0);
    }),
  ).length;
  const all = crowds.length;
  return [
    {
      what: "the cluster had the planned number of registered agents",
      expected: `${all} of ${all}`,
      measured: String(whole),
      holds: whole === all,
    },
    {
      what: "every process was running and measured when idle, under load and afterwards",
      expected: `${all} of ${all}`,
      measured: String(measured),
      holds: measured === all,
    },
    {
      what: "every conversation completed all of its steps",
      expected: `${all} of ${all}`,
      measured: String(complete),
      holds: complete === all,
    },
    {
      what: "control: no rate above the maximum that the waiting time allows",
      expected: `${all} of ${all}`,
      measured: String(slow),
      holds: slow === all,
    },
    {
      what: "the coordinators report the size of the agents' state",
      expected: `${all} of ${all}`,
      measured: String(stated),
      holds: stated === all,
    },
  ];
}

function panelsOf(
  crowds: readonly Crowd[],
  counts: readonly number[],
  lines: Lines,
): readonly Panel[] {
  const alone = crowds.filter(isAlone);
  const fitted = ({ slope, intercept }: Line): readonly Point[] =>
    [counts[0]!, counts.at(-1)!].map((agents) => ({
      x: agents,
      y: intercept.value + slope.value * agents,
    }));
  return [
    {
      kind: "lines",
      title: "Resident memory, every process",
      x: { label: "active agents", from: 0 },
      y: { label: "MiB" },
      series: [
        { name: "peak under load", points: pointsOf(alone, ({ peakMib }) => peakMib), as: "dots" },
        { name: "fitted", points: fitted(lines.peak), as: "dashes" },
        { name: "idle", points: pointsOf(alone, ({ idleMib }) => idleMib), as: "dots" },
        { name: "fitted, idle", points: fitted(lines.idle), as: "dashes" },
        ...amongMany(crowds, "under load", ({ peakMib }) => peakMib),
        ...amongMany(crowds, "idle", ({ idleMib }) => idleMib),
      ],
    },
    {
      kind: "lines",
      title: "Steps per second",
      x: { label: "active agents", from: 0 },
      y: { label: "steps per second" },
      series: [
        { name: "measured", points: pointsOf(alone, ({ stepsPerSecond }) => stepsPerSecond) },
        {
          name: "if hand-offs took no time",
          points: pointsOf(alone, ({ waitingPerSecond }) => waitingPerSecond),
          as: "dashes",
        },
        ...amongMany(crowds, "measured", ({ stepsPerSecond }) => stepsPerSecond),
      ],
      marks:
        counts.at(-1)! >= LINEAR_UNTIL
          ? [{ at: LINEAR_UNTIL, axis: "x", text: "the paper's 500" }]
          : [],
    },
  ];
}

function pointsOf(crowds: readonly Crowd[], read: (crowd: Crowd) => number): readonly Point[] {
  const counts = [...new Set(crowds.map(({ agents }) => agents))].sort((a, b) => a - b);
  return counts.map((agents) => {
    const values = crowds.filter((crowd) => crowd.agents === agents).map(read);
    // A single cluster has no interval.
    if (values.length === 1) return { x: agents, y: values[0]! };
    const { value, low, high } = bootstrap(values, mean);
    return { x: agents, y: value, low, high };
  });
}

/** The clusters with idle agents, grouped by the size of their team. */
function amongMany(
  crowds: readonly Crowd[],
  what: string,
  read: (crowd: Crowd) => number,
): readonly Series[] {
  const among = crowds.filter((crowd) => !isAlone(crowd));
  return [...new Set(among.map(registeredIn))].map((registered) => {
    const same = among.filter((crowd) => registeredIn(crowd) === registered);
    return { name: `${registered} registered, ${what}`, points: pointsOf(same, read), as: "dots" };
  });
}
