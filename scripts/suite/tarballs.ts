/**
 * Tests the published package as a new user would use it. It packs it with pnpm, creates a
 * project with `triad init`, installs it with npm on the machine's own Node, and runs its team in
 * one process and on a cluster. This finds errors that a checkout hides: undeclared dependencies,
 * files missing from a package, broken exports, and a Node that only the checkout has.
 */

import { cpSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { FEATURE_LEVEL } from "@triad/protocol";
import { checkBundles } from "./bundle-checks.ts";
import { assert, Checks } from "./checks.ts";
import { LookoutRegistry } from "./lookout-registry.ts";
import { checkManualSamples } from "./manual-samples.ts";
import { checkLocalModel, checkModel, localModel } from "./model-checks.ts";
import { checkOptionalPackages } from "./optional-checks.ts";
import { checkCluster, type Up } from "./outside-cluster.ts";
import { OutsideProject, type Ran } from "./outside-project.ts";
import { findDeadLinks } from "./page-links.ts";
import { type Counts, type Part, runCommand } from "./part.ts";

/** It needs a package that users install themselves. */
const NEEDS_PEER = "triad/langgraph";

/** Every entry point of the package: `triad`, `triad/client`, … */
function specifiers(root: string): string[] {
  const { exports } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  return Object.keys(exports)
    .map((path) => `triad${path.slice(1)}`)
    .filter((specifier) => specifier !== NEEDS_PEER);
}

/** Packs the package into `into` with its own build script. Returns false if that fails. */
async function pack(root: string, into: string): Promise<boolean> {
  mkdirSync(into);
  const args = ["--silent", "--filter", "triad", "pack", "--pack-destination", into];
  return (await runCommand(join(root, "scripts", "pnpm"), args, root)) === 0;
}

/**
 * Generates a module that uses the types of every entry point, for a check with the strictest settings.
 */
function typesOf(names: readonly string[]): string {
  return names
    .map(
      (name, i) =>
        `import * as part${i} from ${JSON.stringify(name)};\nexport const kept${i}: object = part${i};\n`,
    )
    .join("");
}

/** A program that uses the client, with the connection options as its argument. */
const CLIENT = `
import { TaskFailedError, TriadClient, TriadError } from "triad";
const client = await TriadClient.connect(JSON.parse(process.argv[2] ?? ""));
const task = await client.submit({ input: "a book about wasps", requires: { find: 1 } });
const events: string[] = [];
for await (const { event } of task.events()) events.push(event);
const { output, steps } = await task.result({ signal: AbortSignal.timeout(60_000) });
await client.feedback(task.id, { quality: 1 });
const { verified } = await client.conversation(task.conversation, { verify: true });
let code = "";
try {
  await client.task("t-nobody");
} catch (error) {
  if (error instanceof TriadError && !(error instanceof TaskFailedError) && !error.retryable) code = error.code;
}
await client.close();
console.log(JSON.stringify({ output, agents: steps?.map(({ agent }) => agent), last: events.at(-1), verified, code }));
`;

/** The default folder in which `triad` looks for a cluster. */
const KEPT = ".triad";

/** A refund with the team that `triad init` wrote, and its simulated model. */
const REFUND = `
import { startTriad } from "triad";
const triad = await startTriad({ team: "team.ts", folder: ".triad-shop" });
const task = await triad.submit({ input: "I want a refund for order 7." });
for await (const { event } of task.events()) if (event === "waiting") await triad.client.answer(task.id, "yes");
console.log((await task.result()).output);
await triad.close();
`;

/** A server that runs Triad inside it. */
const SERVER = `
import Fastify from "fastify";
import { startTriad } from "triad";
const triad = await startTriad({ team: "library.ts", folder: "${KEPT}" });
const server = Fastify();
server.addHook("onClose", () => triad.close());
server.get("/books/:about", async (request) => {
  const task = await triad.submit({ input: "a book about " + (request.params as { about: string }).about });
  return { id: task.id, output: (await task.result()).output };
});
console.log((await server.inject("/books/moths")).body);
await server.close();
`;

/** For new data, data of the previous level, and its upgrade: the level, and whether the migrations were loaded. */
const LEVELS = `
import { registerHooks } from "node:module";
let isLoaded = false;
registerHooks({ load(url, context, next) { isLoaded ||= url.includes("/lib/migrations/"); return next(url, context); } });
const { startTriad } = await import("triad");
for (const [folder, holdLevel] of [[".new", false], [".old", true], [".old", false]]) {
  const triad = await startTriad({ team: "library.ts", folder, holdLevel });
  await (await triad.submit({ input: "a book about flies" })).result();
  console.log((await triad.client.cluster()).level, isLoaded);
  await triad.close();
}
`;

/** Checks that need no cluster. */
async function checkProject(
  outside: OutsideProject,
  project: string,
  checks: Checks,
): Promise<void> {
  const run = (command: string, args: readonly string[]): Promise<Ran> =>
    outside.run(command, args, project);
  await checks.check("npm test: conversations with the team, without a cluster", async () => {
    const ran = await run("npm", ["test"]);
    assert(ran.code === 0 && /# pass 2|pass 2/.test(ran.out), "npm test", ran);
  });
  await checks.check("no link of the installed manual is dead", async () => {
    const folder = join(project, "node_modules", "triad");
    const pages = globSync(["**/*.md", "llms.txt"], { cwd: folder, exclude: ["**/node_modules"] });
    assert(pages.includes("docs/README.md"), "the package has no manual");
    const dead = pages.flatMap((page) =>
      findDeadLinks(join(folder, page)).map((target) => `${page}: ${target}`),
    );
    assert(dead.length === 0, dead.join("\n"));
  });
  await checks.check("npm run types", async () => {
    const ran = await run("npm", ["run", "types"]);
    assert(ran.code === 0, "npm run types", ran);
  });
  await checks.check("the project's team pays a refund after an approval", async () => {
    writeFileSync(join(project, "refund.ts"), REFUND);
    const ran = await run(process.execPath, ["refund.ts"]);
    assert(ran.code === 0 && ran.out.includes("We have paid back 40 euros"), "refund.ts", ran);
  });
  await checks.check("triad test fails if there is no test", async () => {
    mkdirSync(outside.path("untested"));
    const ran = await outside.run(
      join(project, "node_modules", ".bin", "triad"),
      ["test"],
      outside.path("untested"),
    );
    assert(ran.code === 2 && ran.err.includes("there is no test"), "triad test", ran);
  });
  await checks.check("triad init, from the installed package, refuses to overwrite", async () => {
    const ran = await run("npx", ["triad", "init"]);
    assert(ran.code === 2 && ran.err.includes("does not overwrite"), "triad init", ran);
  });
  await checks.check(
    "triad init, from the installed package, takes the tarball that it came in",
    async () => {
      const ran = await run("npx", ["triad", "init", outside.path("another")]);
      assert(ran.code === 0, "triad init", ran);
      const { dependencies } = JSON.parse(
        readFileSync(outside.path("another", "package.json"), "utf8"),
      ) as {
        dependencies: Record<string, string>;
      };
      assert(
        /^file:\.\.\/tarballs\/triad-[\d.]+\.tgz$/.test(dependencies["triad"] ?? ""),
        JSON.stringify(dependencies),
      );
    },
  );
  await checks.check("the command says which Node it needs if none can be installed", async () => {
    const [node = "", version = ""] = (
      await run("node", ["-p", "[process.execPath, process.versions.node].join('\\n')"])
    ).out.split("\n");
    const bin = join(project, "node_modules", "triad", "lib", "cli", "bin", "triad.js");
    // Without npm on its PATH and without a Node that an earlier run installed.
    const ran = await run("/usr/bin/env", [
      "PATH=/nowhere",
      `XDG_CACHE_HOME=${outside.path("cache")}`,
      node,
      bin,
      "--version",
    ]);
    const isOld = Number(version.split(".")[0]) < 22;
    assert(
      isOld
        ? ran.code === 1 && ran.err.includes(`Node ${version} is too old: install Node 22.18`)
        : ran.code === 0,
      version,
      ran,
    );
  });
}

/**
 * Checks a server in the project that runs the team. It runs on this process's Node, because Node
 * 20 can't run TypeScript. @returns the id of the task that it ran
 */
async function checkServer(
  outside: OutsideProject,
  project: string,
  checks: Checks,
): Promise<string> {
  let task = "";
  await checks.check("startTriad in a server with Fastify", async () => {
    writeFileSync(join(project, "server.ts"), SERVER);
    const ran = await outside.run(process.execPath, ["server.ts"], project);
    assert(ran.code === 0 && ran.err === "", "server.ts", ran);
    const { id, output } = JSON.parse(ran.out) as { readonly id: string; readonly output: string };
    assert(output.startsWith("Take a book about moths with you"), "server.ts", ran);
    task = id;
  });
  await checks.check("only old data loads the migrations, and is then upgraded", async () => {
    writeFileSync(join(project, "levels.mjs"), LEVELS);
    const ran = await outside.run(process.execPath, ["levels.mjs"], project);
    const expected = `${FEATURE_LEVEL} false\n${FEATURE_LEVEL - 1} true\n${FEATURE_LEVEL} true`;
    assert(ran.code === 0 && ran.out.trim() === expected, "levels.mjs", ran);
  });
  await checks.check(
    "startTriad says which Node it needs if the machine's own is too old",
    async () => {
      const script = `import("triad").then(({ startTriad }) => startTriad({ team: "team.ts" })).catch(({ message }) => console.log(message))`;
      const ran = await outside.run("node", ["--eval", script], project);
      const isOld =
        Number(
          (await outside.run("node", ["-p", "parseInt(process.versions.node)"], project)).out,
        ) < 22;
      assert(
        ran.out.startsWith(
          isOld ? "startTriad needs Node 22.18 or newer" : "startTriad: `folder` must be",
        ),
        "node --eval",
        ran,
      );
    },
  );
  return task;
}

/** Checks the entry points of the package, in the same project. */
async function checkEntryPoints(
  root: string,
  outside: OutsideProject,
  project: string,
  checks: Checks,
): Promise<void> {
  const run = (command: string, args: readonly string[]): Promise<Ran> =>
    outside.run(command, args, project);
  await checks.check("the project's scripts run on the machine's own Node", async () => {
    const own = await run("node", ["--version"]);
    await run("npm", ["pkg", "set", "scripts.node=node --version"]);
    const ran = await run("npm", ["run", "--silent", "node"]);
    assert(ran.code === 0 && ran.out === own.out, own.out, ran);
  });
  await checks.check("tsc over every entry point, libraries checked too", async () => {
    writeFileSync(join(project, "exports.ts"), typesOf(specifiers(root)));
    const ran = await run("npx", ["tsc", "--checkers", "1", "--skipLibCheck", "false"]);
    rmSync(join(project, "exports.ts"));
    assert(ran.code === 0, "tsc", ran);
  });
  await checks.check("every entry point can be imported", async () => {
    const all = `await Promise.all(${JSON.stringify(specifiers(root))}.map((name) => import(name)))`;
    const ran = await run(process.execPath, ["--input-type=module", "--eval", all]);
    assert(ran.code === 0, "import", ran);
  });
  await checks.check(`${NEEDS_PEER} names its optional dependency, and works with it`, async () => {
    const load = (): Promise<Ran> =>
      run(process.execPath, [
        "--input-type=module",
        "--eval",
        `import { TurnChatModel } from "${NEEDS_PEER}"`,
      ]);
    const without = await load();
    assert(without.code === 1 && without.err.includes("@langchain/core"), "import", without);
    await run("npm", ["pkg", "set", "dependencies.@langchain/core=1.5.1"]);
    await install(outside, project);
    const ran = await load();
    assert(ran.code === 0, "import", ran);
  });
}

/**
 * The project has no lockfile, so this date pins its indirect dependencies. Without it, the install
 * fails whenever a registry or a cache knows only a part of a new release, such as the AWS SDK's
 * daily one. Raise it when Triad needs a newer package, but keep it a few days in the past.
 */
const PUBLISHED_BEFORE = "2026-12-27";

/** Installs with the machine's own npm, which must not ask a registry for any of our names. */
async function install(outside: OutsideProject, project: string): Promise<void> {
  await using registry = await LookoutRegistry.open();
  const flags = [
    "--no-audit",
    "--no-fund",
    "--loglevel=error",
    `--before=${PUBLISHED_BEFORE}`,
    `--@triad:registry=${registry.url}`,
  ];
  const ran = await outside.run("npm", ["install", ...flags], project);
  assert(ran.code === 0, `npm install, with PUBLISHED_BEFORE = ${PUBLISHED_BEFORE}`, ran);
  assert(registry.asked.length === 0, `npm looked up ${registry.asked.join(", ")}`);
}

async function useCluster(
  outside: OutsideProject,
  project: string,
  { http, nats }: Up,
  checks: Checks,
): Promise<void> {
  const command = join(project, "node_modules", ".bin", "triad");
  const triad = (...args: readonly string[]): Promise<Ran> => outside.run(command, args, project);
  const answer = /^Take a book about \w+ with you; back by /;
  await checks.check("npx triad submit", async () => {
    const ran = await outside.run(
      "npx",
      ["triad", "submit", "a book about bees", "--require", "find=1"],
      project,
    );
    assert(ran.code === 0 && answer.test(ran.out), "triad submit", ran);
  });
  await checks.check("triad submit --nats, on the machine's own Node", async () => {
    const ran = await triad("submit", "a book about ants", "--nats", nats, "--json");
    assert(
      ran.code === 0 && answer.test((JSON.parse(ran.out) as { output: string }).output),
      "triad submit --nats",
      ran,
    );
  });
  writeFileSync(join(project, "client.ts"), CLIENT);
  for (const [way, options] of Object.entries({ HTTP: { urls: http }, NATS: { servers: nats } })) {
    await checks.check(`the client over ${way}`, async () => {
      const ran = await outside.run(
        process.execPath,
        ["client.ts", JSON.stringify(options)],
        project,
      );
      assert(ran.code === 0, "client.ts", ran);
      const { output, ...rest } = JSON.parse(ran.out) as { readonly output: string };
      const wanted = {
        agents: ["finder", "lender"],
        last: "completed",
        verified: true,
        code: "TRIAD_TASK_NOT_FOUND",
      };
      assert(
        answer.test(output) && JSON.stringify(rest) === JSON.stringify(wanted),
        "what it saw",
        ran,
      );
    });
  }
  await useCommands(project, triad, checks);
  await checks.check("a coordinator serves the page", async () => {
    const answer = await fetch(new URL("/", http[0]));
    assert(
      answer.ok && (await answer.text()).includes("<script"),
      `GET / answered ${answer.status}`,
    );
  });
  await checks.check(
    "a worker with a lone team file, far from any node_modules, joins",
    async () => {
      mkdirSync(outside.path("lone"));
      cpSync(join(project, "library.ts"), outside.path("lone", "team.ts"));
      const stop = outside.start(
        command,
        ["worker", "--id", "lone", "--nats", nats, "--team", outside.path("lone", "team.ts")],
        outside.path("lone"),
      );
      try {
        const endMs = performance.now() + 60_000;
        for (;;) {
          const ran = await triad("status", "--json");
          const workers = (
            JSON.parse(ran.out) as { workers: readonly { id: string; state: string }[] }
          ).workers;
          if (workers.some(({ id, state }) => id === "lone" && state === "up")) break;
          assert(performance.now() < endMs, "the worker did not join", ran);
          await new Promise((resolve) => setTimeout(resolve, 200));
        }
      } finally {
        // The stop sends SIGTERM, which the command forwards: the worker drains and exits with 0.
        const code = await stop();
        assert(code === 0, `the worker ended with ${code}`);
      }
    },
  );
}

/** Checks the commands that inspect a cluster, and `triad run`. */
async function useCommands(
  project: string,
  triad: (...args: readonly string[]) => Promise<Ran>,
  checks: Checks,
): Promise<void> {
  await checks.check(
    "triad run: one result per line, and no line twice when it is run again",
    async () => {
      const orders = ["bees", "ants", "moths"].map((what) =>
        JSON.stringify({ id: what, input: `a book about ${what}`, requires: { find: 1 } }),
      );
      writeFileSync(join(project, "orders.jsonl"), `${orders.join("\n")}\n`);
      for (const time of ["first", "second"]) {
        const ran = await triad(
          "run",
          "orders.jsonl",
          "--out",
          "results.jsonl",
          "--concurrency",
          "2",
        );
        assert(ran.code === 0, `triad run, the ${time} time`, ran);
      }
      const results = readFileSync(join(project, "results.jsonl"), "utf8").trimEnd().split("\n");
      const ids = results.map((line) => (JSON.parse(line) as { id: string }).id);
      assert(ids.toSorted().join() === "ants,bees,moths", ids.join());
    },
  );
  for (const [args, says] of [
    [["doctor"], /nats/i],
    [["top", "--once"], /finder/],
    [["completion", "bash"], /complete .*triad/],
  ] as const) {
    await checks.check(`triad ${args.join(" ")}`, async () => {
      const ran = await triad(...args);
      assert(ran.code === 0 && says.test(ran.out), args.join(" "), ran);
    });
  }
}

interface Installed {
  readonly root: string;
  readonly outside: OutsideProject;
  readonly project: string;
  readonly tarballs: string;
  readonly checks: Checks;
}

async function withProject(
  root: string,
  use: (installed: Installed) => Promise<void>,
): Promise<Counts> {
  using outside = new OutsideProject(root);
  const checks = new Checks();
  const tarballs = outside.path("tarballs");
  const project = outside.path("my library");
  const isThere =
    (await checks.check("the package packs", async () =>
      assert(await pack(root, tarballs), "pnpm pack"),
    )) &&
    (await checks.check("triad init DIR --from TARBALLS, on the machine's own Node", async () => {
      const bin = join(root, "packages", "cli", "bin", "triad.js");
      const ran = await outside.run(
        "node",
        [bin, "init", project, "--from", tarballs, "--json"],
        outside.scratch,
      );
      assert(
        ran.code === 0 &&
          (JSON.parse(ran.out) as { files: readonly string[] }).files.includes(".gitignore"),
        "triad init",
        ran,
      );
    })) &&
    (await checks.check("npm install, with the machine's own npm", () =>
      install(outside, project),
    ));
  if (isThere) await use({ root, outside, project, tarballs, checks });
  return checks;
}

async function useProject({ root, outside, project, checks }: Installed): Promise<void> {
  await checkProject(outside, project, checks);
  await checkOptionalPackages(root, outside, project, checks);
  await checkBundles(root, outside, project, checks);
  await checkManualSamples(root, outside, project, checks);
  cpSync(join(import.meta.dirname, "teams", "library.ts"), join(project, "library.ts"));
  const task = await checkServer(outside, project, checks);
  await checkCluster(
    outside,
    project,
    "./library.ts",
    checks,
    async (up) => {
      await checks.check("the cluster has the data that startTriad kept", async () => {
        const ran = await outside.run("npx", ["triad", "tasks", "show", task], project);
        assert(
          up.http.length === 3 && ran.code === 0 && ran.out.includes("a book about moths"),
          up.http.join(),
          ran,
        );
      });
      await useCluster(outside, project, up, checks);
    },
    ["--from", KEPT],
  );
  await checkModel(outside, project, checks);
  await checkEntryPoints(root, outside, project, checks);
}

export const tarballs: Part = {
  name: "tarballs",
  does: "packs the packages, makes and installs a project outside the checkout, and runs its team there",
  isSlow: true,
  inBackground: "always",
  run: (root) => withProject(root, useProject),
};

export const realModel: Part = {
  name: "local-model",
  does: "only if named: downloads a small real model, and runs it in an installed project",
  onRequest: true,
  run: (root) =>
    withProject(root, async ({ outside, project, checks }) =>
      checkLocalModel(outside, project, await localModel(outside, project), checks),
    ),
};
