/** Checks that this Node is new enough and is the version that Triad was tested on. */
import { dirname, join } from "node:path";
import { checkoutRoot } from "../files/checkout.ts";
import { readJson } from "../files/durable-file.ts";
import { type Finding, fail, ok, warn } from "./finding.ts";

export interface RuntimeFacts {
  readonly version: string;
  /** From `engines`; undefined if no manifest has it. */
  readonly oldest: string | undefined;
  /** The Node version that Triad depends on. */
  readonly pinned: string | undefined;
}

export function judgeRuntime({ version, oldest, pinned }: RuntimeFacts): Finding {
  const values = { version, oldest: oldest ?? null, pinned: pinned ?? null };
  const here = `Node ${version} on ${process.platform}-${process.arch}`;
  if (oldest !== undefined && compareVersions(version, oldest) < 0)
    return fail(
      "runtime",
      `${here} is older than ${oldest}`,
      `run scripts/triad, which uses Node ${pinned ?? oldest}, or install that version`,
      values,
    );
  if (pinned !== undefined && version !== pinned)
    return warn(
      "runtime",
      `${here}; Triad is tested on ${pinned}`,
      "run scripts/triad or the installed package's `triad` command, which use that Node",
      values,
    );
  return ok("runtime", pinned === undefined ? here : `${here}, the tested version`, values);
}

export function checkRuntime(): Finding {
  return judgeRuntime({ version: process.versions.node, ...manifestFacts() });
}

/** Negative if `a` is older. Compares only the numbers. */
export function compareVersions(a: string, b: string): number {
  const numbers = (text: string): number[] =>
    (/\d+(?:\.\d+)*/.exec(text)?.[0] ?? "0").split(".").map(Number);
  const [left, right] = [numbers(a), numbers(b)];
  for (let position = 0; position < Math.max(left.length, right.length); position++) {
    const difference = (left[position] ?? 0) - (right[position] ?? 0);
    if (difference !== 0) return difference;
  }
  return 0;
}

/**
 * The oldest Node is in the nearest manifest that has `engines`. A checkout also names the version
 * that it is tested on.
 */
function manifestFacts(): Pick<RuntimeFacts, "oldest" | "pinned"> {
  let oldest: string | undefined;
  for (let at = import.meta.dirname; at !== dirname(at) && oldest === undefined; at = dirname(at))
    oldest = manifestIn(at).engines?.["node"]?.replace(/^[^\d]*/, "");
  const root = checkoutRoot();
  const tested =
    root === undefined
      ? undefined
      : manifestIn(join(root, "packages", "testkit")).optionalDependencies;
  return { oldest, pinned: Object.values(tested ?? {})[0] };
}

type Manifest = Readonly<
  Partial<Record<"engines" | "optionalDependencies", Readonly<Record<string, string>>>>
>;

function manifestIn(folder: string): Manifest {
  const manifest = readJson(join(folder, "package.json"));
  return typeof manifest === "object" && manifest !== null ? manifest : {};
}
