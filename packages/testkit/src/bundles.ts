/**
 * Bundles Triad's packages for the processes and threads that tests start, which are more than a
 * thousand. Each would resolve and read hundreds of files, which is half of its start. A hook
 * replaces the entry files of the packages by their bundles. Tests themselves import the source,
 * and `scripts/test tarballs` runs the packages as users get them.
 */
import { existsSync, globSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Plugin } from "esbuild";
import { saveCompiledCode } from "./compiled-code.ts";

/** In a folder `dist`, because a thread takes all other files for code of the team. */
const FOLDER = "testkit/dist/bundles";
const PROGRAMS = ["cli/src/main.ts", "agent-worker/src/thread.ts"];
const PACKAGES = "{agent-worker,cli,client,coordinator,protocol}";

/** These find native code or threads beside their own files. */
const APART = /^(?:lmdb|msgpackr|piscina)$/;

const CJS_REQUIRE =
  'import { createRequire as requireAt } from "node:module"; const require = requireAt(import.meta.url);';

const asInTheSource: Plugin = {
  name: "as in the source",
  setup(bundler) {
    bundler.onResolve({ filter: APART }, async ({ path, pluginData, kind, resolveDir }) => {
      if (pluginData === APART) return undefined;
      const { path: file } = await bundler.resolve(path, { kind, resolveDir, pluginData: APART });
      return { path: pathToFileURL(file).href, external: true };
    });
    // Left to Node: a test may put a stand-in there, and a chunk with CommonJS would lack its named
    // exports.
    bundler.onResolve({ filter: /^(?:@triad\/|pino$)/ }, ({ path, kind }) =>
      kind === "dynamic-import" ? { path, external: true } : undefined,
    );
    bundler.onLoad({ filter: /\.ts$/ }, async ({ path }) => {
      const source = readFileSync(path, "utf8");
      if (!source.includes("import.meta")) return { contents: source, loader: "ts" };
      const place = JSON.stringify({
        url: pathToFileURL(path).href,
        dirname: dirname(path),
        filename: path,
      }).slice(1, -1);
      const resolve = `resolve: (name) => require("node:url").pathToFileURL(require("node:module").createRequire(${JSON.stringify(path)}).resolve(name)).href`;
      // A replacement in the text would also change the code that a file has in its strings.
      const { code } = await bundler.esbuild.transform(source.replace(/^#!/, "//"), {
        loader: "ts",
        define: { "import.meta": "ownMeta" },
      });
      return { contents: `const ownMeta = { ${place}, ${resolve} };\n${code}` };
    });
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

/** The entry files, relative to `packages`. */
function entriesOf(packages: string): readonly string[] {
  const exported = globSync(`${PACKAGES}/package.json`, { cwd: packages }).flatMap((file) => {
    const { exports } = JSON.parse(readFileSync(join(packages, file), "utf8")) as {
      exports: Readonly<Record<string, string>>;
    };
    return Object.values(exports).map((path) => join(dirname(file), path));
  });
  return [...PROGRAMS, ...exported].filter(
    (path) => path.endsWith(".ts") && existsSync(join(packages, path)),
  );
}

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
export async function bundle(packages: string, env: NodeJS.ProcessEnv): Promise<string> {
  const outdir = join(packages, FOLDER);
  rmSync(outdir, { recursive: true, force: true });
  const entries = entriesOf(packages).map((path) => ({
    in: join(packages, path),
    out: path.replaceAll("/", "-"),
  }));
  const { build } = await import("esbuild"); // Here, because every test loads this file.
  await build({
    entryPoints: entries,
    // All entries share their modules, as in the source.
    splitting: true,
    outdir,
    outExtension: { ".js": ".mjs" },
    bundle: true,
    format: "esm",
    platform: "node",
    banner: { js: CJS_REQUIRE },
    plugins: [asInTheSource],
    logLevel: "error",
  });
  const urls = entries.map((entry) =>
    [entry.in, join(outdir, `${entry.out}.mjs`)].map((path) => pathToFileURL(path).href),
  );
  writeFileSync(hookFileOf(packages), hookOf(Object.fromEntries(urls)));
  saveCompiledCode(outdir, env);
  return hookFileOf(packages);
}
