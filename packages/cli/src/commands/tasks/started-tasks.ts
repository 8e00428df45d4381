/** For `triad tasks show`: the table of the background tasks that a task has started. */
import type { TriadClient } from "@triad/client";
import { TriadError } from "@triad/protocol/words";
import { table } from "../../terminal/output.ts";

export async function formatStartedTasks(
  client: TriadClient,
  ids: readonly string[],
): Promise<string> {
  const rows: (readonly string[])[] = [];
  for (const id of ids) rows.push(await readRow(client, id));
  return table(["STARTED TASK", "STATUS", "INPUT"], rows, { texts: ["INPUT"] });
}

async function readRow(client: TriadClient, id: string): Promise<readonly string[]> {
  try {
    const { status, input = "" } = await client.task(id);
    return [id, status, input];
  } catch (error) {
    // A task still lists the started tasks that were deleted, or removed by retention.
    if (error instanceof TriadError && error.code === "TRIAD_TASK_NOT_FOUND")
      return [id, "not found", ""];
    throw error;
  }
}
