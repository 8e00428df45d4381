/**
 * Compiles the source of a coordinator, a worker or a step thread into a function. Each call of it
 * runs all modules anew, so a simulated process has its own module state, as a real one does. The
 * caller says which modules it replaces. Libraries and the protocol are loaded once, and shared.
 */

import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { basename, join } from "node:path";
import { pathToFileURL } from "node:url";
import { compileFunction } from "node:vm";
import { type Mutant, mutate, REPOSITORY_ROOT } from "@triad/testkit";
import { build, type Plugin } from "esbuild";
import { MUTANT_VARIABLE } from "../../../packages/testkit/src/mutants/register-mutant.ts";
import { getProcess } from "../runtime/simulated-process.ts";

export type Modules = Readonly<Record<string, unknown>>;

export interface ProgramSource {
  /** Relative to the repository. Imports and `import.meta` are relative to this file. */
  readonly location: string;
  readonly code: string;
  /** The packages or file names of the modules that will be replaced. */
  readonly replaced: readonly string[];
}

/** Runs the modules of a program, and returns its exports. */
export type Program<Exports> = (modules: Modules, env?: NodeJS.ProcessEnv) => Exports;

const require = createRequire(import.meta.url);
const libraries = new Map<string, unknown>();

/** The team and the thread that runs it must share the authoring API. */
const OWN_PACKAGES = /^(?:triad|@triad\/agent-worker)$/;

/** The protocol is shared, but each thread has its own caches to sweep. */
const PROTOCOL_WITH_OWN_CACHES = `
export * from "@triad/protocol/internal";
export { startCacheSweeps } from "./runtime/cache-sweeps.ts";
export { ExpiringMap, onCacheSweep, sweepCaches } from "./runtime/expiring-map.ts";`;

function leaveOutLibraries(replaced: readonly string[]): Plugin {
  const namespace = "own-caches";
  return {
    name: "leave out libraries",
    setup(bundler) {
      bundler.onResolve({ filter: /./ }, async ({ path, pluginData, ...importer }) => {
        if (pluginData === "resolving" || OWN_PACKAGES.test(path)) return undefined;
        const isFile = path.startsWith(".");
        const name = isFile ? basename(path) : path;
        if (replaced.includes(name) || path.startsWith("node:"))
          return { path: name, external: true };
        if (isFile) return undefined;
        if (path === "@triad/protocol/internal" && importer.namespace !== namespace)
          return { path, namespace };
        const { kind, resolveDir } = importer;
        const found = await bundler.resolve(path, { kind, resolveDir, pluginData: "resolving" });
        return { path: found.path || path, external: true };
      });
      bundler.onLoad({ filter: /./, namespace }, () => ({
        contents: PROTOCOL_WITH_OWN_CACHES,
        resolveDir: join(REPOSITORY_ROOT, "packages/protocol/src"),
      }));
    },
  };
}

/** The hook that applies a mutant does not see the files of a bundle. */
const { mutant }: { mutant?: Mutant } = JSON.parse(process.env[MUTANT_VARIABLE] ?? "{}");

const applyMutant: Plugin = {
  name: "apply the mutant",
  setup(bundler) {
    if (mutant === undefined) return;
    bundler.onLoad({ filter: /\.ts$/ }, ({ path }) => {
      if (path !== join(REPOSITORY_ROOT, mutant.file)) return undefined;
      const outcome = mutate(readFileSync(path, "utf8"), mutant);
      if (!outcome.ok) throw new Error(outcome.reason);
      return { contents: outcome.source, loader: "ts" };
    });
  },
};

function createProcessObject(env: NodeJS.ProcessEnv): NodeJS.Process {
  const rss = (): number => 0;
  return Object.create(process, {
    env: { value: env },
    pid: { get: () => getProcess().pid },
    memoryUsage: { value: Object.assign(() => process.memoryUsage(), { rss }) },
    on: {
      value: (event: string, listener: (error: unknown) => void) =>
        getProcess().errorListeners.set(event, listener),
    },
    exit: {
      value: (code: number) => getProcess().simulation.crash(getProcess(), `exit code ${code}`),
    },
  });
}

export async function compileProgram<Exports>(source: ProgramSource): Promise<Program<Exports>> {
  const file = join(REPOSITORY_ROOT, source.location);
  const { outputFiles } = await build({
    stdin: { contents: source.code, resolveDir: join(file, "..") },
    absWorkingDir: REPOSITORY_ROOT,
    bundle: true,
    write: false,
    format: "cjs",
    platform: "node",
    // Find the same files as Node does.
    conditions: [],
    mainFields: ["main"],
    // A real import() reads files, which takes real time.
    supported: { "dynamic-import": false },
    define: { "import.meta": "importMeta" },
    banner: { js: '"use strict";' },
    plugins: [leaveOutLibraries(source.replaced), applyMutant],
    logLevel: "error",
  });
  const parameters = ["module", "require", "process", "importMeta"];
  const run = compileFunction(outputFiles[0]!.text, parameters, { filename: `${file}.bundle` });
  const importMeta = { url: pathToFileURL(file).href, resolve: import.meta.resolve };
  return (modules, env = {}) => {
    const load = (name: string): unknown => {
      if (name in modules) return modules[name];
      if (!libraries.has(name)) libraries.set(name, require(name));
      return libraries.get(name);
    };
    const module = { exports: {} as Exports };
    run(module, load, createProcessObject(env), importMeta);
    return module.exports;
  };
}
