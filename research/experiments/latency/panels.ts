/** The charts of `experiment latency`. */
import type { BarPanel, LinePanel, Panel } from "../../../bench/shared/picture/panel.ts";
import { ORACLE, OURS, OURS_NO_QUEUE } from "./measure.ts";
import { estimateOf, type Group, isAt, REFERENCE, reductionOf } from "./rows.ts";

/** The reduction that the paper claims. */
export const PAPER = 0.42;
const LINES = ["round robin", "least loaded", "speed only", OURS, OURS_NO_QUEUE, ORACLE];
const BASELINES = ["round robin", "random", "JSQ(2)", "least loaded", "speed only"];

export function reductionPanel(groups: readonly Group[]): BarPanel {
  return {
    kind: "bars",
    title: `Reduction by our router, by baseline; load 0.6, pool ${REFERENCE[0]}, chain ${REFERENCE[1]}`,
    y: { label: "reduction of mean latency", from: -0.2, to: 1 },
    groups: groups
      .filter(({ load }) => load === 0.6)
      .map((group) => ({
        name: `speeds ${group.speeds}, skills ${group.skills}`,
        bars: BASELINES.map((name) => ({ name, ...reductionOf(group, name) })),
      })),
    marks: [{ at: PAPER, axis: "y", text: "the paper's 42 %" }],
  };
}

function lines(
  title: string,
  label: string,
  groups: readonly Group[],
  x: (group: Group) => number,
): LinePanel {
  return {
    kind: "lines",
    title,
    x: { label, ticks: [...new Set(groups.map(x))].sort((a, b) => a - b) },
    y: { label: "mean task duration, s", scale: "log" },
    series: LINES.map((name) => ({
      name,
      as: name === ORACLE ? "dots" : name === OURS ? "line" : "dashes",
      points: groups
        .map((group) => {
          const { value, low, high } = estimateOf(group, name);
          return { x: x(group), y: value / 1e3, low: low / 1e3, high: high / 1e3 };
        })
        .sort((a, b) => a.x - b.x),
    })),
  };
}

export function panelsOf(groups: readonly Group[]): readonly Panel[] {
  const [pool, chain] = REFERENCE;
  const mixed = groups.filter((group) => group.speeds === "mixed" && group.skills === "mixed");
  const reference = groups.filter((group) => isAt(group, REFERENCE));
  return [
    reductionPanel(reference),
    lines(
      "By load: mixed speeds and skills",
      "load",
      mixed.filter((group) => reference.includes(group)),
      (group) => group.load,
    ),
    lines(
      `By pool, chain of ${chain}, load 0.6, mixed speeds and skills`,
      "agents in the pool",
      mixed.filter((group) => group.load === 0.6 && group.chain === chain),
      (group) => group.pool,
    ),
    lines(
      `By chain, pool of ${pool}, load 0.6, mixed speeds and skills`,
      "steps of the chain",
      mixed.filter((group) => group.load === 0.6 && group.pool === pool),
      (group) => group.chain,
    ),
  ];
}
