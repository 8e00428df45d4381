/**
 * A batch whose `triad run` was killed in the middle. Its input, results and record are stored
 * beside the cluster's folder, as a user would have them. A later release must be able to resume
 * it.
 */
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type ClusterOptions, startTriad, triad, until } from "./cluster.ts";
import type { Dice } from "./dice.ts";
import type { LedgerLine } from "./golden.ts";

const INPUT = "tasks.jsonl";
const RESULTS = "results.jsonl";
const RECORD = "results.jsonl.run";
export const BATCH_FILES: readonly string[] = [INPUT, RESULTS, RECORD];

const LINES = 60;
/**
 * These lines end at once. The others wait at a door, so the run is always killed at the same
 * point.
 */
const QUICK_LINES = 30;
const AT_ONCE = 6;
/**
 * The record is not synced, so a power cut loses its last lines. Their tasks can be found only by
 * their keys.
 */
const LOST_LINES = 2;
/** Runs only the batch's tasks, so its starts can be counted. */
export const BATCH_AGENT = "last";
const SKILL = "hurry";

interface Result {
  readonly line: number;
  readonly task: string;
  readonly status: string;
}

const linesOf = <T>(folder: string, file: string): readonly T[] => {
  const path = join(folder, file);
  if (!existsSync(path)) return [];
  const whole = readFileSync(path, "utf8").split("\n").slice(0, -1);
  return whole.map((line) => JSON.parse(line) as T);
};

const run = ["run", INPUT, "--out", RESULTS, "--data-dir", "data", "--concurrency", `${AT_ONCE}`];

export const hasBatch = (folder: string): boolean => existsSync(join(folder, RECORD));

/** Starts a batch, and kills its `triad run` when half of the lines have results. */
export async function runHalf(options: ClusterOptions, dice: Dice, door: string): Promise<void> {
  const { folder } = options;
  const lines = Array.from({ length: LINES }, (_, i) => {
    const wait = i < QUICK_LINES ? {} : { acts: [{ wait: door }] };
    const input = JSON.stringify([
      { ...wait, says: dice.words(4), facts: { [dice.words(1)]: dice.value() } },
    ]);
    return JSON.stringify({
      id: dice.words(1),
      input,
      requires: { [SKILL]: 1 },
      ...(i % 10 === 0 ? { conversation: "batch" } : {}),
    });
  });
  writeFileSync(join(folder, INPUT), `${lines.join("\n")}\n`);
  const child = startTriad(options, run);
  const ended = once(child, "exit");
  try {
    await until("half of the batch has results, and the next lines are accepted", async () => {
      return (
        linesOf(folder, RESULTS).length === QUICK_LINES &&
        linesOf(folder, RECORD).length === 1 + QUICK_LINES + AT_ONCE
      );
    });
  } finally {
    child.kill("SIGKILL");
    await ended;
  }
  const record = readFileSync(join(folder, RECORD), "utf8").split("\n");
  writeFileSync(join(folder, RECORD), `${record.slice(0, -1 - LOST_LINES).join("\n")}\n`);
}

/** Runs the rest of the batch and returns what is wrong with its results. */
export async function runRest(options: ClusterOptions): Promise<readonly string[]> {
  const { folder } = options;
  const before = linesOf<Result>(folder, RESULTS);
  const accepted = linesOf<Partial<Result>>(folder, RECORD);
  await triad(options, run);
  const results = linesOf<Result>(folder, RESULTS);
  const taskOf = new Map(results.map(({ line, task }) => [line, task]));
  const lines = results.map(({ line }) => line).toSorted((a, b) => a - b);
  return [
    ...(lines.length === LINES && lines.every((line, i) => line === i + 1)
      ? []
      : [`${LINES} lines have results for ${lines.join(", ")}`]),
    ...results
      .filter(({ status }) => status !== "completed")
      .map(({ line, status }) => `line ${line} is ${status}`),
    ...before
      .filter(({ line, task }, i) => results[i]?.line !== line || taskOf.get(line) !== task)
      .map(({ line }) => `line ${line} lost its result`),
    ...accepted.flatMap(({ line, task }) =>
      line === undefined || taskOf.get(line) === task ? [] : [`line ${line} became another task`],
    ),
  ];
}

/** Checks in the agents' ledger that every line of the batch became exactly one task. */
export function doubledTasks(ledger: readonly LedgerLine[]): readonly string[] {
  const tasks = new Set(
    ledger.filter(({ agent }) => agent === BATCH_AGENT).map(({ task }) => task),
  );
  return tasks.size === LINES ? [] : [`${LINES} lines became ${tasks.size} tasks`];
}
