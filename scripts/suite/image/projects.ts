/** The projects whose images are tested. Each has the team of `triad init`. */
import { cpSync, existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseEnv } from "node:util";
import type { Variables } from "../existing-app/machine.ts";
import { DATA_FOLDER, runProgram } from "./engine.ts";

export interface Project {
  /** The context of the build. It has `deploy/docker/Dockerfile`. */
  readonly folder: string;
  readonly teamFile: string;
  readonly env: Variables;
  /** The arguments of the container, if the image's own do not start the team. */
  readonly args?: readonly string[];
}

/** A copy of the checkout's files, with a team in the folder that Compose's comments name. */
export async function copyCheckout(root: string, folder: string): Promise<Project> {
  const listing = ["ls-files", "-z", "--cached", "--others", "--exclude-standard"];
  for (const file of (await runProgram("git", listing, { cwd: root })).split("\0"))
    if (file !== "" && existsSync(join(root, file)))
      cpSync(join(root, file), join(folder, file), { verbatimSymlinks: true });
  for (const file of ["team.ts", "simulated-model.ts"])
    cpSync(join(root, "packages/cli/template", file), join(folder, "own", file));
  return {
    folder,
    teamFile: join(folder, "own/team.ts"),
    env: { TRIAD_API_TOKEN: crypto.randomUUID() },
    args: ["start", "/triad/own/team.ts", "--http", "7070", "--data-dir", `${DATA_FOLDER}/data`],
  };
}

/** A project of `triad init` that installs Triad's tarball, and runs `triad generate docker`. */
export async function createProject(
  root: string,
  folder: string,
  manager: "npm" | "pnpm",
  tarballs: string,
): Promise<Project> {
  // `triad init` writes the settings of the package manager that has started it.
  const init = [join(root, "scripts/triad"), "init", folder, "--from", tarballs];
  await runProgram("env", [`npm_config_user_agent=${manager}/`, ...init]);
  const inProject = { cwd: folder };
  await runProgram(manager === "npm" ? "npm" : join(root, "scripts/pnpm"), ["install"], inProject);
  await runProgram(join(folder, "node_modules/.bin/triad"), ["generate", "docker"], inProject);
  const variables = readFileSync(join(folder, "deploy/docker/secrets/triad.env"), "utf8");
  return { folder, teamFile: join(folder, "team.ts"), env: parseEnv(variables) as Variables };
}
