/**
 * The public API of this package: starting a coordinator as a process. The export `./offline` reads
 * a coordinator's log offline.
 */
export { runCoordinatorProcess } from "./main.ts";
