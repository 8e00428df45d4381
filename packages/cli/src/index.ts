/**
 * The command line as a library: `runCli(["status", "--json"])` resolves with the exit code. Also
 * exports the parts that other packages use.
 */

export { readState } from "./supervisor/state-file.ts";
