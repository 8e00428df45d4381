/**
 * main.ts loads this into each process. It wraps `applyEntry` and `planCommand`, and appends one line
 * to the report for each call: "=", or what differs.
 */
import { openSync, writeSync } from "node:fs";
import { createRequire, registerHooks } from "node:module";
import { isDeepStrictEqual } from "node:util";
import type { ApplyResult } from "../../packages/coordinator/src/rules/state/apply.ts";
import type { Rules } from "../../packages/coordinator/src/rules/state/rules.ts";
import type { StateSource } from "../../packages/coordinator/src/rules/state/store/state-reader.ts";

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

export function comparePlans(planCommand: Rules["planCommand"]): Rules["planCommand"] {
  const other = loadOtherRules();
  return (state, command, at, sha256, route) => {
    const source = cacheReads(state);
    let logged = command;
    const planned = planCommand(source, command, at, sha256, (...waiting) => {
      const assign = route(...waiting);
      logged = { ...command, assign } as typeof command;
      return assign;
    });
    const theirs = other.applyEntry(source, [logged], at, sha256);
    compare(`the plan of ${command.type}`, { ...planned, results: [planned.result] }, theirs);
    return planned;
  };
}

const STATE = new URL("../../packages/coordinator/src/rules/state/", import.meta.url).href;
const ADDED_LINES: ReadonlyMap<string, string> = new Map([
  [`${STATE}apply.ts`, "applyEntry = hook.compareEntries(applyEntry);"],
  [`${STATE}rules.ts`, "rules.planCommand = hook.comparePlans(rules.planCommand);"],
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
