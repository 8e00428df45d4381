/**
 * The interface of an experiment: a question, a plan of cells, a way to run one cell, and a summary
 * of all rows. The harness does the rest for all experiments: raw rows, resuming, progress, tables,
 * charts and the page.
 *
 * - `plan` and `summarise` are pure: the same options give the same cells, and the same rows the
 *   same summary. So a page can be made again from its rows and compared.
 * - Everything that changes a row's meaning must be in the plan's configuration. Its hash names the
 *   file of raw rows.
 * - A cell runs completely or not at all. An interrupted run resumes with the first unfinished
 *   cell.
 */
import type { Panel } from "../../../bench/shared/picture/panel.ts";

export type Json =
  | null
  | boolean
  | number
  | string
  | readonly Json[]
  | { readonly [name: string]: Json };
export type Profile = "quick" | "default" | "full";
/** virtual: simulated time. wall: real time. */
export type Clock = "virtual" | "wall";
/** The language models behind the agents. none: no step needed a model. */
export type ModelKind = "none" | "simulated" | "replayed" | "real";

export interface PlanOptions {
  readonly profile: Profile;
  /** The number of independent repetitions. Cells use the seeds 1 to `seeds`. */
  readonly seeds: number;
  /** The values of the experiment's own flags, by name. */
  readonly flags: Readonly<Record<string, string | boolean | undefined>>;
}

export interface Cell {
  /**
   * Identifies the cell within its configuration. Rows of an earlier run with the same id count as
   * this cell's.
   */
  readonly id: string;
  readonly seed: number;
  /** The values that the experiment varies. Every row contains them. */
  readonly parameters: Readonly<Record<string, Json>>;
  /** The cost relative to other cells, to estimate the time left. Default: 1. */
  readonly weight?: number;
}

export interface Plan {
  /** Everything that a row depends on, except its cell. */
  readonly configuration: Readonly<Record<string, Json>>;
  /** SHA-256 of the input data; null if there is none. */
  readonly dataHash: string | null;
  readonly cells: readonly Cell[];
}

/** One measurement of a cell. */
export interface Measurement {
  readonly clock: Clock;
  readonly model: ModelKind;
  /** Where it was measured: "live cluster", "core", "simulator" … */
  readonly where: string;
  readonly values: Readonly<Record<string, Json>>;
}

/** A measurement and its origin: one line of the raw file. */
export interface Row extends Measurement {
  readonly experiment: string;
  readonly cell: string;
  readonly seed: number;
  readonly parameters: Readonly<Record<string, Json>>;
  readonly configurationHash: string;
  readonly dataHash: string | null;
  readonly revision: string;
  /** Whether the working tree had uncommitted changes. */
  readonly dirty: boolean;
  readonly machine: string;
  readonly at: string;
  /**
   * The row's position in its cell, from 1, and the number of rows in that cell. If the last row is
   * missing, the cell was interrupted.
   */
  readonly row: number;
  readonly rows: number;
}

export interface RunContext {
  readonly profile: Profile;
  readonly flags: PlanOptions["flags"];
  /** Aborts at Ctrl-C. A cell may then stop early by throwing; it runs again later. */
  readonly signal: AbortSignal;
  /** Shows a short text beside the progress bar. */
  say(text: string): void;
}

/**
 * Runs cells one after the other and owns what they share, such as a live cluster. Created only if
 * there is a cell to run.
 */
export interface CellRunner extends AsyncDisposable {
  run(cell: Cell): Promise<readonly Measurement[]>;
}

export interface Table {
  readonly title: string;
  readonly columns: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

/**
 * A condition that must hold for the results to be valid, such as an equation of the theory or a
 * negative control. If one fails, the exit code is 1.
 */
export interface Check {
  readonly what: string;
  readonly expected: string;
  readonly measured: string;
  readonly holds: boolean;
}

export interface Summary {
  /**
   * A sentence that can be quoted alone: it names what was simulated, the load and the interval.
   */
  readonly sentence: string;
  readonly tables: readonly Table[];
  readonly checks: readonly Check[];
  readonly picture: {
    readonly description: string;
    readonly caption: string;
    readonly panels: readonly Panel[];
  };
  /** Numbers by name, for tests and other documents. */
  readonly figures: Readonly<Record<string, number>>;
  /** What the numbers do not show. */
  readonly caveats: readonly string[];
}

export interface Flag {
  readonly type: "string" | "boolean";
  readonly help: string;
  /**
   * The value if the flag is not given. Results from before the flag existed do not contain it and
   * count as this default.
   */
  readonly default?: string;
}

export interface Experiment {
  readonly name: string;
  readonly title: string;
  /** The question, in one sentence. */
  readonly asks: string;
  /** What the paper claims, with the section or table. */
  readonly paperSays: string;
  /** H0, and the negative control that would reveal a biased harness. */
  readonly nullHypothesis: string;
  readonly negativeControl: string;
  readonly seeds: Readonly<Record<Profile, number>>;
  /** The experiment's own flags, by name without dashes. */
  readonly flags?: Readonly<Record<string, Flag>>;
  plan(options: PlanOptions): Plan | Promise<Plan>;
  begin(context: RunContext, plan: Plan): Promise<CellRunner>;
  summarise(rows: readonly Row[]): Summary;
}
