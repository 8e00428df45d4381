/**
 * Summarises chains with a real model: the model's share of the time, and what it costs to let the
 * router choose each agent.
 */
import { mean } from "../../../bench/shared/statistics.ts";
import { bootstrap, type Estimate, pairedBootstrap, shown } from "../../shared/estimates.ts";
import type { Check, Table } from "../harness/experiment.ts";
import type { RealChain } from "./real.ts";
import { ARMS, type Arm, type RealShape } from "./real-order.ts";
import type { RealRuns } from "./rows.ts";

const ARM_NAMES: Readonly<Record<Arm, string>> = {
  ours: "our router",
  static: "the previous agent, by name (static)",
};

/** The chains of one arm and shape, one per seed. */
const chainsOf = (
  { seeds }: RealRuns,
  arm: Arm,
  { steps, atOnce }: RealShape,
): readonly RealChain[] =>
  seeds.map(
    (chains) =>
      chains.find(
        (chain) => chain.arm === arm && chain.steps === steps && chain.atOnce === atOnce,
      )!,
  );

const shapesOf = ({ seeds }: RealRuns): readonly RealShape[] =>
  seeds[0]!
    .filter(({ arm }) => arm === ARMS[0])
    .toSorted((a, b) => a.atOnce - b.atOnce || a.steps - b.steps);

/**
 * Milliseconds per step outside the model: routing, Raft, dispatch, the call's journal, waiting for
 * a free agent, and the chain's start and end.
 */
const own = ({ latencyMs, modelMs, steps }: RealChain): number => (latencyMs - modelMs) / steps;
const ownShare = ({ latencyMs, modelMs }: RealChain): number => 100 * (1 - modelMs / latencyMs);

const estimate = (chains: readonly RealChain[], read: (chain: RealChain) => number): Estimate =>
  bootstrap(chains.map(read), mean);

export function realTable(real: RealRuns): Table {
  return {
    title: `A real model behind every step: ${real.model}, asked one short question per step; chains through a live cluster, wall clock, ${real.seeds.length} seeds, the same questions for both`,
    columns: [
      ...[
        "steps",
        "chains at once",
        "next agent chosen by",
        "chain, s [95 %]",
        "model, ms per step [95 %]",
      ],
      ...[
        "outside the model, % [95 %]",
        "outside the model, ms per step [95 %]",
        "tokens in, out per step",
        "attempts per step",
        "agents",
      ],
    ],
    rows: shapesOf(real).flatMap((shape) =>
      ARMS.map((arm) => {
        const chains = chainsOf(real, arm, shape);
        const of = (read: (chain: RealChain) => number, digits: number): string =>
          shown(estimate(chains, read), digits);
        const each = (read: (chain: RealChain) => number): string =>
          mean(chains.map(read)).toFixed(1);
        return [
          ...[String(shape.steps), String(shape.atOnce), ARM_NAMES[arm]],
          ...[
            of(({ latencyMs }) => latencyMs / 1_000, 2),
            of(({ modelMs, steps }) => modelMs / steps, 0),
            of(ownShare, 1),
            of(own, 1),
          ],
          `${each(({ tokensIn, steps }) => tokensIn / steps)}, ${each(({ tokensOut, steps }) => tokensOut / steps)}`,
          ...[
            each(({ attempts, steps, atOnce }) => attempts / (steps * atOnce)),
            each(({ agents }) => agents),
          ],
        ];
      }),
    ),
  };
}

/** Describes the longest chains that ran alone. */
export function realSentence(real: RealRuns): string {
  const shape = shapesOf(real).findLast(({ atOnce }) => atOnce === 1)!;
  const [ours, byName] = [chainsOf(real, "ours", shape), chainsOf(real, "static", shape)];
  const routing = pairedBootstrap(ours.map(own), byName.map(own));
  return (
    `With a real model (${real.model}) behind every step, one chain of ${shape.steps} steps at a time, wall clock, ${real.seeds.length} seeds: ${shown(estimate(ours, ownShare), 1, " %")} of its latency is spent outside the model ` +
    `(routing, Raft, dispatch), and a step whose agent our router chooses takes ${shown(routing, 1, " ms")} more than one that is handed off by name (negative: less).`
  );
}

/** Checks that the model was called, and that its time is not longer than the chains'. */
export function realChecks({ model, seeds }: RealRuns): readonly Check[] {
  const chains = seeds.flat();
  const asked = chains.filter(({ modelMs, tokensOut }) => modelMs > 0 && tokensOut > 0).length;
  const within = chains.filter(({ modelMs, latencyMs }) => modelMs <= latencyMs).length;
  const all = chains.length;
  return [
    {
      what: `the real model (${model}) was asked in every chain`,
      expected: `${all} of ${all}`,
      measured: String(asked),
      holds: asked === all,
    },
    {
      what: `the time of the real model (${model}) is not longer than its chains' latency`,
      expected: `${all} of ${all}`,
      measured: String(within),
      holds: within === all,
    },
  ];
}
