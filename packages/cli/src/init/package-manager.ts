/**
 * The files and commands that a new project needs for the package manager (npm, pnpm or yarn) that
 * runs `triad init`.
 */

export interface PackageManager {
  /** Its own files in the project, by name. */
  readonly files: Readonly<Record<string, string>>;
  /** Commands that install the project, test it, and run a program of a dependency. */
  readonly install: string;
  readonly test: string;
  readonly run: string;
}

/**
 * The dependencies with an install script. They contain the built program, so the script has
 * nothing to do.
 */
const SCRIPTS_WITHOUT_USE = ["lmdb", "msgpackr-extract"];

/**
 * @param agent the environment variable `npm_config_user_agent`, such as
 *   `pnpm/12.21.0 npm/? node/v26.10.0 linux x64`
 * @param triad the project's dependency on Triad
 */
export function packageManagerOf(agent: string, triad: string): PackageManager {
  const [, name = "npm"] = /^(pnpm|yarn)\//.exec(agent) ?? [];
  if (name === "npm") return { files: {}, install: "npm install", test: "npm test", run: "npx" };
  const commands = { install: `${name} install`, test: `${name} test`, run: name };
  // Yarn 1 refuses an old Node, for which the `triad` command brings its own. Unlike the flag, the
  // variable also reaches the build of a git dependency.
  if (agent.startsWith("yarn/1.") && !agent.includes(` node/${process.version} `))
    commands.install = "YARN_IGNORE_ENGINES=true yarn install";
  // Without its own lockfile, yarn takes the folder for a part of a project around it.
  if (name === "yarn") return { ...commands, files: { "yarn.lock": "" } };
  // pnpm runs only the install scripts that the project allows, and fails if it does not decide
  // about one.
  const allowed = [
    ...SCRIPTS_WITHOUT_USE.map((dependency) => `  ${dependency}: false`),
    ...(/^[^#]+#[0-9a-f]{40}$/.test(triad) ? [`  triad@${triad}: true`] : []),
  ];
  return { ...commands, files: { "pnpm-workspace.yaml": `allowBuilds:\n${allowed.join("\n")}\n` } };
}
