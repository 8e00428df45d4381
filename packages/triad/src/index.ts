/**
 * Triad in one package: functions to define teams, the client for a cluster, and `startTriad`,
 * which runs a team within a program. The package also brings the command `triad`.
 *
 * ```ts
 * import { defineAgent, defineTeam, startTriad, TriadClient } from "triad";
 * ```
 */
export type * from "@triad/agent-worker";
// Both packages export this name. This one is for `turn.call`.
export type { CallOptions } from "@triad/agent-worker";
export { defineAgent, defineTeam, defineTool, recall, remember } from "@triad/agent-worker";
export { type StartOptions, startTriad, type Triad } from "@triad/cli/start";
export type * from "@triad/client";
export {
  chatHandler,
  chatListener,
  Task,
  TaskFailedError,
  TriadClient,
  TriadError,
} from "@triad/client";
