/**
 * Tests every example in README.md, docs/ and the teams' pages. TypeScript is type-checked with a
 * user's settings, and run if it has a check. Shell commands run in order, page by page, in a new
 * folder with one cluster at a time. Commands that can't run here are listed with a reason. A
 * command that neither runs nor is listed fails the test.
 */
import { spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import {
  cpSync,
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join, resolve } from "node:path";
import { Script } from "node:vm";
import { commandOf, freePorts, killMarked, marked, markedEnvironment } from "@triad/testkit";
import { afterAll, beforeAll, describe, expect, it, onTestFailed, onTestFinished } from "vitest";
import { type Block, readBlocks } from "../../scripts/suite/page-samples.ts";

const root = resolve(import.meta.dirname, "../..");
const PAGES = [
  "README.md",
  ...globSync(["docs/**/*.md", "{research,examples}/*/README.md"], { cwd: root }).sort(),
];
/**
 * Has the team for pages without their own. It needs no model. The example of the client runs
 * against this page's cluster.
 */
const TEAM_PAGE = "docs/production/clusters.md";
const COMMAND_MS = 120_000;
/** The port in the examples. The test replaces it by a free one. */
const DOCUMENTED_PORT = "7070";

const blocks = PAGES.flatMap((page) => readBlocks(root, page));
/** These examples have their own tests, which run the team with a fake model. */
const isRunBeside = (page: string): boolean => page.startsWith("examples/");
const SHELL: ReadonlySet<string> = new Set(["sh", "bash"]);
const SOURCE: ReadonlySet<string> = new Set(["ts", "tsx"]);
/** Output, diagrams, data, web pages and Python, whose libraries are not installed here. */
const NO_EXAMPLE: ReadonlySet<string> = new Set([
  "jsx",
  "sql", // protocols/all-chats.ts runs the query.
  "typescript", // Files of an application: `scripts/test existing-app` builds and runs them.
  // The reference has that language too: comment-examples.test.ts compiles its examples.
  "python",
  "",
  "text",
  "json",
  "jsonl",
  "yaml",
  "mermaid",
  "nginx",
]);

/**
 * These pages start a cluster of their own. Their `npx triad` runs here as the checkout's command.
 */
const WITH_CLUSTER: ReadonlySet<string> = new Set(
  [
    "agents/schedules",
    "agents/subagents",
    "production/access",
    "production/clusters",
    "reference/http-api",
  ].map((name) => `docs/${name}.md`),
);

/**
 * These pages begin in the project of `triad init`, and must print this. Here, a cluster in the
 * background replaces their `triad dev`.
 */
const IN_SHOP: ReadonlyMap<string, RegExp> = new Map([
  [
    "docs/connect/a2a.md",
    /"name":"shop".*TASK_STATE_COMPLETED.*Order 8 is a lamp for 65 euros\. It is on its way\./s,
  ],
  ["docs/production/multi-tenancy.md", /Order 8 is a lamp.*^acme .*web@acme/ms],
  ["docs/production/dashboard.md", /Order 8 is a lamp/],
]);

/** The commands of a shell block, without comments and with continued lines joined. */
function commandsOf({ text, page }: Block): readonly string[] {
  const runsHere = (WITH_CLUSTER.has(page) || IN_SHOP.has(page)) && !/^export TRIAD_/m.test(text);
  // The guides call the project's command directly where it must get signals.
  const withNpx = text.replaceAll(/^node_modules\/\.bin\/triad /gm, "npx triad ");
  const lines = IN_SHOP.has(page)
    ? withNpx.replace("triad dev team.ts", "triad up --team team.ts --detach")
    : withNpx;
  return (runsHere ? lines.replaceAll(/^npx triad /gm, "scripts/triad ") : lines)
    .replaceAll("\\\n", " ")
    .replaceAll(/'\{[^']*'/g, (json) => json.replaceAll("\n", " "))
    .split("\n")
    .map((line) => line.replace(/(?:^|\s+)#\s.*$/, "").trim())
    .filter((line) => line !== "" && line !== "#");
}

/** Commands that don't run here, with the reason. */
const NOT_RUN: readonly (readonly [RegExp, string])[] = [
  [
    /^(?:[A-Z]+=\S+ )*scripts\/(?:demo|test)\b/,
    "the demo and the suite run for minutes; CI runs both by themselves",
  ],
  [
    /^scripts\/create-project\b/,
    "packs and installs for minutes; test/scripts.test.ts checks its steps",
  ],
  [/^\w+=(?:https|nats):\S+$/, "names another machine, for the commands that follow"],
  [/^cursor=\$\(sqlite3 /, "it needs a loaded export; protocols/all-chats.ts runs the loader"],
  [/^git clone\b|^cd\b/, "a clone needs a server; every CI run begins with one"],
  [
    /^(?:npm|npx|pnpm|scripts\/pnpm)\b|^scripts\/bootstrap && scripts\/pnpm\b|^(?:scripts\/)?triad init\b/,
    "an own project outside the checkout: scripts/test tarballs goes all of this way",
  ],
  [
    /^docker\b|^TRIAD_BOOTSTRAP=1 docker\b|^kubectl\b/,
    "needs a daemon or a cluster of machines: test/deploy.test.ts judges the files",
  ],
  [/^(?:scripts\/bootstrap && )?\S*node deploy\/prepare\.ts\b/, "test/deploy.test.ts runs it"],
  [/^prometheus\b|^promtool\b/, "test/integration/prometheus.test.ts runs it"],
  [/^scripts\/bootstrap$/, "sets up a checkout, as whoever runs this has done"],
  [/\bnode bench\//, "a bench runs for minutes, alone on its machine"],
  [
    /--strategy ensemble\b/,
    "needs as many agents as it asks for; test/integration/ensemble.test.ts",
  ],
  [/^curl\b.*\bMiniLM\b/, "a download; `triad experiment routing --embedding` runs the model"],
  [/^curl\b.*\bSmolLM2\b/, "scripts/test tarballs gets the model, and asks it"],
  [/--model\b|_API_KEY=|\.gguf\b/, "needs a model's key or file"],
  [/\btriad dev\b/, "runs until it is told to end; packages/cli/test/dev.test.ts"],
  [/^(?:scripts\/)?triad run\b/, "test/integration/orders/run-batch.ts"],
  [
    /^(?:scripts\/)?triad (?:backup|restore)\b/,
    "names folders of an operator's machines; test/integration/large/backup.ts",
  ],
  [
    /^(?:scripts\/)?triad deploy\b/,
    "needs a cluster and another version of its team; test/cluster/deploy.ts",
  ],
  [
    /^(?:scripts\/)?triad worker\b|\b10\.0\.0\.\d\b|^export TRIAD_API_TOKEN_FILE=/,
    "names another machine; test/integration/versions.test.ts, members.test.ts",
  ],
  [
    /^export TRIAD_|^triad up\b/,
    "starts a cluster that needs other servers; test/integration/webhooks.test.ts, access.test.ts",
  ],
  [/ --pools? gpu\b/, "needs a team with pools; test/integration/pools.test.ts"],
  [/^export AWS_/, "needs a bucket; scripts/test bucket"],
  [
    /^OPENAI_API_(?:BASE_URL|CONFIGS)=|^RAG_SYSTEM_CONTEXT=/,
    "settings of Open WebUI; scripts/test open-webui reads them",
  ],
  [/^(?:scripts\/)?triad restart\b/, "takes a while; test/integration/upgrade.test.ts"],
  [
    /^(?:scripts\/)?triad coordinators?\b/,
    "changes the cluster's members; test/integration/members.test.ts",
  ],
  [/^(?:scripts\/)?triad experiment\b/, "runs for minutes; research/experiments/test"],
  [/^(?:scripts\/)?triad top\b/, "stays on the screen until it is told to end; packages/cli/test"],
  [/^(?:scripts\/)?triad doctor\b/, "its exit code is the machine's state; packages/cli/test"],
  [
    /^TRIAD_RECORD=1 npx\b/,
    "needs a model; packages/cli/test/replay.test.ts runs it with a simulated one",
  ],
  [/\btriad completion\b/, "changes the shell that reads it; packages/cli/test"],
];
const reasonOf = (command: string): string | undefined =>
  NOT_RUN.find(([pattern]) => pattern.test(command))?.[1];
/** Only calls of the command line or of curl are run. */
const isRunnable = (command: string): boolean =>
  /^(?:TRIAD_\w+=\S+ )*(?:scripts\/triad|curl) /.test(command);

/** A sample with its hidden check, which can use `assert` and `check` without importing them. */
function addCheck({ text, check }: Block): string {
  if (check === undefined) return text;
  const helpers = /\bcheck\./.test(check) ? 'import * as check from "./check.ts";' : "";
  return [text, 'import assert from "node:assert/strict";', helpers, check].join("\n");
}

const mark = randomUUID();
let folder: string;
let port: number;

beforeAll(async () => {
  // Inside the checkout, where `@triad/*` can be resolved, as in a user's clone. `scripts` links to
  // the checkout's folder.
  folder = mkdtempSync(join(root, ".examples-"));
  symlinkSync(join(root, "scripts"), join(folder, "scripts"));
  symlinkSync(join(root, "packages"), join(folder, "packages"));
  port = await freePorts(3);
  for (const block of blocks.filter(({ language }) => SOURCE.has(language))) {
    const file = join(folder, folderOf(block), fileOf(block));
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, addCheck(block));
    cpSync(join(import.meta.dirname, "support/sample-checks.ts"), join(dirname(file), "check.ts"));
  }
  // The README's files lie in the project of `triad init`.
  cpSync(
    join(root, "packages/cli/template/simulated-model.ts"),
    join(folder, "types/README-md/simulated-model.ts"),
  );
});

afterAll(async () => {
  // Stops a cluster that an example or a failure left running.
  if (existsSync(join(folder, ".triad"))) run("scripts/triad down");
  const strays = marked(mark).map((pid) => `${pid} ${commandOf(pid)}`);
  await killMarked(mark);
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  expect(strays).toEqual([]);
});

/**
 * These pages change the number of processes. The others need only one coordinator and one worker.
 */
const WHOLE_CLUSTERS: ReadonlySet<string> = new Set(["README.md", "docs/production/clusters.md"]);

function run(
  command: string,
  variables: Readonly<Record<string, string>> = {},
): { readonly status: number | null; readonly output: string } {
  const env = markedEnvironment(mark, { TRIAD_HTTP: String(port), ...variables });
  const { status, stdout, stderr } = spawnSync("bash", ["-c", command], {
    cwd: folder,
    env,
    encoding: "utf8",
    timeout: COMMAND_MS,
  });
  return { status, output: stdout + stderr };
}

/** The file that a TypeScript block names in its first line, else a name from its position. */
const fileOf = ({ text, page, line, language }: Block): string =>
  /^\/\/ ([\w./-]+\.(?:tsx?|mjs))\b/.exec(text)?.[1] ??
  `${page.replaceAll(/\W/g, "-")}-${line}.${language}`;

/** What a block declares for a whole program must not reach the others. */
const declares = ({ text }: Block): boolean => /^declare module /m.test(text);

/** A folder per page, because several pages have a team.ts. */
const folderOf = (block: Block): string =>
  join(declares(block) ? "declaring" : "types", block.page.replaceAll(/\W/g, "-"));

/** The task that was submitted last. */
async function lastTask(): Promise<{ readonly task: string; readonly conversation: string }> {
  const answer = await fetch(`http://127.0.0.1:${port}/v1/tasks?limit=1`, {
    signal: AbortSignal.timeout(10_000),
  });
  const { tasks } = (await answer.json()) as { tasks: { task: string; conversation: string }[] };
  if (tasks[0] === undefined)
    throw new Error("an example names an ID, and no task was submitted before it");
  return tasks[0];
}

/**
 * Completes a command as a user would: `ID` becomes the id of the last conversation or task, and
 * the port becomes this cluster's.
 */
async function completed(command: string): Promise<string> {
  const here = command.replaceAll(`:${DOCUMENTED_PORT}`, `:${port}`);
  if (!/\bID\b/.test(here)) return here;
  const { task, conversation } = await lastTask();
  return here.replace(/\bID\b/, here.includes("conversations") ? conversation : task);
}

function succeed(command: string, variables?: Readonly<Record<string, string>>): string {
  const { status, output } = run(command, variables);
  expect([command, status, status === 0 ? "" : output]).toEqual([command, 0, ""]);
  return output;
}

/** Runs a page's programs before its cluster is stopped. */
function runClients(page: string): string {
  const pages = page === TEAM_PAGE ? [page, "docs/connect/in-your-program.md"] : [page];
  const programs = blocks.filter(
    (one) =>
      pages.includes(one.page) &&
      (SOURCE.has(one.language) || fileOf(one) === "client.mjs") &&
      one.text.includes("TriadClient.connect("),
  );
  return programs
    .map((block) => {
      writeFileSync(
        join(folder, fileOf(block)),
        block.text.replaceAll(`:${DOCUMENTED_PORT}`, `:${port}`),
      );
      return succeed(`"${process.execPath}" ${fileOf(block)}`);
    })
    .join("");
}

describe("the examples in the documentation", () => {
  it("all have a known language, and every command runs or is listed with a reason", () => {
    // A block in JavaScript is a few lines of a step or of a module, so only its syntax is checked.
    for (const { page, line, text } of blocks.filter(({ language }) => language === "js")) {
      const body = text.replaceAll(/^import .*;.*$|^export (?:default )?/gm, "");
      expect(() => new Script(`async () => {${body}\n}`), `${page}:${line}`).not.toThrow();
    }
    expect(blocks.filter(({ language, check }) => check && !SOURCE.has(language))).toEqual([]);
    const strange = blocks.filter(
      ({ language }) => ![...SHELL, ...SOURCE, ...NO_EXAMPLE, "js"].includes(language),
    );
    expect(strange.map(({ page, line, language }) => `${page}:${line} ${language}`)).toEqual([]);
    expect(blocks.filter(({ language }) => SOURCE.has(language)).length).toBeGreaterThan(0);
    const unseen = blocks
      .filter(({ language, page }) => SHELL.has(language) && !isRunBeside(page))
      .flatMap((block) =>
        commandsOf(block).map((command) => ({ at: `${block.page}:${block.line}`, command })),
      )
      .filter(({ command }) => !isRunnable(command) && reasonOf(command) === undefined);
    expect(unseen).toEqual([]);
  });

  it("in TypeScript pass the type check with a user's settings", () => {
    const compilerOptions = {
      noEmit: true,
      composite: false,
      declaration: false,
      isolatedDeclarations: false,
      rewriteRelativeImportExtensions: false,
      allowImportingTsExtensions: true,
      types: ["node"],
    };
    // With references, the packages' own files are not checked again.
    const { references } = JSON.parse(readFileSync(join(root, "tsconfig.tests.json"), "utf8")) as {
      references: { path: string }[];
    };
    const packages = references.map(({ path }) => ({ path: join(root, path) }));
    for (const part of ["types", "declaring"]) {
      const config = {
        extends: join(root, "tsconfig.base.json"),
        compilerOptions,
        references: packages,
      };
      writeFileSync(join(folder, part, "tsconfig.json"), JSON.stringify(config));
    }
    // One deliberate error must be found. Otherwise the check would not find any.
    writeFileSync(join(folder, "types", "wrong.ts"), "export const wrong: number = 'no number';\n");
    const { stdout } = spawnSync(
      "tsc",
      ["-b", "types", "declaring", "--checkers", "1", "--pretty", "false"],
      {
        cwd: folder,
        encoding: "utf8",
      },
    );
    expect(stdout).toMatch(/^types\/wrong\.ts\(1,14\): error [^\n]*\n$/);
  });

  it("pass their checks", () => {
    const tests = blocks.filter(
      (block) => SOURCE.has(block.language) && addCheck(block).includes('"node:assert/strict"'),
    );
    expect(tests.length).toBeGreaterThan(0);
    // A failed assertion names its file.
    const imports = tests
      .map((block) => `--import ./${join(folderOf(block), fileOf(block))}`)
      .join(" ");
    succeed(`"${process.execPath}" ${imports} -e ""`);
  });

  it("of the README's project run as they stand, without a key", () => {
    const team = blocks.find((block) => block.page === "README.md" && fileOf(block) === "desk.ts");
    writeFileSync(join(folder, "desk.ts"), team?.text ?? "");
    cpSync(
      join(root, "packages/cli/template/simulated-model.ts"),
      join(folder, "simulated-model.ts"),
    );
    onTestFinished(() => void succeed("scripts/triad down"));
    succeed("scripts/triad up --team desk.ts --detach", {
      TRIAD_COORDINATORS: "1",
      TRIAD_WORKERS: "1",
    });
    expect(runClients("README.md")).toBe("Order 7 is paid back (simulated).\n");
    // Its model suggests only what this team can do.
    expect(succeed('scripts/triad submit "Where is order 8?"')).toContain('Write "I want a refund');
  });

  // Other pages use a running cluster; these pages cover the same commands.
  const startsCluster = (command: string): boolean =>
    reasonOf(command) === undefined && /\btriad up\b/.test(command);
  const pages = PAGES.filter(
    (page) =>
      !isRunBeside(page) &&
      blocks.some(
        (block) =>
          block.page === page && SHELL.has(block.language) && commandsOf(block).some(startsCluster),
      ),
  );
  const team = blocks.find((block) => block.page === TEAM_PAGE && fileOf(block) === "team.ts");

  it.each(pages)("of %s run in order", async (page) => {
    // A cluster that a failure leaves running would fail the next pages too.
    onTestFailed(() => void run("scripts/triad down"));
    let seen = "";
    const size = WHOLE_CLUSTERS.has(page) ? {} : { TRIAD_COORDINATORS: "1", TRIAD_WORKERS: "1" };
    // The common team, unless the page has its own, and a new cluster.
    writeFileSync(join(folder, "team.ts"), team?.text ?? "");
    const printed = IN_SHOP.get(page);
    if (printed !== undefined)
      for (const file of ["team.ts", "simulated-model.ts"])
        cpSync(join(root, "packages/cli/template", file), join(folder, file));
    rmSync(join(folder, ".triad"), { recursive: true, force: true });
    for (const block of blocks.filter((one) => one.page === page)) {
      if (SOURCE.has(block.language)) writeFileSync(join(folder, fileOf(block)), block.text);
      if (!SHELL.has(block.language)) continue;
      for (const command of commandsOf(block).filter((one) => reasonOf(one) === undefined)) {
        if (/\btriad down\b/.test(command)) seen += runClients(page);
        seen += succeed(await completed(command), size);
      }
    }
    if (printed !== undefined) {
      succeed("scripts/triad down");
      expect(seen).toMatch(printed);
    }
    if (page === "README.md")
      expect(seen).toMatch(/Order 8 is a lamp.*^triad_tasks_total\{status="completed"\} 1$/ms);
    if (page !== TEAM_PAGE) return;
    expect(seen).toContain("Take a book about bees with you; back in three weeks.");
    expect(seen).toMatch(/verified/);
    expect(seen).toMatch(/\S\n\[completed\]$/m);
    expect(seen).toMatch(/^completed$/m);
  });
});
