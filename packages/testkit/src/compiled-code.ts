/**
 * Saves the compiled code of the bundles before many processes need it. Node saves it only when a
 * process exits, and tests kill most of theirs.
 */
import { execFileSync } from "node:child_process";

/** All bundles but that of the command line, which would run. */
const LOAD = `for (const file of fs.globSync("*.mjs")) if (!/^(?:hook|cli-src-main)/.test(file)) await import("./" + file);
process.exit(0);`;

/**
 * For the environment of `triad dev`. It loads with other flags of V8, so its compiled code would
 * replace that of all other processes, and be useless to them.
 */
export const KEEP_COMPILED_CODE: Readonly<Record<string, string>> = {
  NODE_COMPILE_CACHE_READONLY: "1",
};

export function saveCompiledCode(bundles: string, env: NodeJS.ProcessEnv): void {
  execFileSync(process.execPath, ["--input-type=module", "-e", LOAD], { cwd: bundles, env });
}
