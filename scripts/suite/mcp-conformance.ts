/** Runs MCP's official conformance suite against a strict server. */
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { TestCluster } from "@triad/testkit";
import { Checks } from "./checks.ts";
import { type Counts, type Part, withScratch } from "./part.ts";

const SUITE = "@modelcontextprotocol/conformance@0.2.0-alpha.12";

/** The checks that don't apply, as `scenario check`. */
const NOT_APPLICABLE: Readonly<Record<string, RegExp>> = {
  "Triad has no prompts or resources":
    /^(?:prompts-|resources-|sep-2164-resource-|caching sep-2549-(?:prompts|resources)-)/,
  "Triad has no completion or logging": /^(?:completion-complete|logging-set-level) /,
  "Triad does not offer the extension for tasks": /^tasks-/,
  "they call the suite's own test tools":
    /^(?:tools-call-|elicitation-|input-required-result-|json-schema-2020-12 |http-custom-header-)/,
  "they call the suite's diagnostic tools":
    /^server-stateless sep-2575-(?:server-rejects-undeclared-capability|missing-capability-http-400|http-server-no-independent-requests-on-stream|server-no-log-without-loglevel)$/,
};

/**
 * By version: how many checks pass, and how many don't apply. So the patterns above can't hide a
 * new failure.
 */
const EXPECTED = { "2026-07-28": [99, 74], "2025-11-25": [38, 26] };

interface Result {
  readonly id: string;
  readonly status: string;
  readonly errorMessage?: string;
}

export const mcpConformance: Part = {
  name: "mcp-conformance",
  does: "only if named: installs MCP's official conformance suite, and runs it for both versions of the protocol",
  onRequest: true,
  run: () => withScratch(runSuite),
};

async function runSuite(folder: string): Promise<Counts> {
  execFileSync("npm", [
    "install",
    "--prefix",
    folder,
    "--ignore-scripts",
    "--no-audit",
    "--no-fund",
    "--loglevel=error",
    SUITE,
  ]);
  const team = join(import.meta.dirname, "teams/clients.ts");
  await using cluster = await TestCluster.start({
    team,
    coordinators: 1,
    workers: 1,
    env: { TRIAD_MCP_STRICT: "1" },
  });
  const checks = new Checks();
  for (const [version, expected] of Object.entries(EXPECTED)) {
    await checks.check(
      `${version}: ${expected[0]} checks pass, and ${expected[1]} don't apply`,
      async () => {
        const args = [
          "server",
          "--url",
          `${cluster.info.http[0]}/mcp`,
          "--requirements",
          version,
          "-o",
          version,
        ];
        // It ends with an error because of the checks that don't apply.
        spawnSync(join(folder, "node_modules/.bin/conformance"), args, {
          cwd: folder,
          stdio: "ignore",
        });
        const results = resultsIn(join(folder, version));
        const failed = results.filter(({ status }) => status === "FAILURE" || status === "WARNING");
        assert.deepEqual(
          failed.filter(
            ({ id }) => !Object.values(NOT_APPLICABLE).some((pattern) => pattern.test(id)),
          ),
          [],
        );
        assert.deepEqual(
          [results.filter(({ status }) => status === "SUCCESS").length, failed.length],
          expected,
        );
      },
    );
  }
  return checks;
}

function resultsIn(folder: string): readonly Result[] {
  return globSync("*/checks.json", { cwd: folder }).flatMap((file) => {
    const scenario = file.replace(/^server-|-\d{4}-\d\d-\d\dT.*$/g, "");
    const results: readonly Result[] = JSON.parse(readFileSync(join(folder, file), "utf8"));
    return results.map(({ id, status, errorMessage = "" }) => ({
      id: `${scenario} ${id}`,
      status,
      errorMessage,
    }));
  });
}
