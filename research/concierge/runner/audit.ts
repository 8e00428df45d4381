/**
 * Searches for steps that were committed twice, after the cluster has stopped. It uses the logs on
 * disk and the outside ledger, and asks no running cluster:
 * - The coordinators' logs must contain the same entries.
 * - Each log, replayed from the beginning, must commit each step once and with the same result.
 * - Each committed step must be a result that some attempt really returned, according to the
 *   ledger.
 */
import { hash } from "node:crypto";
import { type ReplayedStep, readLog, replayLog } from "@triad/coordinator/offline";
import type { LedgerLine } from "../team/ledger.ts";

export interface Audit {
  /**
   * Steps that were committed more than once, with a result that no attempt returned, or
   * differently at two coordinators.
   */
  readonly doubleCommits: number;
  readonly steps: number;
  /** Entries that were compared between at least two logs. */
  readonly entriesCompared: number;
  readonly problems: readonly string[];
}

const PROBLEMS_SHOWN = 20;

/**
 * @param folders the coordinators' log folders
 * @param committed the index up to which the cluster reported its log as committed
 * @param reported the steps in the cluster's answers, as `task/n`; a step that is committed but not
 *   in the answers is lost to the user
 */
export function auditLogs(
  folders: readonly string[],
  committed: number,
  ledger: readonly LedgerLine[],
  reported: ReadonlySet<string>,
): Audit {
  const problems: string[] = [];
  const entriesCompared = compareLogs(folders, committed, problems);
  const returned = new Set(ledger.map((line) => signature(line.task, line.step, line)));
  const bad = new Set<string>();
  const first = new Map<string, string>();
  let steps = 0;
  for (const folder of folders) {
    const replayed = replayLog(folder, Math.min(committed, readLog(folder).lastIndex));
    steps = Math.max(steps, replayed.length);
    for (const step of replayed) {
      const key = `${step.task}/${step.n}`;
      const problem = problemOf(step, returned, first.get(key));
      first.set(key, signature(step.task, step.n, step));
      if (problem === undefined) continue;
      bad.add(key);
      problems.push(problem);
    }
  }
  for (const key of first.keys())
    if (!reported.has(key)) problems.push(`step ${key} is in the log but in no answer`);
  for (const key of reported)
    if (!first.has(key))
      problems.push(`step ${key} was reported in an answer but is not in the log`);
  return {
    doubleCommits: bad.size,
    steps,
    entriesCompared,
    problems: problems.slice(0, PROBLEMS_SHOWN),
  };
}

function problemOf(
  step: ReplayedStep,
  returned: ReadonlySet<string>,
  elsewhere: string | undefined,
): string | undefined {
  const name = `step ${step.n} of ${step.task}`;
  const own = signature(step.task, step.n, step);
  if (step.commits !== 1) return `${name} was committed ${step.commits} times`;
  if (!returned.has(own)) return `${name} has a result that no attempt returned`;
  return elsewhere !== undefined && elsewhere !== own
    ? `${name} differs between coordinators`
    : undefined;
}

function compareLogs(folders: readonly string[], committed: number, problems: string[]): number {
  const readers = folders.map((folder) => readLog(folder).entries());
  const heads = readers.map((reader) => reader.next());
  let compared = 0;
  for (let index = 1; index <= committed; index++) {
    const entries = heads.flatMap((head) =>
      head.done !== true && head.value.index === index ? [head.value] : [],
    );
    const [one, ...others] = entries;
    if (one !== undefined && others.length > 0) {
      compared++;
      const same = others.every(
        (other) => other.term === one.term && Buffer.compare(other.data, one.data) === 0,
      );
      if (!same) problems.push(`entry ${index} differs between coordinators`);
    }
    for (const [i, head] of heads.entries()) {
      const reader = readers[i];
      if (reader !== undefined && head.done !== true && head.value.index === index)
        heads[i] = reader.next();
    }
  }
  return compared;
}

function signature(
  task: string,
  step: number,
  result: {
    readonly agent: string;
    readonly output: string | { readonly ref: string };
    readonly facts: Readonly<Record<string, unknown>>;
  },
): string {
  const facts = Object.entries(result.facts).sort(([a], [b]) => (a < b ? -1 : 1));
  // Compared by hash, because the log has only the SHA-256 of a large output.
  const output =
    typeof result.output === "string" ? hash("sha256", result.output, "hex") : result.output.ref;
  return JSON.stringify([task, step, result.agent, output, facts]);
}
