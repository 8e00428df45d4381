/** Accounts: after crashes, retries and undos, a run's tree agrees with the list of its tasks. */
import { linkRows } from "@triad/protocol/internal";
import type { TaskRow } from "triad/client";
import type { Play } from "../play.ts";

/** @param isReplaced whether a retry has made another call in place of this completed one */
export async function checkTrees(
  { tasks, client, trace }: Play,
  isReplaced: (called: TaskRow) => boolean = () => false,
): Promise<void> {
  if (tasks.open.length > 0) return;
  for (const { task, calledBy, status } of tasks.rows) {
    if (calledBy !== undefined) continue;
    const { rows } = await client.tree(task);
    const open = rows.find(
      ({ endMs, state }) => endMs === undefined || state === "running" || state === "waiting",
    );
    if (open !== undefined) trace.fail("accounts/tree-row-stays-open", JSON.stringify(open));
    if (new Set(linkRows(rows).map(({ key }) => key)).size !== rows.length)
      trace.fail("accounts/tree-row-twice", task);
    if (status === "failed" && rows[0]?.failures === undefined)
      trace.fail("accounts/tree-hides-failure", task);
    const wrong = linkRows(rows).find(
      ({ row, failures, waitsForPerson }) =>
        failures < 0 || waitsForPerson || (row.isRetried && row.state === "done"),
    );
    if (wrong !== undefined)
      trace.fail("accounts/tree-marks-row-wrongly", JSON.stringify(wrong.row));
    // A retry replaces the call of a cancelled subagent.
    const missing = tasks.rows.find(
      (called) =>
        called.calledBy?.task === task &&
        called.status === "completed" &&
        !isReplaced(called) &&
        !rows.some((row) => row.task === called.task),
    );
    if (missing !== undefined) trace.fail("accounts/tree-lacks-subagent", missing.task);
  }
}
