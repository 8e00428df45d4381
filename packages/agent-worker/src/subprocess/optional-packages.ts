/**
 * Large packages that most teams don't need. Triad does not depend on them, and finds them in the
 * user's project.
 */
import { createRequire } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

/**
 * The optional packages and their versions. They are not peer dependencies, because npm would then
 * refuse a project that uses another version itself.
 */
export const OPTIONAL = { sharp: "0.35", "heic-decode": "2", "just-bash": "3" } as const;
export type OptionalPackage = keyof typeof OPTIONAL;

/** For each package that is installed: a URL from which Node finds it. */
export type PackageLocations = Readonly<Partial<Record<OptionalPackage, string>>>;

let team: string | undefined;

/** In this thread, packages are also searched from the team file. */
export function searchFrom(teamUrl: string): void {
  team = teamUrl;
}

function isFoundFrom(url: string, name: string): boolean {
  try {
    createRequire(url).resolve(name);
    return true;
  } catch {
    // Not here. The next place is tried.
    return false;
  }
}

export function locatePackages(names: readonly OptionalPackage[]): PackageLocations {
  const locations = [
    team,
    pathToFileURL(join(process.cwd(), "package.json")).href,
    import.meta.url,
  ].filter((url) => url !== undefined);
  return Object.fromEntries(
    names.map((name) => [name, locations.find((url) => isFoundFrom(url, name))]),
  );
}

/** Undefined if all are installed. */
export function installCommand(
  names: readonly OptionalPackage[],
  locations: PackageLocations = locatePackages(names),
): string | undefined {
  const missing = names.filter((name) => locations[name] === undefined);
  return missing.length === 0
    ? undefined
    : `npm install ${missing.map((name) => `${name}@${OPTIONAL[name]}`).join(" ")}`;
}
