/**
 * Passes checkpoints from the leader to the followers that store them. A follower says in its status that it does. Nothing is acknowledged or repeated: a
 * follower that lacks a checkpoint applies the entries.
 *
 * X1: A follower stores a checkpoint only when each follower that computes has reported the same hash. Otherwise a leader that computed wrongly and a follower
 * that copied it would outvote the one that is right.
 */
import { BoundedMap, CanonicalError, type CoordinatorStatus } from "@triad/protocol";
import type { Clock, Sha256 } from "../../ports.ts";
import { type ForeignCheckpoint, readWrites, type StoredForms } from "../../rules/state/checkpoint.ts";
import type { EntrySummary } from "../event-summaries.ts";

/** A larger checkpoint is not sent. */
export const SHARED_BYTES_MAX: number = 16 * 1024 * 1024;

/** A checkpoint on its way. */
export interface SentCheckpoint {
  readonly stateHash: string;
  readonly forms: StoredForms;
  /** Of the entries since the checkpoint before it. */
  readonly entries: readonly EntrySummary[];
}

export interface SharedCheckpoint extends ForeignCheckpoint, SentCheckpoint {}

export interface CheckpointBus {
  publish(checkpoint: SentCheckpoint): void;
  /** The returned function ends the subscription. */
  subscribe(receive: (checkpoint: SentCheckpoint) => void): () => void;
}

export interface ExchangePorts {
  readonly checkpointBus: CheckpointBus;
  readonly clock: Clock;
  readonly sha256: Sha256;
  readonly warn: (message: string, details: object) => void;
  readonly leads: () => boolean;
  readonly offer: (checkpoint: SharedCheckpoint) => void;
}

interface Peer {
  readonly status: CoordinatorStatus;
  readonly atMs: number;
  /** Its last checkpoints, by index. */
  readonly hashes: BoundedMap<string>;
}

/** A coordinator that was silent for longer does not count. */
const STATUS_FRESH_MS = 1_000;
const HASHES_KEPT = 8;

export class CheckpointExchange {
  private readonly ports: ExchangePorts;
  private readonly peers = new Map<string, Peer>();
  /** Since the last checkpoint. Undefined if some are missing. */
  private entries: EntrySummary[] | undefined;
  private unsubscribe: (() => void) | undefined;

  constructor(ports: ExchangePorts) {
    this.ports = ports;
  }

  hear(status: CoordinatorStatus): void {
    const hashes = this.peers.get(status.id)?.hashes ?? new BoundedMap<string>(HASHES_KEPT);
    hashes.set(String(status.checkIndex), status.checkHash, 1);
    this.peers.set(status.id, { status, hashes, atMs: this.ports.clock.monotonicMs() });
  }

  private followers(): readonly Peer[] {
    const nowMs = this.ports.clock.monotonicMs();
    for (const [id, { atMs }] of this.peers) if (nowMs - atMs > STATUS_FRESH_MS) this.peers.delete(id);
    return [...this.peers.values()].filter(({ status }) => status.role !== "leader");
  }

  /** Call this for each entry that was applied here. */
  applied(entry: EntrySummary): void {
    this.entries?.push(entry);
  }

  /** This coordinator has computed a checkpoint. */
  computed(stateHash: string, forms: StoredForms): void {
    const { entries } = this;
    this.clear();
    if (entries === undefined || !this.ports.leads() || forms.bytes.length > SHARED_BYTES_MAX) return;
    if (this.followers().some(({ status }) => status.stores === true)) this.ports.checkpointBus.publish({ stateHash, forms, entries });
  }

  /** The state is at a checkpoint. A coordinator that is alone keeps no summaries. */
  clear(): void {
    this.entries = this.peers.size === 0 ? undefined : [];
  }

  /** Begins or ends to receive the leader's checkpoints. */
  listen(isWanted: boolean): void {
    this.unsubscribe?.();
    this.unsubscribe = isWanted ? this.ports.checkpointBus.subscribe((sent) => this.receive(sent)) : undefined;
  }

  private receive({ stateHash, forms, entries }: SentCheckpoint): void {
    let read: ForeignCheckpoint;
    try {
      read = readWrites(forms, this.ports.sha256);
      if (read.stateHash !== stateHash) throw new CanonicalError("it has another hash");
    } catch (error) {
      if (!(error instanceof CanonicalError)) throw error;
      this.ports.warn("a checkpoint of the leader can't be read", { error: error.message });
      return;
    }
    this.ports.offer({ ...read, entries });
  }

  /** Follows X1. */
  isConfirmed({ index, stateHash }: ForeignCheckpoint): boolean {
    return this.followers().every(({ status, hashes }) => {
      const hash = hashes.get(String(index));
      return hash === undefined ? status.stores === true : hash === stateHash;
    });
  }
}
