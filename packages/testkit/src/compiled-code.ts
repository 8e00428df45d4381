/** Saves the compiled code of Triad's packages before many processes need it. Node saves it only when a process exits, so each of them would compile all of it. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";

/** Everything that the processes of a cluster load at their start. */
const LOAD = `await Promise.all(["@triad/coordinator/main", "@triad/agent-worker/main", "@triad/agent-worker", "./src/program.ts", "./src/commands/coordinator.ts", "./src/commands/worker.ts", "./src/commands/up.ts"].map((name) => import(name)));
process.exit(0);`;

/** For the environment of `triad dev`. It loads with other flags of V8, so its compiled code would replace that of all other processes, and be useless to them. */
export const KEEP_COMPILED_CODE: Readonly<Record<string, string>> = { NODE_COMPILE_CACHE_READONLY: "1" };

/** `packages` is the folder with the packages; `env` names the folder for the compiled code in NODE_COMPILE_CACHE. */
export function saveCompiledCode(packages: string, env: NodeJS.ProcessEnv): void {
  execFileSync(process.execPath, ["--input-type=module", "-e", LOAD], { cwd: join(packages, "cli"), env });
}
