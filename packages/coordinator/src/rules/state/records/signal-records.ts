/** Record types for signals. From level 5 on. The other record types are in records.ts. */

export interface SignalRecord {
  /** Stands for its name in its space. */
  readonly id: string;
  /** The number of the command that brought it. */
  readonly seq: number;
  /** JSON text. */
  readonly data: string;
  readonly who?: string;
}

export interface KeptSignal {
  readonly seq: number;
  readonly digest: string;
  readonly bytes: number;
  /** Log time, like `until`. */
  readonly at: number;
  readonly until: number;
}

/** The signals of one name without their data, oldest first. */
export interface SignalNameRecord {
  readonly kept: readonly KeptSignal[];
}

/** What a space keeps. */
export interface SignalTotalsRecord {
  readonly signals: number;
  readonly bytes: number;
}

/** Leads from a name to an effect that waits for it. */
export interface SignalWaiterRecord {
  readonly task: string;
  readonly step: number;
  readonly member: number;
  readonly n: number;
  /** See SignalWait. */
  readonly after: number;
}

export type SignalRecords =
  | SignalRecord
  | SignalNameRecord
  | SignalTotalsRecord
  | SignalWaiterRecord;
