/**
 * Installs a program from PyPI into a virtual environment. It stays in the folder for temporary
 * files, so that the next run finds it.
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { assert } from "./checks.ts";
import { runCommand } from "./part.ts";

/** Gigabytes that only local models need. */
const LEFT_OUT = /^(?:nvidia|cuda|triton|torch)\b.*$/gm;

/** @returns the folder with `python` and the program's commands */
export async function pythonProgram(requirement: string): Promise<string> {
  const folder = join(tmpdir(), `triad-python-${requirement.replaceAll(/\W+/g, "-")}`);
  const [bin, wanted, all, done] = ["bin", "wanted.in", "all.txt", "done"].map((name) =>
    join(folder, name),
  ) as [string, string, string, string];
  if (existsSync(done)) return bin;
  const run = async (command: string, ...args: readonly string[]): Promise<void> =>
    assert(
      (await runCommand(command, args, tmpdir(), { VIRTUAL_ENV: folder })) === 0,
      `${command} ${args.join(" ")} failed`,
    );
  await run("python3", "-m", "venv", folder);
  await run(join(bin, "pip"), "install", "--quiet", "uv");
  writeFileSync(wanted, requirement);
  await run(
    join(bin, "uv"),
    "pip",
    "compile",
    "--quiet",
    "--no-annotate",
    wanted,
    "--output-file",
    all,
  );
  writeFileSync(all, readFileSync(all, "utf8").replaceAll(LEFT_OUT, ""));
  await run(join(bin, "uv"), "pip", "install", "--quiet", "--no-deps", "--requirements", all);
  writeFileSync(done, "");
  return bin;
}
