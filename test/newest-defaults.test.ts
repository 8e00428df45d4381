/** We test, measure and show what we recommend: teams with the newest defaults. */
import { globSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { NEWEST_DEFAULTS } from "@triad/protocol/internal";
import { expect, it } from "vitest";

const root = resolve(import.meta.dirname, "..");
const NEWEST_LINE = `defaults: "${NEWEST_DEFAULTS}"`;

/** Users copy these files, or tests copy them into a user's project. So they have a literal. */
const COPIED = [
  "README.md",
  "docs/!(internals)/*.md",
  "{examples,teams}/**/team.ts",
  "packages/cli/template*/*.ts",
  "scripts/suite/{teams,existing-app/app}/*.ts",
];
const OUR_OWN = [
  "{test,bench,scripts}/**/*.ts",
  "{packages,examples}/*/test/**/*.ts",
  "research/{concierge,solver}/**/*.ts",
];
const EXEMPT = [
  "**/node_modules/**",
  // These describe the function, or older releases.
  "docs/*/{define-team,upgrading}.md",
  "packages/agent-worker/test/authoring/define.test.ts",
  // It tests which level a value needs.
  "packages/coordinator/test/rules/older-levels.test.ts",
  // Older releases run these teams too.
  "test/released/**",
  "test/integration/teams/orders.ts",
  "test/steps/released-loops.test.ts",
];

function findFiles(
  patterns: readonly string[],
  exclude: readonly string[],
  matches: (text: string) => boolean,
): readonly string[] {
  const files = globSync(patterns, { cwd: root, exclude });
  expect(files).not.toEqual([]);
  return files.filter((file) => matches(readFileSync(join(root, file), "utf8")));
}

/** The text from each definition of a team to the next. */
const listTeams = (text: string): readonly string[] => text.split(/\bdefineTeam\(\{\s/).slice(1);

it("gives the newest defaults to each team that users copy", () => {
  const hasOlderTeam = (text: string): boolean =>
    listTeams(text).some((team) => !team.includes(NEWEST_LINE));
  expect(findFiles(COPIED, EXEMPT, hasOlderTeam)).toEqual([]);
});

it("lets our own teams come from defineTestTeam, or name their defaults", () => {
  const hasSilentTeam = (text: string): boolean =>
    listTeams(text).some((team) => !/\bdefaults\b/.test(team));
  expect(findFiles(OUR_OWN, EXEMPT, hasSilentTeam)).toEqual([]);
});

it("lets our own code take the newest defaults from NEWEST_DEFAULTS", () => {
  const hasLiteral = (text: string): boolean => text.includes(NEWEST_LINE);
  expect(findFiles(OUR_OWN, [...EXEMPT, ...COPIED], hasLiteral)).toEqual([]);
});
