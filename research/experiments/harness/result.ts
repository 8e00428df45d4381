/**
 * An experiment's result, stored beside its raw rows as NAME.json and NAME.svg. It depends only on
 * the rows and options, so anyone with the rows can make it again and compare.
 */
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { drawPicture } from "../../../bench/shared/picture/draw-picture.ts";
import type { Experiment, Json, PlanOptions, Profile, Row, Summary } from "./experiment.ts";

export interface Result {
  readonly experiment: string;
  readonly title: string;
  readonly asks: string;
  readonly paperSays: string;
  readonly nullHypothesis: string;
  readonly negativeControl: string;
  /** The command as a user would type it. */
  readonly command: string;
  readonly profile: Profile;
  readonly seeds: number;
  readonly flags: PlanOptions["flags"];
  readonly cells: number;
  readonly rows: number;
  /** When the last row was written. */
  readonly at: string;
  readonly configuration: Readonly<Record<string, Json>>;
  readonly configurationHash: string;
  readonly dataHash: string | null;
  /** More than one if a run was resumed after a change. A "+" marks uncommitted changes. */
  readonly revisions: readonly string[];
  readonly machines: readonly string[];
  /** Every kind of row in the result, such as "live cluster, wall clock, no model". */
  readonly kinds: readonly string[];
  /** The name of the file of raw rows in the same folder. */
  readonly raw: string;
  readonly summary: Omit<Summary, "picture"> & {
    readonly picture: Omit<Summary["picture"], "panels">;
  };
}

export interface Finished {
  readonly result: Result;
  readonly svg: string;
}

type Run = Pick<
  Result,
  | "command"
  | "profile"
  | "seeds"
  | "flags"
  | "cells"
  | "configuration"
  | "configurationHash"
  | "dataHash"
  | "raw"
>;

export function finished(experiment: Experiment, run: Run, rows: readonly Row[]): Finished {
  const { picture, ...summary } = experiment.summarise(rows);
  const { panels, ...words } = picture;
  const { name, title, asks, paperSays, nullHypothesis, negativeControl } = experiment;
  // Only these fields: `run` may be an earlier result, whose texts are out of date.
  const { command, profile, seeds, flags, cells, configuration, configurationHash, dataHash, raw } =
    run;
  return {
    result: {
      experiment: name,
      title,
      asks,
      paperSays,
      nullHypothesis,
      negativeControl,
      command,
      profile,
      seeds,
      flags,
      cells,
      configuration,
      configurationHash,
      dataHash,
      raw,
      rows: rows.length,
      at: distinct(rows.map(({ at }) => at)).at(-1) ?? "",
      revisions: distinct(rows.map(({ revision, dirty }) => `${revision}${dirty ? "+" : ""}`)),
      machines: distinct(rows.map(({ machine }) => machine)),
      kinds: distinct(
        rows.map(
          ({ where, clock, model }) =>
            `${where}, ${clock} clock, ${model === "none" ? "no model" : `${model} model`}`,
        ),
      ),
      summary: { ...summary, picture: words },
    },
    svg: drawPicture({ title, ...picture }),
  };
}

function distinct(values: readonly string[]): readonly string[] {
  return [...new Set(values)].sort();
}

export function writeResult(folder: string, { result, svg }: Finished): void {
  writeFileSync(
    join(folder, `${result.experiment}.json`),
    `${JSON.stringify(result, undefined, 1)}\n`,
  );
  writeFileSync(join(folder, `${result.experiment}.svg`), svg);
}

export function readResult(folder: string, experiment: string): Result {
  return JSON.parse(readFileSync(join(folder, `${experiment}.json`), "utf8")) as Result;
}

/** The names of all experiments with results in a folder. */
export function resultsIn(folder: string): readonly string[] {
  if (!existsSync(folder)) return [];
  return readdirSync(folder)
    .filter(
      (file) => file.endsWith(".svg") && existsSync(join(folder, file.replace(/svg$/, "json"))),
    )
    .map((file) => file.replace(/\.svg$/, ""))
    .sort();
}
