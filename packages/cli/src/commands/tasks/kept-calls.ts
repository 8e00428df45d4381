/**
 * Lists the calls that `triad tasks retry` will not repeat. The retry of an undone task repeats
 * only the calls that were undone. But an undo may also have destroyed the work of other calls,
 * such as the files in a folder that it has removed. So the operator is told which calls stay done.
 */
import type { TriadClient } from "@triad/client";
import type { RunTree } from "@triad/protocol";
import { plural, TriadError } from "@triad/protocol/words";

/** Call this before the retry, which replaces the undone calls. Undefined if there is nothing to say. */
export async function readKeptCalls(
  client: TriadClient,
  task: string,
): Promise<string | undefined> {
  try {
    return describeKeptCalls(await client.tree(task));
  } catch (error) {
    // A token may have the permission to retry, but not to read.
    if (!(error instanceof TriadError)) throw error;
    return `the calls of ${task} that stay done can't be listed: ${error.message}`;
  }
}

function describeKeptCalls({ task, rows, isCut }: RunTree): string | undefined {
  if (!rows.some(({ state }) => state === "undone")) return undefined;
  const kept = rows.filter(
    ({ kind, state, hasMore }) => state === "done" && (kind === "tool" || hasMore === true),
  );
  if (kept.length === 0) return undefined;

  const byName = [...Map.groupBy(kept, ({ name }) => name)];
  return [
    `${task} was undone, but these calls have no \`undo\`. They stay done, and are not repeated:`,
    ...byName.map(([name, calls]) => `  ${name} (${plural(calls.length, "call")})`),
    ...(isCut ? ["  and perhaps more"] : []),
    "if an undo destroys the work of such a call, give that call an empty `undo`",
  ].join("\n");
}
