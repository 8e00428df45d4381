/** Reads the page Upgrading, which names the previous release and the corrections since. */
import { readFileSync } from "node:fs";
import type { Correction } from "./compare.ts";

export interface PreviousRelease {
  readonly version: string;
  readonly commit: string;
  /** The items of its section "From VERSION" for teams that keep their `defaults`. */
  readonly lines: readonly string[];
}

const PAGE = new URL("../../docs/production/upgrading.md", import.meta.url);

export function readPreviousRelease(page: string = readFileSync(PAGE, "utf8")): PreviousRelease {
  const [, version, commit] = /^\| ([\d.]+) \| `([0-9a-f]+)` \|/m.exec(page) ?? [];
  if (version === undefined || commit === undefined)
    throw new Error("the table of Upgrading has no release with a commit");
  const [, section = ""] = page.split(`\n## From ${version}\n`);
  const [forAllTeams = ""] = section.split(/^(?:## |\W*Before you set)/m);
  const withoutLinks = forAllTeams.replaceAll(/\[([^\]]*)\]\([^)]*\)/g, "$1");
  return { version, commit, lines: withoutLinks.replaceAll(/\n +/g, " ").match(/^- .*/gm) ?? [] };
}

/** Returns the corrections that don't quote exactly one line. */
export function listUndocumented(
  corrections: readonly Correction[],
  { lines }: PreviousRelease,
): readonly Correction[] {
  return corrections.filter(
    ({ upgrading }) => lines.filter((line) => line.includes(upgrading)).length !== 1,
  );
}
