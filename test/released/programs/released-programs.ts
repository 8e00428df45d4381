/**
 * The programs that each release showed to its users: its examples, its manual, and the project of
 * `triad init`, with the release's own tests of them.
 */
import { execFileSync } from "node:child_process";
import { globSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { zstdDecompressSync } from "node:zlib";

const root = resolve(import.meta.dirname, "../../..");
const ENDING = ".tar.zst";
const TYPE_SETTINGS = "tsconfig.tests.json";

/** The commits of the releases that have an archive in this folder. */
export const RELEASES: readonly string[] = globSync(`*${ENDING}`, { cwd: import.meta.dirname })
  .map((file) => basename(file, ENDING))
  .sort();

/** What the tests of a release expect around them. They get it from this checkout. */
const LINKED = ["scripts", "tsconfig.base.json", "test/steps"];

/**
 * The programs of one release, unchanged. They lie inside the checkout, so their imports of `triad`
 * and `@triad/…` lead to today's code.
 */
export class ReleasedPrograms implements Disposable {
  readonly folder: string = mkdtempSync(join(root, ".examples-"));
  /** What `triad init` wrote. */
  readonly project: string = join(this.folder, "packages/cli/template");

  constructor(release: string) {
    const input = zstdDecompressSync(readFileSync(join(import.meta.dirname, release + ENDING)));
    execFileSync("tar", ["-xmf", "-", "--no-same-owner", "-C", this.folder], { input });
    for (const path of LINKED) symlinkSync(join(root, path), join(this.folder, path));
    // The type check reads the packages from this file. Through a link, the compiler would not
    // recognise them, and would check their sources too.
    const { references } = JSON.parse(readFileSync(join(root, TYPE_SETTINGS), "utf8")) as {
      references: readonly { path: string }[];
    };
    writeFileSync(
      join(this.folder, TYPE_SETTINGS),
      JSON.stringify({ references: references.map(({ path }) => ({ path: `../${path}` })) }),
    );
  }

  [Symbol.dispose](): void {
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 5 });
  }
}
