/**
 * Runs the cells of an experiment's plan that have no rows yet, then summarises all of them. Cells
 * run one after the other, so that they do not disturb each other's measurements.
 */
import { setImmediate } from "node:timers/promises";
import type { Cell, Experiment, Measurement, Plan, PlanOptions, Row } from "./experiment.ts";
import { ProgressBar } from "./progress-bar.ts";
import { hashOf, type Provenance, provenanceOfThisRun } from "./provenance.ts";
import { RawRows, rawFileName } from "./raw-rows.ts";
import { type Finished, finished, writeResult } from "./result.ts";

export interface RunOptions extends PlanOptions {
  /** The folder for raw rows and results. */
  readonly folder: string;
  readonly command: string;
  /** Whether to delete the rows of earlier runs. */
  readonly fresh?: boolean;
  readonly signal: AbortSignal;
}

export type RunOutcome =
  | { readonly kind: "finished"; readonly finished: Finished }
  | { readonly kind: "stopped"; readonly left: number };

/**
 * Removes folders and model addresses from an argument or a flag's value. Results are published and
 * must not reveal paths or addresses of this machine.
 */
export function withoutPlace(argument: string): string {
  return argument
    .replace(/\b(local|replay):.*\//, "$1:")
    .replace(/\bopenai-compatible:.*#/, "openai-compatible:#");
}

function removePlaces<Values extends object>(values: Values): Values {
  const entries = Object.entries(values).map(([name, value]) => [
    name,
    typeof value === "string" ? withoutPlace(value) : value,
  ]);
  return Object.fromEntries(entries);
}

export async function runExperiment(
  experiment: Experiment,
  options: RunOptions,
): Promise<RunOutcome> {
  const { profile, seeds, flags, folder, command, fresh, signal } = options;
  const plan = await experiment.plan(options);
  refuseTwins(plan.cells);
  const { configuration, dataHash, cells } = plan;
  const configurationHash = hashOf({ experiment: experiment.name, configuration, dataHash });
  const raw = RawRows.open(folder, experiment.name, configurationHash, fresh);
  const left = cells.filter(({ id }) => !raw.has(id));
  if (left.length > 0) {
    const weightOf = (some: readonly Cell[]): number =>
      some.reduce((sum, { weight = 1 }) => sum + weight, 0);
    const bar = new ProgressBar(
      `experiment ${experiment.name}`,
      weightOf(cells),
      weightOf(cells) - weightOf(left),
    );
    try {
      await runCells(experiment, plan, left, configurationHash, raw, bar, options);
    } catch (error) {
      // An error after an abort is not the experiment's failure.
      if (!signal.aborted) throw error;
    } finally {
      bar.end();
    }
  }
  const missing = cells.filter(({ id }) => !raw.has(id)).length;
  if (missing > 0) return { kind: "stopped", left: missing };
  const file = rawFileName(experiment.name, configurationHash);
  const run = {
    command,
    profile,
    seeds,
    flags: removePlaces(flags),
    cells: cells.length,
    configuration,
    configurationHash,
    dataHash,
    raw: file,
  };
  const all = finished(experiment, run, raw.of(cells));
  writeResult(folder, all);
  return { kind: "finished", finished: all };
}

async function runCells(
  experiment: Experiment,
  plan: Plan,
  left: readonly Cell[],
  configurationHash: string,
  raw: RawRows,
  bar: ProgressBar,
  { profile, flags, signal }: RunOptions,
): Promise<void> {
  const provenance = provenanceOfThisRun();
  await using runner = await experiment.begin(
    { profile, flags, signal, say: (text) => bar.say(text) },
    plan,
  );
  for (const cell of left) {
    // Cells that only compute never reach the event loop, where Ctrl-C is handled.
    await setImmediate();
    if (signal.aborted) return;
    const measurements = await runner.run(cell);
    raw.append(
      cell.id,
      rowsOf(
        experiment.name,
        cell,
        measurements,
        { configurationHash, dataHash: plan.dataHash },
        provenance,
      ),
    );
    bar.advance(cell.weight ?? 1);
  }
}

function rowsOf(
  experiment: string,
  cell: Cell,
  measurements: readonly Measurement[],
  hashes: { readonly configurationHash: string; readonly dataHash: string | null },
  { revision, dirty, machine }: Provenance,
): readonly Row[] {
  if (measurements.length === 0) throw new Error(`cell ${cell.id} returned no measurements`);
  const at = new Date().toISOString();
  const { id, seed, parameters } = cell;
  return measurements.map(
    ({ clock, model, where, values }, i): Row => ({
      experiment,
      cell: id,
      seed,
      parameters: removePlaces(parameters),
      clock,
      model,
      where,
      values,
      ...hashes,
      revision,
      dirty,
      machine,
      at,
      row: i + 1,
      rows: measurements.length,
    }),
  );
}

/** Cells need unique ids. Otherwise the second one would count as done. */
function refuseTwins(cells: readonly Cell[]): void {
  const ids = new Set<string>();
  for (const { id } of cells) {
    if (ids.has(id)) throw new Error(`two cells have the id ${id}`);
    ids.add(id);
  }
}
