/**
 * Saves the source code that was loaded with a team. The code determines the team's version, and
 * later threads load the saved code, even if files have changed since. Paths stay the same, so that
 * stack traces, packages and files next to the code still work.
 *
 * Packages count by name and version. Triad's own packages do not count, so that an update of Triad
 * does not make a new version of the team.
 */
import { hash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { registerHooks } from "node:module";
import { relative } from "node:path";
import { fileURLToPath } from "node:url";
import { type Canonical, encodeCanonical } from "@triad/protocol";
import { type KeptFile, keepFoldersWith } from "../../authoring/kept-folders.ts";
import { isAuthors, isPackaged } from "../loading/file-kinds.ts";
import { type CodeFile, ProjectLoader } from "../loading/project-loader.ts";

export interface TeamCode {
  readonly files: readonly CodeFile[];
  /** Packages that the files import, as `name@version`. */
  readonly packages: readonly string[];
}

/** The format of a file that is no module, such as one of the Agent Skills. */
const DATA = "base64";

/** Enough characters to tell apart the few versions that run together, and short enough to type. */
const VERSION_LENGTH = 12;

/** Depends on the team's declaration and code. The same in every folder and on every machine. */
export function versionOf(digest: string, { files, packages }: TeamCode, teamUrl: string): string {
  const folder = fileURLToPath(new URL(".", teamUrl));
  const toPath = (url: string): string =>
    relative(folder, fileURLToPath(url)).replaceAll("\\", "/");
  const sources = files.map(({ url, source, compiled, imports = {} }) => {
    // An alias can lead to another file while all sources stay the same.
    const targets = Object.entries(imports).map(([name, target]) => `${name} ${toPath(target)}`);
    return [toPath(url), source, ...(compiled === undefined ? [] : targets.sort())];
  });
  const hashInput = [digest, sources.sort(([a = ""], [b = ""]) => (a < b ? -1 : 1)), packages];
  return hash("sha256", encodeCanonical(hashInput as unknown as Canonical), "hex").slice(
    0,
    VERSION_LENGTH,
  );
}

/** Matches the folder and the name of a package. */
const PACKAGE = /^.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/;

/**
 * Saves or restores a team's code in this thread. If it is given `code`, it serves those files for
 * the rest of the thread's life. Otherwise it records what is loaded, until `stop` is called.
 */
export class CodeKeeper {
  private readonly loader: ProjectLoader;
  private readonly dataFiles = new Map<string, CodeFile>();
  private readonly packages = new Set<string>();
  private readonly code: TeamCode | undefined;
  private isStopped = false;

  constructor(code: TeamCode | undefined) {
    this.code = code;
    this.loader = new ProjectLoader(code?.files);
    keepFoldersWith((folder, read) => this.snapshotFolder(folder, read));
    registerHooks({
      resolve: (specifier, context, next) => {
        const { parentURL } = context;
        const resolved = next(specifier, context);
        if (
          !this.isStopped &&
          parentURL !== undefined &&
          isAuthors(parentURL) &&
          isPackaged(resolved.url)
        )
          this.recordPackage(specifier, resolved.url);
        return resolved;
      },
    });
  }

  /**
   * Returns the data files of a folder: from the saved code if there is any, or else from the disk,
   * and then saves them.
   */
  private snapshotFolder(folder: string, read: () => readonly KeptFile[]): readonly KeptFile[] {
    if (this.isStopped) return read();
    if (this.code !== undefined)
      return this.code.files.filter(({ url, format }) => format === DATA && url.startsWith(folder));
    const files = read();
    for (const file of files) this.dataFiles.set(file.url, { ...file, format: DATA });
    return files;
  }

  private recordPackage(specifier: string, url: string): void {
    if (specifier.startsWith("@triad/")) return;
    // Uses the file that was found, because the specifier may be a path.
    const [folder = "", folderName = specifier] = PACKAGE.exec(url) ?? [];
    const file = new URL(`${folder}/package.json`);
    const { name = folderName, version = "" } = existsSync(file)
      ? (JSON.parse(readFileSync(file, "utf8")) as Record<string, string>)
      : {};
    this.packages.add(`${name}@${version}`);
  }

  /**
   * The team is loaded. What it imports later by a computed name does not belong to its version.
   */
  stop(): TeamCode {
    this.isStopped = true;
    if (this.code !== undefined) return this.code;
    const files = [...this.loader.collectFiles(), ...this.dataFiles.values()];
    return { files, packages: [...this.packages].sort() };
  }
}
