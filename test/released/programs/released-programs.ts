/**
 * The programs that 1.1.0 showed to its users: its examples, its manual, and the project of
 * `triad init`, with the release's own tests of them.
 */
import { execFileSync } from "node:child_process";
import { globSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { zstdDecompressSync } from "node:zlib";

const root = resolve(import.meta.dirname, "../../..");
const ARCHIVE = join(import.meta.dirname, "59c93e8c.tar.zst");
const TYPE_SETTINGS = "tsconfig.tests.json";

/** The only edits of the programs. Each is an upgrade step in the changelog. */
const UPGRADE_STEPS: readonly (readonly [string, string])[] = [
  ['from "@triad/agent-worker/testing"', 'from "triad/testing"'],
  ['from "@triad/agent-worker"', 'from "triad"'],
  ['from "@triad/client"', 'from "triad/client"'],
  // The manual gives a tenant of this project a budget.
  [
    '  model: simulatedModel(),\n  entry: "orders",',
    '  model: simulatedModel(),\n  price: { inputUsdPerMillion: 0, outputUsdPerMillion: 0 },\n  entry: "orders",',
  ],
];
/** Two of the release's test helpers took the value of `defaults` from an internal module. */
const HELPER_EDIT = [
  'import { NEWEST_DEFAULTS } from "@triad/protocol/internal";',
  'const NEWEST_DEFAULTS = "1.1";',
] as const;

/** What the tests of a release expect around them. They get it from this checkout. */
const LINKED = ["scripts", "tsconfig.base.json", "test/steps"];

/** They lie inside the checkout, so their imports of `triad` lead to today's code. */
export class ReleasedPrograms implements Disposable {
  readonly folder: string = mkdtempSync(join(root, ".examples-"));
  /** What `triad init` wrote. */
  readonly project: string = join(this.folder, "packages/cli/template");

  constructor() {
    const input = zstdDecompressSync(readFileSync(ARCHIVE));
    execFileSync("tar", ["-xmf", "-", "--no-same-owner", "-C", this.folder], { input });
    for (const name of globSync("**/*.{ts,tsx}", { cwd: this.folder })) {
      const file = join(this.folder, name);
      let text = readFileSync(file, "utf8");
      for (const [before, after] of [...UPGRADE_STEPS, HELPER_EDIT])
        text = text.replaceAll(before, after);
      writeFileSync(file, text);
    }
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
