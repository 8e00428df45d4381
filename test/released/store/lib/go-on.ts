/**
 * Lets all open work end, always in the same order: first the task past its deadline, then workers,
 * doors and answers of people.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { doubledTasks, hasBatch, runRest } from "./batch.ts";
import { type Any, type Cluster, type ClusterOptions, until } from "./cluster.ts";
import type { Golden, LedgerLine } from "./golden.ts";

/** A person's answer: for one effect, to call it again; otherwise a value that names who asked. */
function wordOn({ n, name, agent, member, step, questionId }: Any): object {
  const word = name === "pay-ask" ? { repeat: true } : { done: { told: agent, of: name } };
  return { ...word, member, questionId, idempotencyKey: `word on ${step}.${n} of ${agent}` };
}

/** Returns what is wrong with the stored batch, if there is one. */
export async function goOn(
  cluster: Cluster,
  options: ClusterOptions,
  { doors, overdue, ledger }: Golden,
): Promise<readonly string[]> {
  const outside = join(options.folder, "outside");
  if (overdue !== undefined) {
    await until(
      "what has passed its deadline has expired",
      async () => (await cluster.get(`/v1/tasks/${overdue}`)).status === "expired",
    );
  }
  await cluster.scale(2);
  mkdirSync(join(outside, "doors"), { recursive: true });
  for (const name of doors) writeFileSync(join(outside, "doors", name), "");
  await until("all tasks have ended", async () => {
    const { tasks } = await cluster.get("/v1/tasks?status=running,waiting&limit=100");
    for (const { task, status } of tasks) {
      if (status !== "waiting") continue;
      const { waitingFor = [] } = await cluster.get(`/v1/tasks/${task}`);
      for (const asked of waitingFor)
        await cluster.post(`/v1/tasks/${task}/effects/${asked.n}`, wordOn(asked));
    }
    return tasks.length === 0;
  });
  if (!hasBatch(options.folder)) return [];
  const problems = await runRest(options);
  return [...problems, ...doubledTasks([...ledger.first, ...ledgerOf(outside)])];
}

/** The lines of the agents' ledger, sorted. */
export function ledgerOf(outside: string): readonly LedgerLine[] {
  const file = join(outside, "ledger.jsonl");
  if (!existsSync(file)) return [];
  const lines = readFileSync(file, "utf8")
    .split("\n")
    .filter((line) => line !== "");
  return lines.toSorted().map((line) => JSON.parse(line));
}
