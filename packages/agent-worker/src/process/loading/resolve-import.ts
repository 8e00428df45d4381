/** Finds the file of an import without loading it: by Node's rules, or by those of bundlers. */
import { isBuiltin } from "node:module";
import { dirname } from "node:path";
import { pathToFileURL } from "node:url";
import type { NapiResolveOptions, ResolverFactory } from "oxc-resolver";
import { isPackaged, isTypeScript } from "./file-kinds.ts";
import { loadResolver } from "./libraries.ts";
import { findTsconfig } from "./tsconfig.ts";

export const IMPORT_CONDITIONS: readonly string[] = ["node", "import", "module-sync"];
export const REQUIRE_CONDITIONS: readonly string[] = ["node", "require", "module-sync"];

const EXTENSIONS = [".ts", ".tsx", ".js", ".jsx", ".mts", ".mjs", ".cts", ".cjs", ".json"];
const SOURCE_EXTENSIONS = {
  ".js": [".ts", ".tsx"],
  ".jsx": [".tsx"],
  ".mjs": [".mts"],
  ".cjs": [".cts"],
};

const resolvers = new Map<string, ResolverFactory>();

function resolveWith(
  options: NapiResolveOptions,
  specifier: string,
  importer: string,
): string | undefined {
  const key = JSON.stringify(options);
  const resolver = resolvers.get(key) ?? new (loadResolver().ResolverFactory)(options);
  resolvers.set(key, resolver);
  const [, name = "", query = ""] = /^([^?]*)(.*)$/s.exec(specifier) ?? [];
  const { path } = resolver.sync(dirname(importer), name);
  return path ? pathToFileURL(path).href + query : undefined;
}

/** Returns a URL. @param importer a path */
export function resolveLikeNode(
  specifier: string,
  importer: string,
  conditions: readonly string[] = IMPORT_CONDITIONS,
): string | undefined {
  if (isBuiltin(specifier)) return undefined;
  const fullySpecified = !conditions.includes("require");
  return resolveWith({ conditionNames: [...conditions], fullySpecified }, specifier, importer);
}

/**
 * Returns a URL.
 * @param importers the path of the importing file, then those of others whose aliases also apply
 */
export function resolveLikeBundler(
  specifier: string,
  importers: readonly [string, ...string[]],
  conditions: readonly string[] = IMPORT_CONDITIONS,
): string | undefined {
  if (isBuiltin(specifier)) return undefined;
  const [importer] = importers;
  const configs = isPackaged(importer) ? [] : importers.flatMap((file) => findTsconfig(file) ?? []);
  // In TypeScript, "./a.js" means a.ts, even if an old a.js lies beside it.
  const extensionAliases = Object.entries(SOURCE_EXTENSIONS).map(([written, sources]) => [
    written,
    isTypeScript(importer) ? [...sources, written] : [written, ...sources],
  ]);
  const options: NapiResolveOptions = {
    conditionNames: [
      ...conditions,
      ...configs.flatMap((one) => one.options.customConditions ?? []),
    ],
    extensions: EXTENSIONS,
    extensionAlias: Object.fromEntries(extensionAliases),
    mainFields: ["main", "module"],
    allowPackageExportsInDirectoryResolve: true,
  };
  for (const candidate of [...configs.flatMap((one) => one.expandAlias(specifier)), specifier]) {
    const url = resolveWith(options, candidate, importer);
    if (url === undefined || url.endsWith(".d.ts")) continue;
    // An installed package runs as it was built.
    return (isPackaged(url) && resolveLikeNode(specifier, importer, conditions)) || url;
  }
  return undefined;
}
