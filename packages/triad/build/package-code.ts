/**
 * Writes the JavaScript of the published package. Libraries stay apart, so that users can update
 * them. Only jschardet is bundled, because its package has six times the size of its code.
 *
 * All code lies in folders with the name of this build, such as `cli/dist-0.8.0-1a2b3c4d`. A
 * process loads modules and starts threads only from there, so it never runs code of a release that
 * was installed over its own. The files in `dist` are the fixed addresses that lead there.
 */
import { createHash } from "node:crypto";
import { globSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import type { Plugin } from "esbuild";
import { bundle, listExports, type MetaField } from "./bundle.ts";

/** Triad starts these by their paths, as threads or processes. */
const PROGRAMS = [
  "agent-worker/src/thread.ts",
  "agent-worker/src/documents/convert-main.ts",
  "agent-worker/src/shell/shell-main.ts",
  "cli/src/register-loader.ts",
  "coordinator/src/log/disk/state-reader.ts",
];

/** The folder of the code that entries share. */
const CHUNKS = "chunks";

/** The client's import `#nats`, by condition. Bundlers set `module`, and Node does not. */
const NATS = {
  browser: "client/src/nats/in-bundles.ts",
  module: "client/src/nats/in-bundles.ts",
  default: "client/src/nats/nats-transport.ts",
};

interface RootManifest {
  readonly version: string;
  readonly exports: Readonly<Record<string, string | { readonly default: string }>>;
}

/** @returns the name of the folders with this build's code */
export async function writePackageCode(root: string, lib: string): Promise<string> {
  const packages = join(root, "packages");
  const manifest = JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as RootManifest;
  const build = `dist-${manifest.version}-${hashSources(packages)}`;
  const exported = listExports(packages);
  const addressed = [
    "cli/src/main.ts",
    ...[...exported.values()].filter((source) => source.endsWith(".ts")),
    ...Object.values(manifest.exports).map((target) =>
      relative("packages", typeof target === "string" ? target : target.default),
    ),
  ];
  await bundle({
    packages,
    outdir: lib,
    entries: [
      ...[...addressed, ...PROGRAMS].map((source) => ({
        in: source,
        out: moveTo(build, source).replace(/\.js$/, ""),
      })),
      ...Object.entries(NATS).map(([condition, source]) => ({
        in: source,
        out: `${CHUNKS}/${build}/nats-${condition}`,
      })),
    ],
    locate: (source, field) => locate(build, source, field),
    link: (source) => `../../${moveTo(build, source)}`,
    esbuild: {
      chunkNames: `${CHUNKS}/${build}/[name]-[hash]`,
      packages: "external",
      external: ["#nats"],
      target: "es2024",
      plugins: [includeOwnPackages(packages, exported), includeJschardet],
    },
  });
  for (const source of addressed) {
    const address = moveTo("dist", source);
    const code = relative(dirname(address), moveTo(build, source));
    write(join(lib, address), `export * from "${code}";`);
  }
  const nats = Object.keys(NATS).map((name) => [name, `./${build}/nats-${name}.js`]);
  const chunks = { private: true, type: "module", imports: { "#nats": Object.fromEntries(nats) } };
  write(join(lib, CHUNKS, "package.json"), JSON.stringify(chunks, undefined, 2));
  return build;
}

/** Installations from git have the same version for different code. */
function hashSources(packages: string): string {
  const hash = createHash("sha256");
  for (const file of globSync("*/{src,build}/**/*.ts", { cwd: packages }).sort())
    hash.update(file).update(readFileSync(join(packages, file)));
  return hash.digest("hex").slice(0, 8);
}

const moveTo = (folder: string, source: string): string =>
  source.replace("/src/", `/${folder}/`).replace(/\.ts$/, ".js");

/** Within a user's own bundle, the fields may be undefined, and they stay so. */
function locate(build: string, source: string, field: MetaField): string {
  const file = moveTo(build, source);
  const place = JSON.stringify(field === "dirname" ? dirname(file) : file);
  return String.raw`import.meta.${field}?.replace(/[\w-]+[\\/]${build}.*/, ${place})`;
}

function includeOwnPackages(packages: string, exported: ReadonlyMap<string, string>): Plugin {
  return {
    name: "include own packages",
    setup(bundler) {
      bundler.onResolve({ filter: /^@triad\// }, ({ path, kind }) => {
        const source = exported.get(path);
        if (source === undefined) throw new Error(`no package exports ${path}`);
        return bundler.resolve(`./${source}`, { kind, resolveDir: packages });
      });
    },
  };
}

/** Its licence, 0BSD, asks for no notice. */
const includeJschardet: Plugin = {
  name: "include jschardet",
  setup(bundler) {
    bundler.onResolve({ filter: /^jschardet$/ }, ({ path }) => ({
      path: fileURLToPath(import.meta.resolve(path)),
    }));
  },
};

function write(file: string, text: string): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, `${text}\n`);
}
