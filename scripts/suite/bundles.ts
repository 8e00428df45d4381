/**
 * Bundles the coordinator and the worker's main thread for the tests, which start three hundred of these processes. Each would resolve and read up to a thousand
 * files, which is half of its start. Node takes the bundles only under the condition below, so everything else runs the source. So does `scripts/test tarballs`.
 */
import { globSync, readFileSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { build, type Plugin } from "esbuild";

/** In the `exports` of both packages. */
const CONDITION = "triad-bundled";
const FOLDER = ".bundled";

/** These find native code or threads beside their own files. The command line shares the class of errors with both processes. */
const APART = /\/node_modules\/(?:lmdb|msgpackr|piscina)\/|\/protocol\/src\/errors\.ts$/;

const CJS_REQUIRE = 'import { createRequire as requireAt } from "node:module"; const require = requireAt(import.meta.url);';

const asInTheSource: Plugin = {
  name: "as in the source",
  setup(bundler) {
    bundler.onResolve({ filter: /^(?:lmdb|msgpackr|piscina)$|\/errors\.ts$/ }, async ({ path, pluginData, kind, resolveDir }) => {
      if (pluginData === APART) return undefined;
      const { path: file } = await bundler.resolve(path, { kind, resolveDir, pluginData: APART });
      return APART.test(file) ? { path: pathToFileURL(file).href, external: true } : undefined;
    });
    bundler.onLoad({ filter: /\.ts$/ }, ({ path }) => {
      const place = `url: ${JSON.stringify(pathToFileURL(path).href)}, dirname: ${JSON.stringify(dirname(path))}`;
      const resolve = `resolve: (name) => require("node:url").pathToFileURL(require("node:module").createRequire(${JSON.stringify(path)}).resolve(name)).href`;
      return { contents: readFileSync(path, "utf8").replaceAll("import.meta.", `({ ${place}, ${resolve} }).`), loader: "ts" };
    });
  },
};

/** Returns Node's option that makes processes load the bundles. */
export async function bundleProcesses(packages: string): Promise<string> {
  for (const folder of globSync(`*/${FOLDER}`, { cwd: packages })) rmSync(join(packages, folder), { recursive: true });
  await build({
    entryPoints: ["coordinator", "agent-worker"].map((name) => ({
      in: join(packages, name, "src", "main.ts"),
      out: `${name}/${FOLDER}/main`,
    })),
    // In `triad dev`, both run in one process and must share their modules.
    splitting: true,
    chunkNames: `testkit/${FOLDER}/[name]-[hash]`,
    outdir: packages,
    bundle: true,
    format: "esm",
    platform: "node",
    banner: { js: CJS_REQUIRE },
    plugins: [asInTheSource],
    logLevel: "error",
  });
  return `--conditions=${CONDITION}`;
}
