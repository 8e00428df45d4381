/** The record type of a worker. The other record types are in records.ts. */

export interface WorkerRecord {
  readonly id: string;
  readonly bootId: string;
  readonly token: number;
  readonly digest: string;
  readonly pid: number;
  readonly threads: number;
  readonly http: string;
  readonly state: "up" | "draining" | "down";
  /** The version of the team that it runs. From level 1 on. */
  readonly version?: string;
  /**
   * Whether its team has guardrails for messages. Absent if it knows no checks. From level 4 on.
   */
  readonly checksMessages?: boolean;
  /** As in RegisterWorker. From level 5 on. */
  readonly pools?: readonly string[];
  /** Log time since when it is down, and whether it went without a word. From level 2 on. */
  readonly down?: { readonly at: number; readonly isLost: boolean };
}
