/**
 * Migrates the state from feature level 2 to 3. Level 3 counts open tasks and costs by tenant, and
 * lists the tasks that only wait, so this fills in those records for the open tasks. One pass is
 * enough, because level 2 has at most 65,536 of them.
 */
import { spaceOf } from "@triad/protocol";
import { addToShare } from "./accounts/shares.ts";
import { chargeSpace } from "./accounts/spaces.ts";
import { keys } from "./records/keys.ts";
import type { TaskRecord } from "./records/records.ts";
import type { Transaction } from "./store/transaction.ts";
import { sumStepUsage } from "./store/usage.ts";
import { updateIdleState } from "./tasks/lifecycle/idle-tasks.ts";

export function raiseToLevel3(tx: Transaction): void {
  const { at } = tx.meta();
  // Only tasks that end from now on are indexed by tenant. Indexing the earlier ones too would
  // block a large cluster for seconds.
  tx.put(keys.spaceEndsFrom, { at, id: "" });
  const open = [...tx.list(keys.opens).keys()].flatMap(
    (key) => tx.task(key.slice(keys.opens.length)) ?? [],
  );
  for (const task of open) {
    addToShare(tx, spaceOf(task.id), { open: 1, bytes: tx.input(task.id)?.bytes ?? 0 });
    // Level 2 would have charged this at the task's end.
    chargeSpace({ tx, at }, spaceOf(task.id), sumSpentUsd(tx, task));
  }
  for (const { id } of open) updateIdleState(tx, id);
}

function sumSpentUsd(tx: Transaction, { id, usage, step }: TaskRecord): number {
  return (usage?.costUsd ?? 0) + (step === null ? 0 : (sumStepUsage(tx, id, step)?.costUsd ?? 0));
}
