/**
 * Tests that the project's import and language rules are enforced. Small files with violations are
 * placed in a copy of the project's configuration, and the tools must reject each for the right
 * reason. Allowed files must pass. Each tool runs only once for all files.
 */
import { spawnSync } from "node:child_process";
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";

const root = resolve(import.meta.dirname, "..");

interface Case {
  readonly wall: string;
  /** The file's path, because the rules depend on folders. */
  readonly file: string;
  readonly source: string;
}

interface LintCase extends Case {
  /** The Biome category that must reject the file. */
  readonly refusedBy: string;
  /** Other, valid files that it needs. */
  readonly beside?: Readonly<Record<string, string>>;
}

const PURE = "packages/coordinator/src/rules";
const STEPS = "packages/agent-worker/src/steps";
const imports = "lint/style/noRestrictedImports";
const globals = "lint/style/noRestrictedGlobals";
const cycles = "lint/suspicious/noImportCycles";

const inPure = (wall: string, name: string, refusedBy: string, source: string): LintCase => ({
  wall,
  file: `${PURE}/${name}.ts`,
  source,
  refusedBy,
});

const lintCases: readonly LintCase[] = [
  ...Object.entries({
    "wall-clock": "export const now = Date.now;",
    "new-date": "export const now = new Date();",
    "monotonic-clock": "export const now = performance.now();",
    timer: "export const timer = setTimeout(() => 1, 5);",
    immediate: "export const next = new Promise(setImmediate);",
    "timer-module": 'export { scheduler } from "node:timers/promises";',
    "timeout-signal": "export const signal = AbortSignal.timeout(5);",
    "random-number": "export const jitter = Math.random();",
    uuid: "export const id = crypto.randomUUID();",
    "random-bytes":
      'import { hash, randomBytes } from "node:crypto";\n\nexport const id = hash("sha1", randomBytes(8));',
  }).map(([name, source]) => ({
    wall: `a worker uses only its clock and its source of ids: ${name}`,
    file: `${STEPS}/${name}.ts`,
    source,
    refusedBy: "plugin",
  })),
  inPure(
    "pure code uses no clock",
    "date-now",
    globals,
    "export const now = (): number => Date.now();",
  ),
  inPure(
    "pure code uses no clock, by new",
    "date-new",
    globals,
    "export const now = (): string => String(new Date());",
  ),
  inPure(
    "pure code uses no clock, by performance",
    "performance",
    globals,
    "export const now = (): number => performance.now();",
  ),
  inPure(
    "pure code uses no clock, by globalThis",
    "global-this",
    globals,
    "export const now = (): unknown => globalThis.Date;",
  ),
  inPure(
    "pure code uses no randomness",
    "random",
    "plugin",
    "export const pick = (): number => Math.random();",
  ),
  inPure(
    "pure code uses no randomness, by brackets",
    "random-brackets",
    "plugin",
    'export const pick = (): number => Math["random"]();',
  ),
  inPure(
    "pure code uses no randomness, taken apart",
    "random-apart",
    "plugin",
    "const { random } = Math;\nexport const pick = (): number => random();",
  ),
  inPure(
    "pure code uses no randomness, by crypto",
    "crypto",
    globals,
    "export const pick = (to: Uint8Array): unknown => crypto.getRandomValues(to);",
  ),
  inPure(
    "pure code uses no timers",
    "timeout",
    globals,
    "export const later = (run: () => void): unknown => setTimeout(run, 1);",
  ),
  inPure(
    "pure code uses no timers, repeated",
    "interval",
    globals,
    "export const often = (run: () => void): unknown => setInterval(run, 1);",
  ),
  inPure(
    "pure code uses no microtasks",
    "microtask",
    globals,
    "export const soon = (run: () => void): void => queueMicrotask(run);",
  ),
  inPure(
    "pure code uses no promises",
    "promise",
    globals,
    "export const later = (): unknown => Promise.resolve(1);",
  ),
  inPure(
    "pure code uses no promises, by async",
    "async-function",
    "plugin",
    "export async function later() {\n  return 1;\n}",
  ),
  inPure(
    "pure code uses no promises, by async arrow",
    "async-arrow",
    "plugin",
    "export const later = async () => 1;",
  ),
  inPure(
    "pure code uses no promises, by async method",
    "async-method",
    "plugin",
    "export class Later {\n  async run() {\n    return 1;\n  }\n}",
  ),
  inPure("pure code uses no promises, by await", "await", "plugin", "export const now = await 1;"),
  inPure(
    "pure code uses no promises, by dynamic import",
    "dynamic-import",
    "plugin",
    'export const fs = () => import("./raft/clean.ts");',
  ),
  inPure(
    "pure code uses no Node modules",
    "node-module",
    imports,
    'import { readFileSync } from "node:fs";\nexport const read = readFileSync;',
  ),
  inPure(
    "pure code uses no Node modules, old names",
    "node-module-old",
    imports,
    'import { join } from "path";\nexport const read = join;',
  ),
  inPure(
    "pure code uses no Node globals",
    "process",
    globals,
    "export const pid = (): unknown => process.pid;",
  ),
  inPure(
    "pure code uses no Node globals, Buffer",
    "buffer",
    globals,
    'export const bytes = (): Uint8Array => Buffer.from("x");',
  ),
  inPure(
    "pure code uses no packages",
    "package",
    imports,
    'import fastify from "fastify";\nexport const server = fastify;',
  ),
  inPure(
    "pure code uses no packages, not by type",
    "package-type",
    imports,
    'import type { FastifyInstance } from "fastify";\nexport type Server = FastifyInstance;',
  ),
  inPure(
    "pure code imports no room above it",
    "service",
    imports,
    'import { port } from "../leader/port.ts";\nexport const up = port;',
  ),
  inPure(
    "pure code imports no room above it, from within",
    "raft/service",
    imports,
    'import type { Port } from "../../leader/port.ts";\nexport type Up = Port;',
  ),
  inPure(
    "pure code imports no adapter",
    "adapter",
    imports,
    'import { disk } from "../adapters/disk.ts";\nexport const up = disk;',
  ),
  inPure(
    "pure code imports no composition root",
    "root",
    imports,
    'export { node } from "../node.ts";',
  ),
  inPure(
    "pure code imports no other package",
    "other-package",
    imports,
    'import { client } from "@triad/client";\nexport const other = client;',
  ),
  inPure(
    "apply uses no logarithm",
    "state/logarithm",
    "plugin",
    "export const weight = (share: number): number => Math.log(share);",
  ),
  {
    wall: "the negotiation uses no square root",
    file: "packages/protocol/src/negotiation/root.ts",
    source: "export const root = (of: number): number => Math.sqrt(of);",
    refusedBy: "plugin",
  },
  inPure(
    "apply uses no power",
    "transcript/power",
    "plugin",
    "export const square = (of: number): number => of ** 2;",
  ),
  ...["keys", "entries", "values"].map((list) =>
    inPure(
      `apply does not depend on the order of an object's ${list}`,
      `state/${list}`,
      "plugin",
      `export const first = (facts: object): unknown => Object.${list}(facts)[0];`,
    ),
  ),
  {
    wall: "a service imports no adapter",
    file: `${STEPS}/service-adapter.ts`,
    source: 'import { disk } from "../adapters/disk.ts";\nexport const wired = disk;',
    refusedBy: imports,
  },
  {
    wall: "a service imports no adapter, not by type",
    file: "packages/agent-worker/src/effects/match/service-adapter-type.ts",
    source: 'import type { Disk } from "../../adapters/disk.ts";\nexport type Wired = Disk;',
    refusedBy: imports,
  },
  {
    wall: "only composition roots import adapters",
    file: "packages/agent-worker/src/index.ts",
    source: 'export { disk } from "./adapters/disk.ts";',
    refusedBy: imports,
  },
  {
    wall: "the public exports contain no adapter",
    file: "packages/agent-worker/src/index.ts",
    source: 'export { disk } from "./adapters/disk.ts";',
    refusedBy: imports,
  },
  {
    wall: "no source imports the test kit",
    file: "packages/coordinator/src/leader/kit.ts",
    source: 'import { cluster } from "@triad/testkit";\nexport const kit = cluster;',
    refusedBy: imports,
  },
  {
    wall: "no composition root imports the test kit",
    file: "packages/cli/src/main.ts",
    source: 'import { cluster } from "@triad/testkit";\nexport const kit = cluster;',
    refusedBy: imports,
  },
  {
    wall: "no team imports the test kit",
    file: "research/example/team/team.ts",
    source: 'import { cluster } from "@triad/testkit";\nexport const kit = cluster;',
    refusedBy: imports,
  },
  {
    wall: "no team imports a measurement",
    file: "research/example/team/measured.ts",
    source:
      'import { mean } from "../../../bench/shared/statistics.ts";\nexport const middle = mean;',
    refusedBy: imports,
  },
  {
    wall: "no team imports what scores it",
    file: "research/example/team/scored.ts",
    source: 'import { scores } from "../score/routing.ts";\nexport const best = scores;',
    refusedBy: imports,
  },
  {
    wall: "no team imports a measurement through another file",
    file: "research/example/team/estimated.ts",
    source:
      'import { bootstrap } from "../../shared/estimates.ts";\nexport const estimated = bootstrap;',
    refusedBy: imports,
  },
  {
    wall: "no package imports research",
    file: "packages/client/src/studied.ts",
    source:
      'import { user } from "../../../research/concierge/simulator/user.ts";\nexport const studied = user;',
    refusedBy: imports,
  },
  {
    wall: "protocol imports no other package of the project",
    file: "packages/protocol/src/upward.ts",
    source: 'import { raft } from "@triad/coordinator";\nexport const up = raft;',
    refusedBy: imports,
  },
  {
    wall: "protocol imports no other package of the project, by path",
    file: "packages/protocol/src/sideways.ts",
    source: 'import { raft } from "../../coordinator/src/index.ts";\nexport const up = raft;',
    refusedBy: imports,
  },
  {
    wall: "protocol uses no Node modules",
    file: "packages/protocol/src/node-module.ts",
    source: 'import { createHash } from "node:crypto";\nexport const hash = createHash;',
    refusedBy: imports,
  },
  {
    wall: "no import cycles",
    file: "packages/client/src/cycle-a.ts",
    source: 'import { b } from "./cycle-b.ts";\nexport const a = (): unknown => b;',
    refusedBy: cycles,
    beside: {
      "packages/client/src/cycle-b.ts":
        'import { a } from "./cycle-a.ts";\nexport const b = (): unknown => a;',
    },
  },
  {
    wall: "no import cycles of types",
    file: "packages/client/src/circle-a.ts",
    source: 'import type { B } from "./circle-b.ts";\nexport interface A {\n  readonly b?: B;\n}',
    refusedBy: cycles,
    beside: {
      "packages/client/src/circle-b.ts":
        'import type { A } from "./circle-a.ts";\nexport interface B {\n  readonly a?: A;\n}',
    },
  },
];

/** Files that the rules allow. If they were rejected too, the cases above would prove nothing. */
const allowed: readonly Case[] = [
  {
    wall: "pure code uses itself, protocol and arithmetic",
    file: `${PURE}/raft/clean.ts`,
    source:
      'import type { TaskStatus } from "@triad/protocol";\nimport { half } from "../half.ts";\n\nexport const rounded = (of: number, _as: TaskStatus): number => Math.floor(half(of)) + Math.max(1, of);',
  },
  {
    wall: "apply uses exact arithmetic",
    file: `${PURE}/state/exact.ts`,
    source:
      "export const mean = (a: number, b: number): number => Math.floor((a + b) / 2) * Math.min(a, b);",
  },
  {
    wall: "the router uses logarithms",
    file: `${PURE}/routing/log.ts`,
    source: "export const utility = (of: number): number => Math.log(of);",
  },
  {
    wall: "pure code uses itself",
    file: `${PURE}/half.ts`,
    source: "export const half = (of: number): number => of / 2;",
  },
  {
    wall: "a worker's core uses itself",
    file: "packages/agent-worker/src/core/half.ts",
    source: "export const half = (of: number): number => of / 2;",
  },
  {
    wall: "the leader uses a clock",
    file: "packages/coordinator/src/leader/port.ts",
    source:
      "export interface Port {\n  now(): number;\n}\nexport const port: Port = { now: () => Date.now() };",
  },
  {
    wall: "a service uses core, clocks and promises",
    file: "packages/coordinator/src/ports.ts",
    source:
      'import { half } from "../core/half.ts";\n\nexport interface Port {\n  now(): number;\n}\nexport const port: Port = { now: () => half(Date.now()) };\nexport async function later(): Promise<number> {\n  return await Promise.resolve(port.now());\n}',
  },
  {
    wall: "an adapter uses Node, a port and an adapter",
    file: "packages/agent-worker/src/adapters/disk.ts",
    source:
      'import { readFileSync } from "node:fs";\nimport { port } from "../ports.ts";\nimport { sector } from "./store/sector.ts";\n\nexport const disk = (): unknown => [readFileSync, port, sector];',
  },
  {
    wall: "adapters may have subfolders",
    file: "packages/coordinator/src/log/disk/sector.ts",
    source: "export const sector = 512;",
  },
  {
    wall: "a composition root wires adapters",
    file: "packages/agent-worker/src/worker.ts",
    source:
      'import { disk } from "./adapters/disk.ts";\nimport { later } from "./ports.ts";\n\nexport const node = (): unknown => [disk, later];',
  },
  {
    wall: "a test imports the test kit",
    file: "packages/coordinator/test/kit.ts",
    source: 'import { cluster } from "@triad/testkit";\n\nexport const kit: unknown = cluster;',
  },
];

/** Cases for the type check, in which Node's globals must be missing. */
const typeCases: readonly (Case & { readonly error: RegExp })[] = [
  {
    wall: "process",
    file: `${PURE}/type-process.ts`,
    source: "export const pid: number = process.pid;",
    error: /TS2591|TS2580|TS2304/,
  },
  {
    wall: "setTimeout",
    file: `${PURE}/type-timer.ts`,
    source: "export const timer: unknown = setTimeout;",
    error: /TS2304|TS2552/,
  },
  {
    wall: "console",
    file: `${PURE}/type-console.ts`,
    source: 'console.log("x");\nexport {};',
    error: /TS2584|TS2304/,
  },
  {
    wall: "a file of a room above it",
    file: `${PURE}/type-upward.ts`,
    source: 'import type { Port } from "../leader/port.ts";\nexport type Up = Port;',
    error: /TS6059|TS6307/,
  },
];

/** What the type check of pure code needs: its own project and the one that it refers to. */
const projects: readonly string[] = [
  `${PURE}/tsconfig.json`,
  "packages/coordinator/package.json",
  "packages/protocol/package.json",
  "packages/protocol/tsconfig.json",
  "packages/protocol/src",
];

let house: string;

function lay(file: string, source: string): void {
  mkdirSync(dirname(join(house, file)), { recursive: true });
  writeFileSync(join(house, file), `${source}\n`);
}

beforeAll(() => {
  house = mkdtempSync(join(tmpdir(), "triad-walls-"));
  for (const part of [
    "biome.jsonc",
    ".gitignore",
    "scripts/lint",
    "tsconfig.base.json",
    ...projects,
  ]) {
    mkdirSync(dirname(join(house, part)), { recursive: true });
    cpSync(join(root, part), join(house, part), { recursive: true });
  }
  // Only pure code is checked here, so the protocol's types need no check of their own.
  const protocol = join(house, "packages/protocol/tsconfig.json");
  const { compilerOptions, ...rest } = JSON.parse(readFileSync(protocol, "utf8")) as {
    readonly compilerOptions: object;
  };
  writeFileSync(
    protocol,
    JSON.stringify({ ...rest, compilerOptions: { ...compilerOptions, noCheck: true } }),
  );
  symlinkSync(join(root, "node_modules"), join(house, "node_modules"));
  symlinkSync(
    join(root, "packages/protocol/node_modules"),
    join(house, "packages/protocol/node_modules"),
  );
  for (const { file, source } of allowed) lay(file, source);
});

afterAll(() => rmSync(house, { recursive: true, force: true }));

describe("Biome", () => {
  /** For each file, the categories that rejected it. */
  const refused = new Map<string, Set<string>>();

  beforeAll(() => {
    for (const { file, source, beside = {} } of lintCases) {
      lay(file, source);
      for (const [neighbour, text] of Object.entries(beside)) lay(neighbour, text);
    }
    const run = spawnSync(
      join(root, "node_modules/.bin/biome"),
      ["lint", "--reporter=json", "--max-diagnostics=none"],
      {
        cwd: house,
        encoding: "utf8",
      },
    );
    const report = JSON.parse(run.stdout) as {
      readonly diagnostics: readonly {
        readonly category: string;
        readonly severity: string;
        readonly location: { readonly path: string };
      }[];
    };
    for (const { category, location } of report.diagnostics) {
      refused.set(location.path, (refused.get(location.path) ?? new Set()).add(category));
    }
  });

  it.each(lintCases)("enforces the rule: $wall ($file)", ({ file, refusedBy }) => {
    expect([...(refused.get(file) ?? [])]).toContain(refusedBy);
  });

  it.each(allowed)("allows a valid file: $wall ($file)", ({ file }) => {
    expect([...(refused.get(file) ?? [])]).toEqual([]);
  });
});

describe("TypeScript", () => {
  let output: string;

  beforeAll(() => {
    for (const { file } of lintCases) rmSync(join(house, file), { force: true });
    for (const { file, source } of typeCases) lay(file, source);
    const run = spawnSync(
      join(root, "node_modules/.bin/tsc"),
      ["-b", PURE, "--checkers", "1", "--pretty", "false"],
      {
        cwd: house,
        encoding: "utf8",
      },
    );
    output = run.stdout;
  });

  it.each(typeCases)("reports an error if pure code uses $wall", ({ file, error }) => {
    const lines = output.split("\n").filter((text) => text.startsWith(file));
    expect(lines.join("\n"), output).toMatch(error);
  });

  it("reports no error for valid files of pure code", () => {
    expect(output).not.toContain("clean.ts");
    expect(output).not.toContain("half.ts");
  });
});
