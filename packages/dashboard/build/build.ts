/**
 * Builds the page into dist/page: one script and one stylesheet with hashed names, an index.html
 * that refers to them, a compressed copy of each, and the experiments' results for the published
 * package. scripts/bootstrap runs it when a source is newer than the stamp.
 *
 * B1: the folder is replaced and the stamp is written after the new files are complete. So a
 * running coordinator never serves half a file.
 * B2: all addresses are relative, so that a proxy can serve the page below a path.
 */
import { createHash } from "node:crypto";
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { join, resolve } from "node:path";
import { brotliCompressSync, constants, gzipSync } from "node:zlib";
import { limits } from "@triad/protocol";
import { build, type Plugin } from "esbuild";

const root = resolve(import.meta.dirname, "..");
const checkout = resolve(root, "..", "..");
const target = join(root, "dist", "page");
/** Newer than every source of the last build. It lies beside the folder, not in it. */
const stamp = join(root, "dist", "page.stamp");

/**
 * No module of Triad's packages has side effects when it is loaded, so esbuild may drop what the
 * page does not use.
 */
const withoutSideEffects: Plugin = {
  name: "without-side-effects",
  setup({ onResolve, resolve: find }) {
    onResolve({ filter: /^@triad\// }, async ({ path, pluginData, ...options }) => {
      if (pluginData === "asked") return undefined;
      return { ...(await find(path, { ...options, pluginData: "asked" })), sideEffects: false };
    });
    onResolve(
      { filter: /^(\.|zod|msgpackr)/ },
      async ({ path, pluginData, importer, ...options }) => {
        if (pluginData === "asked" || importer.startsWith(join(root, "page"))) return undefined;
        return {
          ...(await find(path, { ...options, importer, pluginData: "asked" })),
          sideEffects: false,
        };
      },
    );
  },
};

/** Writes each limit's value where it is used. Else esbuild keeps the whole namespace `limits`. */
const inlineLimits: Plugin = {
  name: "inline-limits",
  setup({ onLoad }) {
    const values = new Map<string, unknown>(Object.entries(limits));
    const inline = (reference: string, name: string): string => {
      const value = values.get(name);
      const isLiteral = typeof value === "string" || Number.isFinite(value);
      return isLiteral ? `(${JSON.stringify(value)})` : reference;
    };
    onLoad({ filter: /\.tsx?$/ }, ({ path }) => ({
      contents: readFileSync(path, "utf8").replace(/(?<![\w.])limits\.([A-Z][A-Z\d_]*)\b/g, inline),
      loader: "default",
    }));
  },
};

async function bundle(): Promise<{ readonly script: string; readonly style: string }> {
  const { outputFiles } = await build({
    entryPoints: { app: join(root, "page", "main.tsx") },
    bundle: true,
    write: false,
    minify: true,
    format: "esm",
    target: ["es2022"],
    jsx: "automatic",
    jsxImportSource: "preact",
    outdir: target,
    legalComments: "none",
    logLevel: "warning",
    plugins: [withoutSideEffects, inlineLimits],
  });
  const textOf = (suffix: string): string =>
    outputFiles.find(({ path }) => path.endsWith(suffix))?.text ?? "";
  return { script: textOf(".js"), style: textOf(".css") };
}

/** Writes a file with its gzip and Brotli versions. */
function write(folder: string, name: string, text: string): void {
  writeFileSync(join(folder, name), text);
  writeFileSync(join(folder, `${name}.gz`), gzipSync(text, { level: 9 }));
  const params = { [constants.BROTLI_PARAM_QUALITY]: 11 };
  writeFileSync(join(folder, `${name}.br`), brotliCompressSync(text, { params }));
}

/** Copies the index and the pictures that the page shows, but not the data behind them. */
function copyResults(from: string, to: string): void {
  mkdirSync(to);
  for (const name of readdirSync(from))
    if (name === "index.json" || name.endsWith(".svg")) cpSync(join(from, name), join(to, name));
}

const hashOf = (text: string): string =>
  createHash("sha256").update(text).digest("hex").slice(0, 12);

const { script, style } = await bundle();
mkdirSync(join(root, "dist"), { recursive: true });
const folder = mkdtempSync(join(root, "dist", "page-new-"));
chmodSync(folder, 0o755); // mkdtemp makes the folder private, but it will be packaged
const names = { script: `app-${hashOf(script)}.js`, style: `app-${hashOf(style)}.css` };
write(folder, names.script, script);
write(folder, names.style, style);
const html = readFileSync(join(root, "page", "index.html"), "utf8");
write(
  folder,
  "index.html",
  html
    .replace("{{script}}", `assets/${names.script}`)
    .replace("{{style}}", `assets/${names.style}`),
);
const results = join(checkout, "research", "results");
if (existsSync(results)) copyResults(results, join(folder, "experiments"));
rmSync(target, { recursive: true, force: true });
renameSync(folder, target);
writeFileSync(stamp, `${names.script}\n${names.style}\n`);
