/**
 * Describes a supervised process: how to start it, and how long it may take to end. Contains
 * nothing specific to Triad's code.
 */
import { CLOSE_MS, DRAIN_MS } from "@triad/protocol/words";

/** The order in which kinds are stopped is STOP_ORDER. */
export type ChildKind = "worker" | "coordinator" | "nats";

/**
 * Workers drain through the coordinators, and the coordinators communicate over NATS. Any other
 * order could lose work.
 */
export const STOP_ORDER: readonly ChildKind[] = ["worker", "coordinator", "nats"];

/** How a process ended that was not stopped on purpose. */
export interface Death {
  /** For people: `exit 1`, `SIGSEGV: a fault in native code`. */
  readonly how: string;
  /**
   * mendable: a restart may help. final: the process reported that a restart would not help. fault:
   * native code crashed.
   */
  readonly kind: "mendable" | "final" | "fault";
}

export interface ChildSpec {
  /** Unique: `c1`, `w2`, `nats`. */
  readonly name: string;
  readonly kind: ChildKind;
  /**
   * Children of one kind, group and pool are interchangeable. Absent: the whole kind is one group.
   */
  readonly group?: string;
  readonly pool?: string;
  readonly command: string;
  /**
   * Evaluated at every start, because flags may change: `--bootstrap`, for example, or a check that
   * the last death requires.
   */
  readonly args: (lastDeath: Death | undefined) => readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /**
   * Whether exit code 0 means that the process has finished its work, as a drained worker has. Then
   * it is not started again.
   */
  readonly mayFinish: boolean;
  /**
   * Number of deaths in a row, from causes that a restart does not fix (EXIT_FINAL, or a fault of
   * native code), after which the child is not restarted. Absent: it is always restarted.
   */
  readonly giveUpAfter?: number;
  /** stdout and stderr are appended to this file. */
  readonly logFile: string;
  /** Time between SIGTERM and SIGKILL. */
  readonly stopMs: number;
}

/**
 * When the whole cluster stops, a worker drains for the default time. The rest is for its last
 * messages and for busy machines.
 */
export const STOP_MS: Readonly<Record<ChildKind, number>> = {
  worker: DRAIN_MS + CLOSE_MS + 3_000,
  coordinator: 6_000,
  nats: 4_000,
};
