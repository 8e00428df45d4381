/**
 * Loads the optional packages that a setting needs. They are not imported, because a user's bundler
 * would then fail wherever they are missing.
 */
import { createRequire } from "node:module";
import { join } from "node:path";
import { TriadError } from "@triad/protocol";
import { formatInstallCommand, type OptionalPackage } from "@triad/protocol/internal";

/**
 * Returns a `require` that finds all the packages: in the working directory, or beside Triad.
 * @param setting what needs them, for the error's message
 * @throws TriadError TRIAD_CONFIG_INVALID with the command that installs them
 */
export function requireOptional(
  setting: string,
  names: readonly OptionalPackage[],
): NodeJS.Require {
  let cause: unknown;
  for (const location of [join(process.cwd(), "package.json"), import.meta.url]) {
    try {
      const require = createRequire(location);
      for (const name of names) require.resolve(name);
      return require;
    } catch (error) {
      cause = error;
    }
  }
  const message = `${setting} needs optional packages: ${formatInstallCommand(names)}`;
  throw new TriadError("TRIAD_CONFIG_INVALID", message, undefined, { cause });
}
