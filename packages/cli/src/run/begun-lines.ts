/**
 * Matches the input of a resumed `triad run` with the tasks that the run had before. The user may
 * have added tasks to the input, or reordered them. A task counts as the same if its id and its
 * body are the same.
 */
import { existsSync, readFileSync } from "node:fs";
import { parsedJson } from "@triad/protocol/words";
import { parse } from "csv-parse/sync";
import type { Batch, BatchLine } from "./batch-file.ts";
import { readLines } from "./line-file.ts";

/** What the record of a run says about its tasks. */
export interface Begun {
  /** SHA-256 of the input. */
  readonly input: string;
  readonly lines: number;
  /** The lines of the tasks, unless they are 1, 2, 3 and so on. */
  readonly at?: readonly number[];
  /** One for each task. The first three releases did not write them. */
  readonly digests?: readonly string[];
}

/**
 * The run's tasks in its order, each with its number in the results. Undefined if one is missing or
 * has changed.
 */
export function matchEarlierLines(
  out: string,
  header: Begun,
  batch: Batch,
): readonly BatchLine[] | undefined {
  const renumber = (lines: readonly BatchLine[]): readonly BatchLine[] =>
    lines.map((line, i) => ({ ...line, line: header.at?.[i] ?? i + 1 }));
  if (header.input === batch.hash) return renumber(batch.lines);
  if (header.digests !== undefined) {
    const matches = matchLines(batch.lines, (line) => batch.digestOf(line), header.digests);
    return matches && renumber(matches);
  }
  // Earlier releases stored `fileHash` or `writtenHash`, which depend on the input's formatting.
  if (header.input === batch.fileHash) return batch.lines;
  // Without digests, only the hash of the whole input can confirm that these are the run's tasks.
  const confirmByHash = (lines: readonly BatchLine[] = []): readonly BatchLine[] | undefined => {
    const { hash, writtenHash } = batch.hashesOf(lines);
    if (header.input === hash) return renumber(lines);
    return header.input === writtenHash ? lines : undefined;
  };
  return (
    confirmByHash(batch.lines.slice(0, header.lines)) ?? confirmByHash(linesWithResults(out, batch))
  );
}

/** The line for each wanted key. Lines with the same key are taken in their order. */
function matchLines(
  lines: readonly BatchLine[],
  keyOf: (line: BatchLine) => string,
  keys: readonly string[],
): BatchLine[] | undefined {
  const byKey = Map.groupBy(lines.toReversed(), keyOf);
  const matches = keys.flatMap((key) => byKey.get(key)?.pop() ?? []);
  return matches.length === keys.length ? matches : undefined;
}

interface Row {
  readonly line?: unknown;
  readonly id?: unknown;
}

/** The lines whose ids are in the results, with the numbers that they have there. */
function linesWithResults(out: string, batch: Batch): readonly BatchLine[] | undefined {
  const rows = readResultRows(out)
    .map(({ line, id }) => ({ line: Number(line), id: String(id) }))
    .filter(({ line }) => line > 0)
    .sort((a, b) => a.line - b.line);
  const ids = rows.map(({ id }) => id);
  return matchLines(batch.lines, (line) => String(batch.task(line).id), ids)?.map((line, i) => ({
    ...line,
    line: rows[i]?.line ?? 0,
  }));
}

/** Leaves out what it can't read. Damage is reported when the results are opened. */
function readResultRows(out: string): readonly Row[] {
  if (!existsSync(out)) return [];
  const rows: Row[] = [];
  let first = "";
  readLines(out, (text) => {
    first ||= text;
    const value = parsedJson(text.trim());
    if (typeof value === "object" && value !== null) rows.push(value as Row);
  });
  if (rows.length > 0) return rows;
  const delimiter = /[,;\t|]/.exec(first)?.[0] ?? ",";
  return parse<Row>(readFileSync(out), {
    bom: true,
    columns: true,
    delimiter,
    skip_records_with_error: true,
  });
}
