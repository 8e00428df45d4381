/** Compares the traces of one program on two versions. */
import type { Json } from "@triad/protocol";
import type { Program } from "./program.ts";
import { EXACT_KINDS, type Observation, type Trace } from "./trace.ts";

export interface Runs {
  readonly program: Program;
  readonly before: Trace;
  readonly after: Trace;
}

export interface Difference {
  /** The position of the observation in both traces. */
  readonly index: number;
  /** Such as `task.error.code`. It is empty if the versions did different things at `index`. */
  readonly path: string;
  readonly before: unknown;
  readonly after: unknown;
}

export interface Correction {
  readonly name: string;
  /** A quote from its line in Upgrading, without the targets of links. */
  readonly upgrading: string;
  /**
   * `value`: all other values must still be equal. `rest of the run`: the program takes another
   * path from here on, so the comparison of this run ends.
   */
  readonly changes: "value" | "rest of the run";
  explains(difference: Difference, runs: Runs): boolean;
}

export interface Verdict {
  /** The first difference that no correction explains. */
  readonly difference?: Difference;
  readonly corrections: ReadonlySet<Correction>;
}

type JsonObject = Readonly<Record<string, Json>>;

/** Positions in the log, the ids of versions, stops and questions, and a call's fingerprint. */
const OPAQUE: ReadonlySet<string> = new Set([
  "seq",
  "fences",
  "version",
  "stop",
  "questionId",
  "like",
]);

/** Timestamps and durations, which differ from run to run on a real cluster too. */
const TIME = /^(?:at|until|startMs|endMs|nowMs)$|At$/;
/** The note of a tree's row may have one too, as in "next try at …". */
const omitTimes = (note: Json | undefined): string =>
  JSON.stringify(note).replaceAll(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, "");

/** Fields with a message for people. */
const MESSAGES: ReadonlySet<string> = new Set(["message", "error", "question", "stack"]);
/** The kinds of rows in a run's tree whose `text` is such a message. */
const MESSAGE_ROWS: ReadonlySet<unknown> = new Set(["attempt", "crash", "question"]);

/** The beginnings of the questions and errors that programs write. Triad must not reword those. */
const PROGRAM_TEXT = /^(?:Confirm |Shop: |p[. ])/;

export function compareRuns(runs: Runs, known: readonly Correction[]): Verdict {
  const corrections = new Set<Correction>();
  for (const difference of listDifferences(runs.before, runs.after)) {
    const correction = known.find((one) => one.explains(difference, runs));
    if (correction === undefined) return { difference, corrections };
    corrections.add(correction);
    if (correction.changes === "rest of the run") break;
  }
  return { corrections };
}

function* listDifferences(older: Trace, newer: Trace): Generator<Difference> {
  for (let index = 0; index < Math.max(older.length, newer.length); index++) {
    const [before, after] = [older[index], newer[index]];
    const isSame = before && before.kind === after?.kind && before.name === after.name;
    if (!isSame || after.kind === "exception") {
      yield { index, path: "", before, after };
      continue;
    }
    for (const found of compareValues(before.value, after.value, before.kind, isExact(before)))
      yield { index, ...found };
  }
}

function* compareValues(
  before: Json | undefined,
  after: Json | undefined,
  path: string,
  exact: boolean,
): Generator<Omit<Difference, "index">> {
  if (Array.isArray(before) && Array.isArray(after)) {
    for (let i = 0; i < Math.max(before.length, after.length); i++)
      yield* compareValues(before[i], after[i], `${path}[${i}]`, exact);
  } else if (isObject(before) && isObject(after)) {
    for (const field of Object.keys(exact ? { ...before, ...after } : before))
      if (exact || !mayDiffer(field, before, after))
        yield* compareValues(before[field], after[field], `${path}.${field}`, exact);
  } else if (before !== after) {
    yield { path, before, after };
  }
}

function mayDiffer(field: string, before: JsonObject, after: JsonObject): boolean {
  const value = before[field];
  if (typeof value !== typeof after[field]) return false;
  if (OPAQUE.has(field) || TIME.test(field)) return true;
  if (field === "note") return omitTimes(value) === omitTimes(after[field]);
  const isMessage = MESSAGES.has(field) || (field === "text" && MESSAGE_ROWS.has(before["kind"]));
  return isMessage && typeof value === "string" && !PROGRAM_TEXT.test(value);
}

const isExact = ({ kind }: Observation): boolean => EXACT_KINDS.some((one) => one === kind);

const isObject = (value: Json | undefined): value is JsonObject =>
  typeof value === "object" && value !== null && !Array.isArray(value);
