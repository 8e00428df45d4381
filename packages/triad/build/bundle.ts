/**
 * Joins Triad's modules into few files, because Node takes longer to find and link a module than to
 * run it. All entries share their modules, as in the source. Nothing is minified. The published
 * package (package-code.ts) and the processes of tests (test/bundles.ts) both use this bundler.
 */
import { existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { type BuildOptions, build, type Plugin } from "esbuild";
import { parseSync } from "oxc-parser";

export type MetaField = "url" | "filename" | "dirname";

/** Paths of source files are relative to `packages`, such as `cli/src/main.ts`. */
export interface BundlePlan {
  /** The folder with the packages, of this version or of a release. */
  readonly packages: string;
  readonly outdir: string;
  /** `out` is relative to `outdir`, and has no extension. */
  readonly entries: readonly { readonly in: string; readonly out: string }[];
  /** Code in place of `import.meta[field]`, so that a module still finds the files around it. */
  readonly locate: (source: string, field: MetaField) => string;
  /** The path by which a bundle calls `require` for an entry of another package. Default: its name. */
  readonly link?: (source: string) => string;
  readonly esbuild: BuildOptions;
}

/** Maps an import such as `@triad/cli/start` to its source file. */
export function listExports(packages: string): ReadonlyMap<string, string> {
  const found = new Map<string, string>();
  for (const file of globSync("*/package.json", { cwd: packages }).sort()) {
    const { name, exports } = JSON.parse(readFileSync(join(packages, file), "utf8")) as {
      readonly name: string;
      readonly exports: Readonly<Record<string, string>>;
    };
    if (!name.startsWith("@triad/") || name === "@triad/testkit") continue;
    for (const [path, target] of Object.entries(exports)) {
      const source = join(dirname(file), target);
      if (existsSync(join(packages, source))) found.set(`${name}${path.slice(1)}`, source);
    }
  }
  return found;
}

export async function bundle(plan: BundlePlan): Promise<void> {
  const { outputFiles } = await build({
    ...plan.esbuild,
    absWorkingDir: plan.packages,
    entryPoints: plan.entries.map((entry) => ({ ...entry, in: join(plan.packages, entry.in) })),
    outdir: plan.outdir,
    bundle: true,
    splitting: true,
    format: "esm",
    platform: "node",
    write: false,
    plugins: [keepPlaces(plan), ...(plan.esbuild.plugins ?? [])],
    logLevel: "error",
  });
  for (const { path, text } of outputFiles) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, restoreClassNames(text));
  }
}

function keepPlaces(plan: BundlePlan): Plugin {
  const exported = listExports(plan.packages);
  return {
    name: "keep places",
    setup(bundler) {
      bundler.onLoad({ filter: /\.ts$/ }, ({ path }) => ({
        contents: replaceImportMeta(relative(plan.packages, path), plan, exported),
        loader: "ts",
      }));
    },
  };
}

const META_USE = /^import\.meta\.(?:(url|filename|dirname)\b|resolve\("([^"]+)"\))/;
const REQUIRED_PACKAGE = /(?<=createRequire\(import\.meta\.url\)\(")@triad\/[^"]+/g;

function replaceImportMeta(
  source: string,
  { packages, locate, link, esbuild }: BundlePlan,
  exported: ReadonlyMap<string, string>,
): string {
  let code = readFileSync(join(packages, source), "utf8");
  if (!code.includes("import.meta")) return code;
  if (link !== undefined)
    code = code.replace(REQUIRED_PACKAGE, (name) => link(exported.get(name) ?? name));
  // A search in the text would also find the code that a file has in its strings.
  for (const { start } of parseSync(source, code).module.importMetas.toReversed()) {
    const before = code.slice(0, start);
    // Every bundle of the package finds the same libraries. webpack understands only this form.
    if (esbuild.packages === "external" && before.endsWith("createRequire(")) continue;
    const [use, field = "url", name] = META_USE.exec(code.slice(start)) ?? [];
    const target = name === undefined ? source : exported.get(name);
    if (use === undefined || target === undefined)
      throw new Error(`${source} can't be bundled: ${code.slice(start).split("\n", 1)[0]}`);
    code = `${before}${locate(target, field as MetaField)}${code.slice(start + use.length)}`;
  }
  return code;
}

/**
 * esbuild names a class `_Name` if it refers to itself, and users would see that in stack traces.
 * Its option `keepNames` would add a call wherever a function is created.
 */
function restoreClassNames(code: string): string {
  return code.replaceAll(/^var (\w+) = class _\1\b.*?^\};$/gms, (declaration, name: string) =>
    declaration.replaceAll(new RegExp(`\\b_${name}\\b`, "g"), name),
  );
}
