/**
 * The parts of scripts/test. Lint and unused code come before the tests, which write files into the
 * checkout.
 */

import { existsSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { bundleForTests, bundlesOption } from "../../test/bundles.ts";
import { adk } from "./adk.ts";
import { adoption } from "./adoption.ts";
import { chatExample } from "./chat-example.ts";
import { BROWSER, debianPackage, installMissing } from "./debian-package.ts";
import { existingApp } from "./existing-app/part.ts";
import { frameworks } from "./frameworks.ts";
import { image } from "./image/part.ts";
import { judges, providers } from "./judges.ts";
import { kubernetes } from "./kubernetes/part.ts";
import { mcpConformance } from "./mcp-conformance.ts";
import { openWebUi } from "./open-webui.ts";
import {
  type Counts,
  type Part,
  passOrFail,
  reconcile,
  runCommand,
  runCountingScript,
  withScratch,
} from "./part.ts";
import { withBucket } from "./seaweedfs.ts";
import { slackExample } from "./slack-example.ts";
import { realModel, tarballs } from "./tarballs.ts";

const lint: Part = {
  name: "lint",
  does: "biome check: format, rules, and which folder may import which",
  run: (root) => passOrFail("biome", ["check", "--error-on-warnings"], root),
};

const types: Part = {
  name: "types",
  does: "tsc -b: every package, the tests and the teams",
  inBackground: "always",
  // Each further checker repeats much of the work. With one, and fewer garbage collections, it
  // takes as long on two cores, but leaves one of them free.
  run: (root) => passOrFail("tsc", ["-b", "--checkers", "1"], root, { GOGC: "400" }),
};

const unused: Part = {
  name: "unused",
  does: "knip: unused files, exports and dependencies",
  isSlow: true,
  run: (root) => passOrFail("knip", ["--no-progress"], root),
};

function readJson(file: string): unknown {
  if (!existsSync(file)) return undefined;
  return JSON.parse(readFileSync(file, "utf8"));
}

const PAGE_TESTS = [
  "dashboard",
  "dashboard-states",
  "dashboard-outcomes",
  "dashboard-questions",
  "dashboard-rounds",
  "dashboard-team",
  "dashboard-tree",
  "failed-calls",
  "files",
  "signals",
]
  .map((name) => `test/integration/${name}.test.ts`)
  .concat("bench/shared/test/integration/benchmarks.test.ts");

/**
 * Tests that need a program which neither npm nor the set-up installs. Without `files`, only some
 * tests of a file need it, and they skip themselves.
 */
const NEEDING = [
  { files: PAGE_TESTS, what: "the page's tests", binary: BROWSER, package: BROWSER },
  {
    files: ["test/integration/prometheus.test.ts", "test/integration/scraped-up.test.ts"],
    what: "Prometheus on a running cluster",
    binary: "prometheus",
    package: "prometheus",
  },
  {
    files: ["test/integration/nginx.test.ts", "test/integration/cells.test.ts"],
    what: "the manual's block for nginx",
    binary: "nginx",
    package: "nginx",
  },
  {
    files: ["test/integration/recipes.test.ts"],
    what: "the recipes",
    binary: "python3",
    package: "python3",
  },
  { files: [], what: "completion in zsh", binary: "zsh", package: "zsh" },
  { files: [], what: "completion in fish", binary: "fish", package: "fish" },
];

/**
 * Excludes the tests whose program is missing and can't be installed, and prints a message for
 * each.
 */
async function leftOutTests(): Promise<readonly string[]> {
  const excluded: string[] = [];
  for (const { files, what, ...program } of NEEDING) {
    const usedBy = [what, ...files].join(", ");
    if ((await debianPackage({ ...program, usedBy })) === undefined)
      excluded.push(...files.flatMap((file) => ["--exclude", file]));
  }
  return excluded;
}

/** Runs the tests of the given projects of vitest.config.ts. */
function vitest(
  root: string,
  projects: readonly string[],
  more: readonly string[] = [],
  env: NodeJS.ProcessEnv = {},
): Promise<Counts> {
  return withScratch(async (folder) => {
    const report = join(folder, "vitest.json");
    const reporters = ["--reporter=default", "--reporter=json", `--outputFile.json=${report}`];
    const exitCode = await runCommand(
      "vitest",
      ["run", ...projects.flatMap((name) => ["--project", name]), ...reporters, ...more],
      root,
      env,
    );
    const { numPassedTests = 0, numFailedTests = 0 } = (readJson(report) ?? {}) as {
      numPassedTests?: number;
      numFailedTests?: number;
    };
    return reconcile({ passed: numPassedTests, failed: numFailedTests }, exitCode);
  });
}

const tests: Part = {
  name: "tests",
  does: "vitest run: the tests without processes, and one real cluster from end to end",
  run: (root) => vitest(root, ["cores", "virtual-time", "fake-timers", "end-to-end"]),
};

const processes: Part = {
  name: "processes",
  does: "vitest run: all other tests, which start commands, clusters and a browser, or run long",
  isSlow: true,
  prepare: async (root) =>
    void (await Promise.all([
      installMissing(NEEDING),
      bundleForTests(join(root, "packages"), process.env),
    ])),
  run: async (root) =>
    vitest(root, ["commands", "long-runs", "processes"], await leftOutTests(), {
      TESTS_BUNDLES_OPTION: bundlesOption(join(root, "packages")),
    }),
};

const stories: Part = {
  name: "stories",
  does: "only if named: plays COUNT random stories against real servers, and shrinks a failure; see docs/internals/stories.md",
  onRequest: true,
  async run(root) {
    const packages = join(root, "packages");
    await bundleForTests(packages, process.env);
    const NODE_OPTIONS = `${process.env["NODE_OPTIONS"] ?? ""} ${bundlesOption(packages)}`;
    return passOrFail(process.execPath, ["test/stories/main.ts"], root, { NODE_OPTIONS });
  },
};

const simulate = (root: string, env: NodeJS.ProcessEnv = {}): Promise<Counts> =>
  runCountingScript([join(root, "test/simulation/main.ts")], (text) => process.stdout.write(text), {
    env: { ...process.env, ...env },
  });

const seeds: Part = {
  name: "seeds",
  does: "plays the stories of the seeds 1 to 2,000 in the simulation, for at most 44 minutes",
  isSlow: true,
  inBackground: "whenIdle",
  // On a slow machine, all of them would take CI beyond its hour.
  run: (root) => simulate(root, { SEED: "1", COUNT: "2000", SHRINK: "0", MINUTES: "44" }),
};

const simulation: Part = {
  name: "simulation",
  does: "only if named: plays COUNT random stories in virtual time, where a seed replays exactly; see docs/internals/stories.md",
  onRequest: true,
  run: (root) => simulate(root),
};

const mutants: Part = {
  name: "mutants",
  does: "only if named: checks that the tests detect wrong changes of the code; takes some minutes",
  onRequest: true,
  run: (root) => vitest(root, ["mutants"]),
};

const experiments: Part = {
  name: "experiments",
  does: "only if named: tests of the experiments, and short runs of them on their own clusters; takes some minutes",
  onRequest: true,
  run: (root) => vitest(root, ["experiments"]),
};

/** The black-box suite, which may lie beside the checkout. */
const acceptanceSuite = (root: string): string =>
  resolve(root, "..", "shared", "acceptance", "run.mjs");

const acceptance: Part = {
  name: "acceptance",
  does: "only if named: the black-box checks of ../shared/acceptance that are marked `path`",
  onRequest: true,
  leftOut: (root) =>
    existsSync(acceptanceSuite(root)) ? undefined : "no ../shared/acceptance beside this checkout",
  run: (root) =>
    withScratch(async (folder) => {
      const report = join(folder, "acceptance.json");
      const exitCode = await runCommand(
        process.execPath,
        [acceptanceSuite(root), "--tag", "path", "--json", report],
        root,
      );
      const { results = [] } = (readJson(report) ?? {}) as {
        results?: readonly { readonly ok: boolean }[];
      };
      const passed = results.filter((result) => result.ok).length;
      return reconcile({ passed, failed: results.length - passed }, exitCode);
    }),
};

const released: Part = {
  name: "released",
  does: "only if named: opens all stored data of earlier releases, also that in ../shared/release; takes up to an hour",
  onRequest: true,
  run: (root) =>
    vitest(root, ["processes"], ["test/integration/stored-data.test.ts"], {
      TRIAD_TEST_RELEASED: "all",
    }),
};

const workflows: Part = {
  name: "workflows",
  does: "only if named: runs the jobs of docs/agents/workflows.md at their full size, across a kill; takes ten minutes",
  onRequest: true,
  run: (root) =>
    vitest(root, ["processes"], ["test/integration/workflows.test.ts"], {
      TRIAD_TEST_WORKFLOWS: "full",
    }),
};

const benchmarks: Part = {
  name: "benchmarks",
  does: "only if named: runs each benchmark briefly, so that none breaks unnoticed; takes five minutes",
  onRequest: true,
  run: (root) =>
    vitest(root, ["processes"], ["bench/shared/test/integration/benchmarks.test.ts"], {
      TRIAD_TEST_BENCHMARKS: "all",
    }),
};

const bucket: Part = {
  name: "bucket",
  does: "only if named: runs the tests of files against SeaweedFS; needs its program `weed` on the PATH",
  onRequest: true,
  run: (root) =>
    withBucket((address) =>
      vitest(root, ["processes"], ["test/integration/files.test.ts"], { TESTS_BUCKET: address }),
    ),
};

export const PARTS: readonly Part[] = [
  types,
  lint,
  unused,
  tests,
  processes,
  tarballs,
  seeds,
  adoption,
  existingApp,
  image,
  realModel,
  stories,
  simulation,
  mutants,
  experiments,
  released,
  workflows,
  benchmarks,
  bucket,
  judges,
  providers,
  frameworks,
  chatExample,
  slackExample,
  kubernetes,
  openWebUi,
  adk,
  mcpConformance,
  acceptance,
];
