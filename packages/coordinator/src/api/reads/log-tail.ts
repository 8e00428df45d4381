/**
 * Reads the end of a process's log. A coordinator knows its own log, and `triad up` keeps the logs
 * of the other processes in the same folder. For safety, no file path comes from a request or from
 * another process.
 */
import { open } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { type ClusterView, type LogView, messageOf, TriadError } from "@triad/protocol";

const TAIL_BYTES = 64 * 1024;

/**
 * The names that `triad up` gives. The history also links to processes that have left the cluster.
 */
const SUPERVISED = /^[cw]\d{1,9}$/;

function fileOf({ coordinators }: ClusterView, self: string, id: string): string {
  const own = coordinators.find((one) => one.id === self)?.log;
  if (own !== undefined && id === self) return own;
  if (own !== undefined && SUPERVISED.test(id) && basename(own) === `${self}.log`)
    return join(dirname(own), `${id}.log`);
  throw new TriadError(
    "TRIAD_LOG_NOT_FOUND",
    `${self} has no file with this log. Look where the process was started: its terminal, journal or container.`,
  );
}

/** @throws TriadError TRIAD_LOG_NOT_FOUND */
export async function logTail(cluster: ClusterView, self: string, id: string): Promise<LogView> {
  const file = fileOf(cluster, self, id);
  const handle = await open(file).catch((error: unknown) => {
    throw new TriadError(
      "TRIAD_LOG_NOT_FOUND",
      `${self} can't read the log of ${id}, which may run on another machine: ${messageOf(error)}`,
    );
  });
  try {
    const from = Math.max(0, (await handle.stat()).size - TAIL_BYTES);
    const { buffer, bytesRead } = await handle.read(Buffer.alloc(TAIL_BYTES), 0, TAIL_BYTES, from);
    const lines = buffer
      .toString("utf8", 0, bytesRead)
      .split("\n")
      .filter((line) => line !== "");
    // The first line may lack its beginning.
    return { file, lines: from > 0 && lines.length > 1 ? lines.slice(1) : lines };
  } finally {
    await handle.close();
  }
}
