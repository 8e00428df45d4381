/** A copy of an example whose packages the workspace does not have. It lies in the checkout, like the example itself. */
import { cpSync, globSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { assert, Checks } from "./checks.ts";
import { type Counts, runCommand } from "./part.ts";

/** Installs the copy, checks the types of its project, runs `use`, and removes it. */
export async function withExample(root: string, name: string, use: (folder: string, checks: Checks) => Promise<void>): Promise<Counts> {
  const checks = new Checks();
  const folder = mkdtempSync(join(root, ".examples-"));
  try {
    cpSync(join(root, "examples", name), folder, { recursive: true, filter: (path) => basename(path) !== "node_modules" });
    const [manifest] = globSync("**/package.json", { cwd: folder });
    assert(manifest !== undefined, `examples/${name} has no package.json`);
    const project = join(folder, dirname(manifest));
    const run = (command: string, ...args: readonly string[]): Promise<boolean> =>
      checks.check(`examples/${name}: ${command}`, async () => assert((await runCommand(command, args, project)) === 0, "it failed"));
    if (!(await run("npm", "install", "--ignore-scripts", "--no-audit", "--no-fund", "--loglevel=error"))) return checks;
    writeFileSync(join(project, "tsconfig.json"), JSON.stringify(typeSettings(join(root, "packages/triad"))));
    await run("tsc", "-b");
    await use(folder, checks);
    return checks;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

const typeSettings = (triad: string): object => ({
  compilerOptions: {
    ...{ noEmit: true, strict: true, skipLibCheck: true, allowImportingTsExtensions: true, module: "nodenext", jsx: "react-jsx" },
    ...{ types: ["node"], paths: { triad: [join(triad, "src/index.ts")] } },
  },
  references: [{ path: triad }],
});
