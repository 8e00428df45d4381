/**
 * Finds out where the running package was installed from. `triad init` derives a new project's
 * dependency from it. A package name that we have not published must never be looked up in a
 * registry, because a stranger could register it.
 */
import { basename, dirname, join, resolve } from "node:path";
import { checkoutRoot } from "../files/checkout.ts";
import { readJson } from "../files/durable-file.ts";

export type Origin =
  | { readonly kind: "registry" }
  | { readonly kind: "tarball"; readonly file: string }
  /** A git repository with its commit, or the address of a tarball. */
  | { readonly kind: "url"; readonly url: string }
  | { readonly kind: "checkout"; readonly root: string }
  /** Neither a project nor npm names the place that the package came from. */
  | { readonly kind: "unknown" };

/**
 * `packageFolder`: the folder of the command-line package, anywhere within an installed package.
 */
export function originOf(packageFolder: string): Origin {
  const modules = listParents(packageFolder).find((folder) => basename(folder) === "node_modules");
  if (modules === undefined) {
    const root = checkoutRoot();
    return root === undefined ? { kind: "unknown" } : { kind: "checkout", root };
  }
  // The project that depends on the package. Some package managers keep the files elsewhere, so it
  // may only be above the working directory.
  for (const folder of [...listParents(dirname(modules)), ...listParents(process.cwd())]) {
    const specifier = findSpecifier(readJson(join(folder, "package.json")));
    if (specifier !== undefined)
      return parseSpecifier(specifier, folder, readCommit(packageFolder));
  }
  const resolved = globalInstallation(readJson(join(modules, ".package-lock.json")));
  if (resolved === undefined) return { kind: "unknown" };
  return /^https?:/.test(resolved)
    ? { kind: "registry" }
    : parseSpecifier(resolved, dirname(modules), undefined);
}

/** The folder and all folders around it. */
export function listParents(folder: string): readonly string[] {
  return folder === dirname(folder) ? [folder] : [folder, ...listParents(dirname(folder))];
}

function field(value: unknown, name: string): unknown {
  return typeof value === "object" && value !== null
    ? (value as Readonly<Record<string, unknown>>)[name]
    : undefined;
}

/**
 * What a project's manifest says about our package: `^1.2.0`, `file:../triad-1.2.0.tgz`,
 * `git+https://…`.
 */
function findSpecifier(manifest: unknown): string | undefined {
  return ["dependencies", "devDependencies"]
    .map((list) => field(field(manifest, list), "triad"))
    .find((wanted) => typeof wanted === "string");
}

/**
 * npm installs a package for all projects without a manifest, and notes its source in the lockfile
 * inside node_modules.
 */
function globalInstallation(lockfile: unknown): string | undefined {
  const resolved = field(field(field(lockfile, "packages"), "node_modules/triad"), "resolved");
  return typeof resolved === "string" ? resolved : undefined;
}

/**
 * The commit that a package from a git repository was built from. scripts/prepare.js notes it in
 * the manifest.
 */
function readCommit(packageFolder: string): string | undefined {
  const commit = listParents(packageFolder)
    .map((folder) => field(readJson(join(folder, "package.json")), "gitHead"))
    .find((found) => found !== undefined);
  return typeof commit === "string" ? commit : undefined;
}

/** @param folder the folder that a relative path starts from */
function parseSpecifier(specifier: string, folder: string, commit: string | undefined): Origin {
  if (/^[\d^~<>=*]|^latest$/.test(specifier) && !specifier.startsWith("~/"))
    return { kind: "registry" };
  if (specifier.endsWith(".tgz") && !/^https?:/.test(specifier))
    return { kind: "tarball", file: resolve(folder, specifier.replace(/^file:/, "")) };
  if (!/[/]/.test(specifier)) return { kind: "unknown" }; // `workspace:*`, `catalog:`
  return {
    kind: "url",
    url: commit === undefined ? specifier : `${specifier.replace(/#.*$/, "")}#${commit}`,
  };
}
