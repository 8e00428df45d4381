/** Kills all processes of a cluster at once. The data on disk at that moment is what is stored. */
import { execFileSync } from "node:child_process";
import { type Answers, LEFT_OUT, without } from "./answers.ts";
import { BATCH_AGENT } from "./batch.ts";
import type { Any, Cluster } from "./cluster.ts";
import type { Maker } from "./contents.ts";
import { ledgerOf } from "./go-on.ts";
import type { Golden } from "./golden.ts";

/** @param view the cluster as `/v1/cluster` showed it just before */
export function powerCut({ pids }: Cluster, { coordinators, workers }: Any): void {
  const up = workers.filter(({ state }: Any) => state === "up");
  // The supervisor first, because it would restart the others.
  for (const pid of [pids.supervisor, pids.nats, ...[...coordinators, ...up].map((one) => one.pid)])
    process.kill(pid, "SIGKILL");
}

export interface LastMoment {
  readonly checkout: string;
  readonly outside: string;
  readonly seed: number;
  readonly answers: Answers;
  readonly moving: readonly string[];
  readonly overdue?: string;
}

/** What is known about the stored data before it is opened again. */
export function goldenOf(
  maker: Maker,
  { checkout, outside, seed, answers, moving, overdue }: LastMoment,
): Golden {
  const release = execFileSync("git", ["-C", checkout, "rev-parse", "--short", "HEAD"], {
    encoding: "utf8",
  }).trim();
  // The agent of the last tasks is left out, because nobody read its final values.
  const stored = { ...answers, "/v1/agents": without(answers["/v1/agents"], [BATCH_AGENT]) };
  const { requests, feedback, doors } = maker;
  const ledger = { first: ledgerOf(outside), later: [] };
  const made = { release, madeAt: new Date().toISOString(), seed };
  const open = { moving, ...(overdue === undefined ? {} : { overdue }), doors };
  return { ...made, requests, feedback, ...open, stored, settled: {}, leftOut: LEFT_OUT, ledger };
}
