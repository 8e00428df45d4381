/**
 * Chooses the rows of a run's tree that a reader sees at first. Of 500 equal calls, those are the
 * first ones, the last one, and each that failed, waits or crashed. The page and the terminal share
 * this. Pure.
 */
import type { TreeRow } from "../api/api-types.ts";
import { plural, sumUsage, whole } from "./figures.ts";

/** A run with more rows begins with its unremarkable subagents closed. */
const OPEN_ROWS_MAX = 60;
/** Of more siblings than this, the unremarkable ones in the middle are folded. */
const SIBLINGS_MAX = 16;
const FIRST_SHOWN = 5;
const FOLD_MIN = 3;

export interface Branch {
  /** Stays the same while the run grows. */
  readonly key: string;
  readonly row: TreeRow;
  readonly parent: Branch | undefined;
  readonly children: Branch[];
  /** With all below it. */
  size: number;
  /** It or a row below it has more to say than that a call has run. */
  isRemarkable: boolean;
}

export interface TreeLine {
  readonly key: string;
  /** For a fold, the sum of its rows. */
  readonly row: TreeRow;
  /** Undefined if nothing is below it. */
  readonly isOpen: boolean | undefined;
  readonly isFold: boolean;
}

function getKey(
  { kind, name, task, step, member, effect, inCheck, startMs }: TreeRow,
  root: TreeRow | undefined,
): string {
  if (kind === "task") return task;
  const place = `${task}/${inCheck ? 0 : step}/${member}`;
  if (effect !== undefined && kind === "attempt") return `${place}/${effect}/${name}`;
  if (effect !== undefined) return `${place}/${effect}`;
  return kind === "agent" ? place : `${place}/${name}@${startMs - (root?.startMs ?? 0)}`;
}

const isRemarkable = ({ kind, state, failures, afterCrash }: TreeRow): boolean =>
  failures !== undefined ||
  afterCrash === "repeated" ||
  state === "unknown" ||
  kind === "crash" ||
  kind === "question" ||
  kind === "undo";

/** Returns a branch for each row, in their order. */
export function linkRows(rows: readonly TreeRow[]): readonly Branch[] {
  const path: Branch[] = [];
  return rows.map((row) => {
    path.length = row.depth;
    const parent = path.at(-1);
    const key = getKey(row, path[0]?.row);
    const branch: Branch = {
      key,
      row,
      parent,
      children: [],
      size: 1,
      isRemarkable: isRemarkable(row),
    };
    parent?.children.push(branch);
    for (const above of path) {
      above.size++;
      above.isRemarkable ||= branch.isRemarkable;
    }
    path.push(branch);
    return branch;
  });
}

/**
 * @param toggled by their keys, the lines that the reader has opened or closed
 * @param chosen a row that must not be folded away
 */
export function listLines(
  branches: readonly Branch[],
  toggled: ReadonlyMap<string, boolean> = new Map(),
  chosen?: Branch,
): readonly TreeLine[] {
  const chosenPath = new Set<Branch>();
  for (let branch = chosen; branch !== undefined; branch = branch.parent) chosenPath.add(branch);
  const mustShow = (branch: Branch): boolean =>
    branch.isRemarkable || (chosenPath.has(branch) && branch !== chosen);
  const lines: TreeLine[] = [];

  const addBranch = (branch: Branch, isSmallRun: boolean): void => {
    const { key, row, children, parent } = branch;
    const isOneOfMany =
      row.task !== parent?.row.task && (parent?.children.length ?? 0) > FIRST_SHOWN;
    const isOpenAtFirst = !row.hasMore && (isSmallRun || !isOneOfMany || mustShow(branch));
    const isOpen =
      children.length > 0 || row.hasMore ? (toggled.get(key) ?? isOpenAtFirst) : undefined;
    lines.push({ key, row, isOpen, isFold: false });
    if (!isOpen) return;
    for (const group of groupSiblings(children))
      addFolded(group, `fold ${group[0]?.key}`, isSmallRun);
  };
  const addFolded = (group: readonly Branch[], key: string, isSmallRun: boolean): void => {
    const at = group.findIndex((child) => chosenPath.has(child));
    // The chosen row splits its fold, and either half opens both.
    if (group.length < FOLD_MIN || toggled.get(key) || toggled.get(`${key} rest`))
      for (const child of group) addBranch(child, isSmallRun);
    else if (at < 0) lines.push({ key, row: sumRows(group), isOpen: false, isFold: true });
    else {
      addFolded(group.slice(0, at), key, isSmallRun);
      addBranch(group[at] as Branch, isSmallRun);
      addFolded(group.slice(at + 1), `${key} rest`, isSmallRun);
    }
  };
  for (const root of branches)
    if (root.parent === undefined) addBranch(root, root.size <= OPEN_ROWS_MAX);
  return lines;
}

/** A sibling that must stay in sight has a group of its own. */
function groupSiblings(siblings: readonly Branch[]): readonly Branch[][] {
  const groups: Branch[][] = [];
  let open: Branch[] | undefined;
  for (const [i, branch] of siblings.entries()) {
    const isAlone =
      siblings.length <= SIBLINGS_MAX ||
      i < FIRST_SHOWN ||
      i === siblings.length - 1 ||
      branch.isRemarkable;
    if (isAlone || open === undefined) {
      groups.push([branch]);
      open = isAlone ? undefined : groups.at(-1);
    } else open.push(branch);
  }
  return groups;
}

function sumRows(group: readonly Branch[]): TreeRow {
  const rows = group.map(({ row }) => row);
  const { depth, kind, task, step, member, startMs } = rows[0] as TreeRow;
  let usage = { tokensIn: 0, tokensOut: 0, costUsd: 0 };
  const counts = new Map<string, number>();
  let endMs = startMs;
  for (const row of rows) {
    const label = row.state === "done" ? row.name : `${row.name} (${row.state})`;
    counts.set(label, (counts.get(label) ?? 0) + 1);
    endMs = Math.max(endMs, row.endMs ?? Number.POSITIVE_INFINITY);
    if (row.usage !== undefined) usage = sumUsage(usage, row.usage);
  }
  const names = [...counts]
    .slice(0, FIRST_SHOWN)
    .map(([label, count]) => `${whole(count)} × ${label}`);
  return {
    depth,
    kind,
    task,
    step,
    member,
    startMs,
    name: `${whole(rows.length)} more`,
    text: names.join(", ") + (counts.size > FIRST_SHOWN ? ", …" : ""),
    ...(Number.isFinite(endMs) ? { state: "done", endMs } : { state: "running" }),
    ...(rows.some((row) => row.usage !== undefined) && { usage }),
    ...(rows.every((row) => row.afterCrash === "kept") && { afterCrash: "kept" }),
  };
}

export interface RowMark {
  readonly tone: "ok" | "run" | "warn" | "bad" | "off";
  readonly words: string;
}

const STATE_MARKS: Readonly<Record<TreeRow["state"], RowMark | undefined>> = {
  done: undefined,
  running: { tone: "run", words: "running" },
  waiting: { tone: "warn", words: "waiting" },
  failed: { tone: "bad", words: "failed" },
  cancelled: { tone: "off", words: "cancelled" },
  refused: { tone: "warn", words: "refused" },
  unknown: { tone: "warn", words: "outcome unknown" },
  undoing: { tone: "warn", words: "being undone" },
  undone: { tone: "off", words: "undone" },
};
const CRASH_MARKS = {
  kept: { tone: "ok", words: "not repeated" },
  repeated: { tone: "warn", words: "repeated" },
} as const;

/** The few words that stand beside a row's name. */
export function listMarks({ kind, state, failures = 0, afterCrash }: TreeRow): readonly RowMark[] {
  const hasSum = (kind === "task" || kind === "agent") && failures > (state === "failed" ? 1 : 0);
  const sum: RowMark | undefined = hasSum
    ? { tone: "bad", words: plural(failures, "failure") }
    : undefined;
  return [STATE_MARKS[state], sum, afterCrash && CRASH_MARKS[afterCrash]].filter(
    (mark) => mark !== undefined,
  );
}
