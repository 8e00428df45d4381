/** Shortens long tool names. The log names a call after its tool, and limits that name's length. */
import { hash } from "node:crypto";
import { limits, TOOL_PREFIX } from "@triad/protocol";

export const LENGTH_MAX: number = limits.NAME_LENGTH_MAX - TOOL_PREFIX.length;

/** Keeps the beginning and the end of a long name, which tell most about it. */
export function shortenToolName(name: string): string {
  if (name.length <= LENGTH_MAX) return name;
  const end = `_${hash("sha256", name).slice(0, 6)}_${name.slice(-24)}`;
  return (name.slice(0, LENGTH_MAX - end.length) + end).toWellFormed();
}

export function shortenToolNames<T>(
  tools: Readonly<Record<string, T>>,
): Readonly<Record<string, T>> {
  return Object.fromEntries(
    Object.entries(tools).map(([name, tool]) => [shortenToolName(name), tool]),
  );
}
