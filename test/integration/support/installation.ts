/**
 * An installation of Triad whose version can be changed in place, as `npm install` does: either a
 * release from test/released, or this checkout. Running processes keep their code; processes
 * started later run the new version.
 */
import { execFileSync } from "node:child_process";
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  symlinkSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { zstdDecompressSync } from "node:zlib";
import { bundleForTests } from "../../bundles.ts";

const root = resolve(import.meta.dirname, "../../..");
const archiveOf = (release: string): string =>
  join(root, `test/released/packages-${release}.tar.zst`);

export type Version = "released" | "current";

export class Installation implements Disposable {
  readonly folder: string = realpathSync(mkdtempSync(join(tmpdir(), "triad installation ")));
  readonly #packages: string = join(this.folder, "packages");
  /**
   * Makes the release's processes load its bundles. It lies outside of the packages, because it
   * must exist while either version is installed.
   */
  readonly #hook: string = join(this.folder, "hook.mjs");
  /** Compiled code is kept by path, so it would fill the checkout's cache with each run. */
  readonly #compiled: string = join(this.folder, "compiled");
  #version: Version = "released";

  /** @param release the commit of the released version */
  constructor(release: string) {
    execFileSync("tar", ["-xmf", "-", "--no-same-owner", "-C", this.folder], {
      input: zstdDecompressSync(readFileSync(archiveOf(release))),
    });
    // The release uses this checkout's dependencies, by links into the same store.
    for (const name of readdirSync(this.#packages)) {
      const links = join(root, "packages", name, "node_modules");
      if (existsSync(links))
        cpSync(links, join(this.#packages, name, "node_modules"), {
          recursive: true,
          verbatimSymlinks: true,
        });
    }
    // The archives leave out the table of words, which has 4 MB.
    symlinkSync(join(root, "packages/protocol/data"), join(this.#packages, "protocol/data"));
    mkdirSync(join(this.folder, "node_modules"));
    symlinkSync(join(root, "node_modules/.pnpm"), join(this.folder, "node_modules/.pnpm"));
    // For the schemas of a team that is added.
    symlinkSync(join(root, "node_modules/zod"), join(this.folder, "node_modules/zod"));
    cpSync(join(root, "node_modules/@triad"), join(this.folder, "node_modules/@triad"), {
      recursive: true,
      verbatimSymlinks: true,
    });
    symlinkSync(join(root, "packages"), join(this.folder, "current"));
  }

  /** Bundles the release, which is installed first. */
  async prepare(): Promise<void> {
    if (this.#version !== "released")
      throw new Error("this would replace the bundles of the checkout");
    cpSync(
      await bundleForTests(this.#packages, { ...process.env, NODE_COMPILE_CACHE: this.#compiled }),
      this.#hook,
    );
  }

  /** For processes of this installation. */
  get env(): Readonly<Record<string, string>> {
    return {
      NODE_COMPILE_CACHE: this.#compiled,
      NODE_OPTIONS: `${process.env["NODE_OPTIONS"] ?? ""} --import=${pathToFileURL(this.#hook).href}`,
    };
  }

  /** The entry file of the installed version. */
  get main(): string {
    return join(this.#packages, "cli/src/main.ts");
  }

  /** Copies a file into the installation, so that it imports `@triad/…` from there. */
  add(file: string): string {
    const copy = join(this.folder, basename(file));
    cpSync(file, copy);
    return copy;
  }

  install(version: Version): void {
    if (version === this.#version) return;
    renameSync(this.#packages, join(this.folder, this.#version));
    renameSync(join(this.folder, version), this.#packages);
    this.#version = version;
  }

  [Symbol.dispose](): void {
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 5 });
  }
}
