/**
 * Lets the processes and threads that tests start run bundles, as those of users do. A hook
 * replaces the entry files of the packages. Tests themselves import the source. Unlike in the
 * package, the libraries are bundled too, because tests start more than a thousand processes.
 */
import { rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { saveCompiledCode } from "@triad/testkit";
import type { Plugin } from "esbuild";
import { bundle, listExports } from "../packages/triad/build/bundle.ts";

/** In a folder `dist`, because a thread takes all other files for code of the team. */
const FOLDER = "testkit/dist/bundles";
const PROGRAMS = ["cli/src/main.ts", "agent-worker/src/thread.ts"];

/** These find native code or threads beside their own files. */
const APART = /^(?:lmdb|msgpackr|piscina)$/;

const CJS_REQUIRE =
  'import { createRequire as requireAt } from "node:module"; const require = requireAt(import.meta.url);';

const leaveToNode: Plugin = {
  name: "leave to Node",
  setup(bundler) {
    bundler.onResolve({ filter: APART }, async ({ path, pluginData, kind, resolveDir }) => {
      if (pluginData === APART) return undefined;
      const { path: file } = await bundler.resolve(path, { kind, resolveDir, pluginData: APART });
      return { path: pathToFileURL(file).href, external: true };
    });
    // In 1.1.0, this file loads the rules of older releases from the files beside it.
    bundler.onResolve({ filter: /\/frozen\/load\.js$/ }, ({ path, resolveDir }) => ({
      path: pathToFileURL(join(resolveDir, path)).href,
      external: true,
    }));
    // Left to Node: a test may put a stand-in there, and a chunk with CommonJS would lack its named
    // exports.
    bundler.onResolve({ filter: /^(?:@triad\/|pino$)/ }, ({ path, kind }) =>
      kind === "dynamic-import" ? { path, external: true } : undefined,
    );
  },
};

/** The main thread of a test keeps the source. */
const hookOf = (bundles: Readonly<Record<string, string>>): string => `
const bundles = new Map(Object.entries(${JSON.stringify(bundles)}));
if (!process.argv[1]?.includes("/vitest/") || !process.getBuiltinModule("node:worker_threads").isMainThread)
  process.getBuiltinModule("node:module").registerHooks({
    resolve(specifier, context, next) {
      const found = next(specifier, context);
      return bundles.has(found.url) ? { url: bundles.get(found.url), format: "module" } : found;
    },
  });
`;

const hookFileOf = (packages: string): string => join(packages, FOLDER, "hook.mjs");

/** Node's option that makes a process load the bundles of these packages. */
export const bundlesOption = (packages: string): string =>
  `--import=${pathToFileURL(hookFileOf(packages)).href}`;

/**
 * Builds the bundles, and saves their compiled code.
 * @param packages the folder with the packages, of this version or of a release
 * @param env names the folder for the compiled code in NODE_COMPILE_CACHE
 * @returns the file of the hook
 */
export async function bundleForTests(packages: string, env: NodeJS.ProcessEnv): Promise<string> {
  const outdir = join(packages, FOLDER);
  rmSync(outdir, { recursive: true, force: true });
  const entries = [...PROGRAMS, ...listExports(packages).values()]
    .filter((source) => source.endsWith(".ts"))
    .map((source) => ({ in: source, out: source.replaceAll("/", "-") }));
  const link = (source: string): string => pathToFileURL(join(packages, source)).href;
  await bundle({
    packages,
    outdir,
    entries,
    locate(source, field) {
      const filename = join(packages, source);
      return JSON.stringify({ url: link(source), filename, dirname: dirname(filename) }[field]);
    },
    esbuild: {
      outExtension: { ".js": ".mjs" },
      banner: { js: CJS_REQUIRE },
      plugins: [leaveToNode],
    },
  });
  const urls = entries.map((entry) => [link(entry.in), link(`${FOLDER}/${entry.out}.mjs`)]);
  writeFileSync(hookFileOf(packages), hookOf(Object.fromEntries(urls)));
  saveCompiledCode(outdir, env);
  return hookFileOf(packages);
}
