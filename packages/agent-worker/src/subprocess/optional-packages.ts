/** Finds optional packages in the user's project, for the subprocesses that load them. */
import { createRequire } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { formatInstallCommand, type OptionalPackage } from "@triad/protocol/internal";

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
  return missing.length === 0 ? undefined : formatInstallCommand(missing);
}
