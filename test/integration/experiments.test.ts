/**
 * Runs each experiment in a small form, so that a change of the product can't break one unnoticed.
 * `scripts/test experiments` checks their figures.
 */
import { existsSync } from "node:fs";
import { expect, test } from "vitest";
import { experimentByName, experimentNames } from "../../research/experiments/harness/registry.ts";
import { dataFile } from "../../research/shared/data-file.ts";

/** These read public data sets, which are no part of the repository. */
const NEED_DATA = ["answers", "routing", "variants"];

test.for(experimentNames())(
  "experiment %s runs one cell of each kind",
  { timeout: 300_000 },
  async (name, { signal, skip }) => {
    skip(NEED_DATA.includes(name) && !existsSync(dataFile("")), "TRIAD_DATA_DIR names no folder");
    const experiment = await experimentByName(name);
    const options = { profile: "quick", seeds: 1, flags: {} } as const;
    const plan = await experiment.plan(options);
    const kinds = Map.groupBy(
      plan.cells,
      ({ id, parameters }) => parameters["way"] ?? parameters["languages"] ?? id.split(" ")[0],
    );
    expect(kinds.size).toBeGreaterThan(0);
    await using runner = await experiment.begin({ ...options, signal, say: () => undefined }, plan);
    for (const [cell] of kinds.values()) expect(await runner.run(cell!), cell!.id).not.toEqual([]);
  },
);
