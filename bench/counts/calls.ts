/** Counts calls by their source. In a bundle, a comment before each module names its file. */
import { readFileSync } from "node:fs";
import type { Report } from "./probe.ts";

/** By names such as `agent-worker/src/loop/round.ts runRound`. */
export function countCalls({ scripts }: Report, sources: RegExp): ReadonlyMap<string, number> {
  const calls = new Map<string, number>();
  for (const { url, functions } of scripts) {
    const modules = [...readFileSync(new URL(url), "utf8").matchAll(/^\/\/ (\S+\.ts)$/gm)];
    for (const { functionName, ranges } of functions) {
      const { count = 0, startOffset = 0 } = ranges[0] ?? {};
      const source = modules.findLast(({ index }) => index <= startOffset)?.[1] ?? "";
      const name = `${source} ${functionName}`;
      if (count > 0 && sources.test(source)) calls.set(name, (calls.get(name) ?? 0) + count);
    }
  }
  return calls;
}
