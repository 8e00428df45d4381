/**
 * The record of a worker: a process that has registered to run steps. "From level 1 on" names the
 * feature level that added a field; older records lack it.
 */

export interface WorkerRecord {
  readonly id: string;
  /** Differs for each start of the process. */
  readonly bootId: string;
  /** Identifies this registration. Assignments under an earlier token are void. */
  readonly token: number;
  /** The hash of its team's declarations. */
  readonly digest: string;
  readonly pid: number;
  readonly threads: number;
  readonly http: string;
  readonly state: "up" | "draining" | "down";
  /** The version of the team that it runs. From level 1 on. */
  readonly version?: string;
  /**
   * Whether its team has input guardrails. Absent if its release does not report that. From level 4
   * on.
   */
  readonly checksMessages?: boolean;
  /** The pools (groups of agents) that it serves. From level 5 on. */
  readonly pools?: readonly string[];
  /**
   * When the worker went down. `isLost` means that it fell silent instead of shutting down in
   * order. From level 2 on.
   */
  readonly down?: { readonly at: number; readonly isLost: boolean };
}
