/**
 * A copy of an example whose packages the workspace does not have. It lies in the checkout, like
 * the example itself.
 */
import {
  cpSync,
  existsSync,
  globSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { basename, dirname, join } from "node:path";
import { ReleasedPrograms } from "../../test/released/programs/released-programs.ts";
import { assert, Checks } from "./checks.ts";
import { type Counts, runCommand } from "./part.ts";

type Use = (folder: string, checks: Checks, isToday: boolean) => Promise<void>;

/** Runs `use` with today's example, and with that of 1.1.0 if it is a different program. */
export async function withExample(root: string, name: string, use: Use): Promise<Counts> {
  const checks = new Checks();
  const today = join(root, "examples", name);
  await withCopy(root, today, `examples/${name}`, checks, use);
  using programs = new ReleasedPrograms();
  const released = join(programs.folder, "examples", name);
  if (existsSync(released) && programOf(released) !== programOf(today))
    await withCopy(root, released, `examples/${name} of 1.1.0`, checks, use);
  return checks;
}

/** The names and contents of an example's code. */
function programOf(example: string): string {
  const files = globSync(["**/*.{ts,tsx,html}", "**/package.json"], {
    cwd: example,
    exclude: ["**/node_modules"],
  });
  return JSON.stringify(
    files.sort().map((file) => [file, readFileSync(join(example, file), "utf8")]),
  );
}

/** Installs a copy, checks the types of its project, runs `use`, and removes it. */
async function withCopy(
  root: string,
  example: string,
  title: string,
  checks: Checks,
  use: Use,
): Promise<void> {
  const folder = mkdtempSync(join(root, ".examples-"));
  try {
    cpSync(example, folder, {
      recursive: true,
      filter: (path) => basename(path) !== "node_modules",
    });
    const [manifest] = globSync("**/package.json", { cwd: folder });
    assert(manifest !== undefined, `${title} has no package.json`);
    const project = join(folder, dirname(manifest));
    const run = (command: string, ...args: readonly string[]): Promise<boolean> =>
      checks.check(`${title}: ${command}`, async () =>
        assert((await runCommand(command, args, project)) === 0, "it failed"),
      );
    if (
      !(await run(
        "npm",
        "install",
        "--ignore-scripts",
        "--no-audit",
        "--no-fund",
        "--loglevel=error",
      ))
    )
      return;
    writeFileSync(
      join(project, "tsconfig.json"),
      JSON.stringify(typeSettings(join(root, "packages/triad"))),
    );
    await run("tsc", "-b");
    await use(folder, checks, dirname(example) === join(root, "examples"));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

const typeSettings = (triad: string): object => ({
  compilerOptions: {
    noEmit: true,
    strict: true,
    skipLibCheck: true,
    allowImportingTsExtensions: true,
    module: "nodenext",
    jsx: "react-jsx",
    types: ["node"],
    paths: { triad: [join(triad, "src/index.ts")], "triad/*": [join(triad, "src/*.ts")] },
  },
  references: [{ path: triad }],
});
