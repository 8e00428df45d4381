/**
 * Builds the diff that explains why a task has stopped. A task *stops* and asks an operator when
 * its code has changed and now makes another call than the recorded one. The diff compares the two
 * calls, field by field. The dashboard and `triad stops` share this pure code.
 */
import type { WaitingView } from "../api/api-types.ts";
import type { Json } from "../text/json.ts";
import { jsonBeginning, parsedJson } from "../text/json-beginning.ts";
import { type Field, formatPath, listFields, parseObject } from "./json-fields.ts";

type StopChange = NonNullable<WaitingView["change"]>;

export interface DiffLine {
  readonly kind: "same" | "removed" | "added";
  /** The name of its field, on the first of the field's lines. Empty on the others. */
  readonly field: string;
  readonly parts: readonly { readonly text: string; readonly isChanged: boolean }[];
}

interface Run<T> {
  readonly value: readonly T[];
  readonly added: boolean;
  readonly removed: boolean;
}

/**
 * `diffArrays` of the package `diff`. It is a parameter, so that coordinators and workers do not
 * load that package.
 */
export type DiffArrays = <T>(
  before: T[],
  after: T[],
  options: { maxEditLength: number; comparator: (a: T, b: T) => boolean },
) => readonly Run<T>[] | undefined;

interface SourceLine {
  readonly field: string;
  readonly text: string;
  /**
   * What the diff compares. It has no list indexes, so a new item does not change all later ones.
   */
  readonly key: string;
}

/** With more edits, everything counts as replaced. This limits the time of a comparison. */
const EDITS_MAX = 500;
/** Of unchanged text, this many characters are shown on each side of a change. */
const CONTEXT_LENGTH = 60;
const GAP: DiffLine = { kind: "same", field: "", parts: [{ text: "…", isChanged: false }] };

/** The changed lines, each with one unchanged line around it. Empty if both sides are equal. */
export function diffStop({ recorded, current }: StopChange, diff: DiffArrays): readonly DiffLine[] {
  const runs = compare(listLines(recorded), listLines(current), ({ key }) => key, diff);
  if (runs.every(isSame)) return [];
  const lines = runs.flatMap((run, i): readonly DiffLine[] => {
    if (isSame(run)) return listContext(run.value, i > 0, i < runs.length - 1);
    const other = runs[run.removed ? i + 1 : i - 1];
    const counterparts = other === undefined || isSame(other) ? [] : other.value;
    const kind = run.removed ? "removed" : "added";
    return run.value.map((line, k) => ({
      kind,
      field: line.field,
      parts: markWords(line.text, counterparts[k]?.text, kind, diff),
    }));
  });
  return lines.map((line, i) => {
    const before = lines[i - 1];
    return before?.field === line.field && before.kind === line.kind
      ? { ...line, field: "" }
      : line;
  });
}

const isSame = ({ added, removed }: Run<unknown>): boolean => !added && !removed;

function compare<T>(
  before: T[],
  after: T[],
  getKey: (item: T) => string,
  diff: DiffArrays,
): readonly Run<T>[] {
  const comparator = (a: T, b: T): boolean => getKey(a) === getKey(b);
  return (
    diff(before, after, { maxEditLength: EDITS_MAX, comparator }) ?? [
      { value: before, added: false, removed: true },
      { value: after, added: true, removed: false },
    ]
  );
}

function listLines(side: StopChange["recorded"]): SourceLine[] {
  if (side === undefined) return [];
  const { name, input } = side;
  // The log has only the beginning of a long input.
  const value =
    parseObject(input) ??
    parsedJson(input) ??
    (/^[{["]/.test(input) ? jsonBeginning(input) : undefined) ??
    input;
  const isObject = typeof value === "object" && !Array.isArray(value);
  const fields: readonly Field[] = [
    ...(name === undefined ? [] : [{ path: ["call"], value: name }]),
    ...(input === "null" || input === "{}" ? [] : listFields(value, isObject ? [] : ["input"])),
  ];
  return fields.flatMap(({ path, value: inner }) => {
    const names = path.filter((part) => typeof part === "string").join(".");
    return formatValue(inner)
      .split("\n")
      .map((text) => ({ field: formatPath(path), text, key: `${names}\n${text}` }));
  });
}

/** A string gets quotes only if it could be taken for another value, as "7" for 7. */
const formatValue = (value: Json): string =>
  typeof value === "string" && !/^(?:-?[\d.]*|true|false|null)$/.test(value)
    ? value
    : JSON.stringify(value);

function listContext(
  lines: readonly SourceLine[],
  followsChange: boolean,
  precedesChange: boolean,
): readonly DiffLine[] {
  const toLine = ({ field, text }: SourceLine): DiffLine => ({
    kind: "same",
    field,
    parts: [{ text: shorten(text, true, false), isChanged: false }],
  });
  const first = followsChange ? lines.slice(0, 1) : [];
  const last = precedesChange ? lines.slice(-1) : [];
  if (lines.length <= first.length + last.length + 1) return lines.map(toLine);
  return [...first.map(toLine), GAP, ...last.map(toLine)];
}

/** @param counterpart the line on the other side that this one replaces, or is replaced by */
function markWords(
  text: string,
  counterpart: string | undefined,
  kind: "removed" | "added",
  diff: DiffArrays,
): DiffLine["parts"] {
  if (counterpart === undefined) return [{ text, isChanged: false }];
  const split = (line: string): string[] => line.match(/[\p{L}\p{M}\p{N}]+|[\s\S]/gu) ?? [];
  const [before, after] = kind === "removed" ? [text, counterpart] : [counterpart, text];
  const runs = compare(split(before), split(after), String, diff);
  return runs.flatMap((run, i) => {
    const words = run.value.join("");
    if (isSame(run)) return { text: shorten(words, i > 0, i < runs.length - 1), isChanged: false };
    return run[kind] ? { text: words, isChanged: true } : [];
  });
}

function shorten(text: string, keepsStart: boolean, keepsEnd: boolean): string {
  const characters = [...text];
  if (characters.length <= 3 * CONTEXT_LENGTH) return text;
  const start = keepsStart || !keepsEnd ? characters.slice(0, CONTEXT_LENGTH) : [];
  return [...start, "…", ...(keepsEnd ? characters.slice(-CONTEXT_LENGTH) : [])].join("");
}

export interface StopDescription {
  /** Why the task has stopped. */
  readonly reason: string;
  /** The sentence "Nothing is undone.", and then one sentence for each possible answer. */
  readonly advice: readonly string[];
}

/** Splits a stop's question, and leaves out the calls at its end, which the diff shows. */
export function describeStopQuestion(question: string): StopDescription {
  const [lead = ""] = question.split(/\n\n(?:Recorded \(effect \d+\)|Now): /, 1);
  const at = lead.lastIndexOf(" Nothing is undone. ");
  if (at < 0) return { reason: lead, advice: [] };
  return { reason: lead.slice(0, at), advice: lead.slice(at + 1).split(/(?<=\.) (?="\w+" )/) };
}

/** The two calls at the end of a stop's question, with labels that say what "redo" does. */
export function describeRedo(question: string): readonly [label: string, call: string][] {
  const [, recorded] = /\n\nRecorded \(effect \d+\): (.*)/.exec(question) ?? [];
  const [, current] = /\n\nNow: (.*)/.exec(question) ?? [];
  const calls = Object.entries({ "Already made": recorded, "Would be made": current });
  return calls.filter((call): call is [string, string] => call[1] !== undefined);
}

/** For a stop whose diff is empty. */
export const NO_RECORDED_DIFFERENCE = "The stored part of the recorded input equals the new input.";
