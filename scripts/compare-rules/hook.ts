/**
 * main.ts loads this into each process. It wraps `applyEntry` and `rehearse`, and appends one line
 * to the report for each call: "=", or what differs.
 */
import { openSync, writeSync } from "node:fs";
import { createRequire, registerHooks } from "node:module";
import { isDeepStrictEqual } from "node:util";
import type { ApplyResult } from "../../packages/coordinator/src/rules/state/apply.ts";
import type { DryRunResult, Rules } from "../../packages/coordinator/src/rules/state/rules.ts";
import type { StateSource } from "../../packages/coordinator/src/rules/state/store/state-reader.ts";
import type { Transaction } from "../../packages/coordinator/src/rules/state/store/transaction.ts";

const options = new URL(import.meta.url).searchParams;
const report = openSync(options.get("report") ?? "", "a");

function loadOtherRules(): Rules {
  return Object.values(createRequire(import.meta.url)(options.get("rules") ?? ""))[0] as Rules;
}

/** Some tests count their reads, so the second run must not repeat them. */
function cacheReads(state: StateSource): StateSource {
  const reads = new Map<string, unknown>();
  const cache =
    (method: keyof StateSource) =>
    (...args: unknown[]): never => {
      const id = [method, ...args].join("\n");
      if (!reads.has(id)) reads.set(id, Reflect.apply(state[method], state, args));
      return reads.get(id) as never;
    };
  return { get: cache("get"), list: cache("list"), first: cache("first") };
}

function compare(what: string, ours: ApplyResult, theirs: ApplyResult): void {
  const parts = ["writes", "results", "events"] as const;
  const part = parts.find((name) => !isDeepStrictEqual([...ours[name]], [...theirs[name]]));
  writeSync(report, part === undefined ? "=\n" : `The ${part} of ${what} differ.\n`);
}

function toApplyResult({ result, events, after }: DryRunResult): ApplyResult {
  return { writes: (after as Transaction).writes(), results: [result], events };
}

export function compareEntries(applyEntry: Rules["applyEntry"]): Rules["applyEntry"] {
  const other = loadOtherRules();
  return (state, commands, ...rest) => {
    const source = cacheReads(state);
    const applied = applyEntry(source, commands, ...rest);
    const types = commands.map(({ type }) => type).join(", ");
    compare(types, applied, other.applyEntry(source, commands, ...rest));
    return applied;
  };
}

export function compareDryRuns(rehearse: Rules["rehearse"]): Rules["rehearse"] {
  const other = loadOtherRules();
  return (state, command, ...rest) => {
    const source = cacheReads(state);
    const dryRun = rehearse(source, command, ...rest);
    const theirs = other.rehearse(source, command, ...rest);
    compare(`a dry run of ${command.type}`, toApplyResult(dryRun), toApplyResult(theirs));
    return dryRun;
  };
}

const STATE = new URL("../../packages/coordinator/src/rules/state/", import.meta.url).href;
const ADDED_LINES: ReadonlyMap<string, string> = new Map([
  [`${STATE}apply.ts`, "applyEntry = hook.compareEntries(applyEntry);"],
  [`${STATE}rules.ts`, "rules.rehearse = hook.compareDryRuns(rules.rehearse);"],
]);

registerHooks({
  load(url, context, next) {
    const loaded = next(url, context);
    const line = ADDED_LINES.get(url);
    if (line === undefined) return loaded;

    const source = `${loaded.source}\nimport * as hook from "${import.meta.url}";\n${line}`;
    return { ...loaded, source };
  },
});
