/**
 * An installation of Triad whose version can be changed in place, as `npm install` does: either a release from test/released, or this checkout.
 * Running processes keep their code; processes started later run the new version.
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
import { zstdDecompressSync } from "node:zlib";
import { bundle, bundlesOption } from "@triad/testkit";

const root = resolve(import.meta.dirname, "../../..");
const archiveOf = (release: string): string => join(root, `test/released/packages-${release}.tar.zst`);
const LEFT_OUT: ReadonlySet<string> = new Set(["test", "page", "build", "dist", "lib"]);

export type Version = "released" | "current";

export class Installation implements Disposable {
  readonly folder: string = realpathSync(mkdtempSync(join(tmpdir(), "triad installation ")));
  #version: Version = "released";

  /** @param release the commit of the released version */
  constructor(release: string) {
    mkdirSync(join(this.folder, "versions/current"), { recursive: true });
    execFileSync("tar", ["-xmf", "-", "--no-same-owner", "-C", this.folder], {
      input: zstdDecompressSync(readFileSync(archiveOf(release))),
    });
    for (const name of readdirSync(join(root, "packages"))) {
      const from = join(root, "packages", name);
      const own = join(this.folder, "versions/current", name);
      cpSync(from, own, { recursive: true, verbatimSymlinks: true, filter: (path) => path === from || !LEFT_OUT.has(basename(path)) });
      // The release uses this checkout's dependencies, by links into the same store.
      const released = join(this.folder, "packages", name);
      if (existsSync(released) && existsSync(join(own, "node_modules")))
        cpSync(join(own, "node_modules"), join(released, "node_modules"), { recursive: true, verbatimSymlinks: true });
    }
    mkdirSync(join(this.folder, "node_modules"));
    symlinkSync(join(root, "node_modules/.pnpm"), join(this.folder, "node_modules/.pnpm"));
    cpSync(join(root, "node_modules/@triad"), join(this.folder, "node_modules/@triad"), { recursive: true, verbatimSymlinks: true });
  }

  /** Bundles both versions. Then the released one is installed. */
  async prepare(): Promise<void> {
    for (const version of ["current", "released"] as const) {
      this.install(version);
      await bundle(join(this.folder, "packages"), { ...process.env, ...this.env });
    }
  }

  /** For processes of this installation. Both versions have the same paths, so each needs its own folder for compiled code. */
  get env(): Readonly<Record<string, string>> {
    const packages = join(this.folder, "packages");
    return { NODE_COMPILE_CACHE: join(packages, ".compiled"), NODE_OPTIONS: bundlesOption(packages) };
  }

  /** The entry file of the installed version. */
  get main(): string {
    return join(this.folder, "packages/cli/src/main.ts");
  }

  /** Copies a file into the installation, so that it imports `@triad/…` from there. */
  add(file: string): string {
    const copy = join(this.folder, basename(file));
    cpSync(file, copy);
    return copy;
  }

  install(version: Version): void {
    if (version === this.#version) return;
    renameSync(join(this.folder, "packages"), join(this.folder, "versions", this.#version));
    renameSync(join(this.folder, "versions", version), join(this.folder, "packages"));
    this.#version = version;
  }

  [Symbol.dispose](): void {
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 5 });
  }
}
