/** Asks a coordinator whether a task has ended. This also works after the task's step is over. */
import type { TranscriptReader } from "../ports.ts";

/** @throws TriadError if no coordinator answers */
export async function readTaskState(
  reader: TranscriptReader,
  task: string,
): Promise<"ended" | "undoing" | "running"> {
  const reply = await reader.ask({ kind: "readMemory", task, before: 0, most: 0, taskEnd: true });
  if (reply.kind !== "memory") return "running";
  if (reply.hasEnded === true) return "ended";
  return reply.isUndoing === true ? "undoing" : "running";
}
