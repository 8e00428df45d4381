/**
 * The command line as a library: `runCli(["status", "--json"])` resolves with the exit code. Also
 * exports the parts that other packages use.
 */

export { ClusterFiles } from "./cluster/cluster-files.ts";
export { stopCluster } from "./cluster/stop-cluster.ts";
export { runCli } from "./program.ts";
export { type ChildState, readState, type SupervisorState } from "./supervisor/state-file.ts";
export { EXIT } from "./terminal/exit-code.ts";
