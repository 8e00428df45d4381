/** Record types for the outbox. The other record types are in records.ts. */

export interface OutboxMessageRecord {
  readonly task: string;
  /** The number of the task's event. */
  readonly event: number;
}

export interface OutboxRecord {
  /** The oldest message that is kept, and the one that will be next. */
  readonly first: number;
  readonly next: number;
  /** Digest of the address → the first message that it still needs. */
  readonly addresses: Readonly<Record<string, number>>;
}

export type OutboxRecords = OutboxMessageRecord | OutboxRecord;
