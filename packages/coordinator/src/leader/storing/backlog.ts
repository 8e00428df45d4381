/**
 * Decides when a committed entry is applied. Usually that is at once. In a busy cluster, a follower at which nobody reads holds routine entries back, and stores
 * the leader's checkpoint in their place. They are in its log either way, so nothing depends on that checkpoint: in any doubt, the follower applies them.
 *
 * B1: Entries are applied in order. A checkpoint is stored only if it follows this coordinator's last one, and its last entry is committed here. It replaces only
 * routine entries, because others also change what lies outside the state, such as the directory of members.
 * B2: storing-choice.ts decides whether the next checkpoint is awaited or computed.
 * B3: While no entry comes, the backlog is applied. The leader may be gone, and the backlog must not delay its successor.
 * B4: A backlog is applied in slices, so that this coordinator keeps voting and acknowledging. Only a change of the members does not wait.
 */
import { type Command, isRoutineEntry } from "@triad/protocol";
import type { Clock } from "../../ports.ts";
import type { Entry } from "../../raft/types.ts";
import type { Checkpointable } from "../../rules/state/checkpoint.ts";
import type { CheckpointExchange, SharedCheckpoint } from "./checkpoint-exchange.ts";
import type { StoringChoice } from "./storing-choice.ts";

/** These only advance tasks. Keys, teams, workers and settings must be known at once, because every request depends on them. */
const ROUTINE: ReadonlySet<Command["type"]> = new Set<Command["type"]>([
  ...(["OpenTask", "NoteRequest", "StartTask", "StartSlot", "Assign", "EndTask", "NoticesSent", "Tick"] as const),
  ...(["StepFinished", "StepFailed", "StepWaits", "EffectIntended", "EffectDone", "EffectResolved"] as const),
]);

export const isRoutine = ({ type }: Command): boolean => ROUTINE.has(type);

/** After a read, a follower applies all entries for this long. So only the first of several reads waits for the backlog. */
export const READER_MS = 5_000;
/** A checkpoint that takes longer is given up. The network may be too slow for it, so the follower then applies all entries for PAUSE_MS. */
export const LATE_MS = 2_500;
export const PAUSE_MS = 30_000;
/** B3: the backlog is looked at this often. Looks are counted instead of time, because this process itself may have stood still. */
const LOOK_MS = 40;
const QUIET_LOOKS = 3;
/** After so many looks without an entry, the cluster is not busy any more. */
const IDLE_LOOKS = 25;
/** B4 */
const SLICE_MS = 10;
const OFFERS_KEPT = 2;

export interface BacklogPorts {
  readonly clock: Clock;
  readonly state: Checkpointable;
  readonly exchange: Pick<CheckpointExchange, "listen" | "isConfirmed">;
  readonly choice: StoringChoice;
  /** The end of the log when this process started. The leader has sent the checkpoints up to here long ago. */
  readonly replayedTo: number;
  readonly apply: (entry: Entry) => void;
  /** `term` is that of the checkpoint's last entry. */
  readonly adopt: (checkpoint: SharedCheckpoint, term: number) => void;
  /** Called after the state may have advanced. */
  readonly advanced: () => void;
  readonly warn: (message: string, details: object) => void;
}

export class Backlog {
  private readonly ports: BacklogPorts;
  private entries: Entry[] = [];
  private offers: SharedCheckpoint[] = [];
  /** Entries up to this index can't wait. */
  private neededTo = 0;
  private urgent = 0;
  /** Since when this follower waits for the next checkpoint. Undefined if it computes that one. */
  private awaitedSinceMs: number | undefined;
  private quietLooks = 0;
  private cancelLook: (() => void) | undefined;
  private isSliceDue = false;
  private isStopped = false;

  constructor(ports: BacklogPorts) {
    this.ports = ports;
    ports.choice.onChange(() => this.chosen());
  }

  /** The index of the last committed entry that is not routine. */
  get urgentIndex(): number {
    return this.urgent;
  }

  /** Takes committed entries, and applies those that can't wait. */
  add(entries: readonly Entry[]): void {
    this.quietLooks = 0;
    let atOnce = entries.length;
    for (const entry of entries) {
      this.entries.push(entry);
      if (entry.type !== "EntryNormal") atOnce = this.entries.length;
      if (!isRoutineEntry(entry.data)) this.neededTo = Math.max(this.neededTo, entry.index);
      // The empty entry of a new leader changes nothing that a request depends on.
      if (entry.data.length > 0 && !isRoutineEntry(entry.data)) this.urgent = entry.index;
    }
    this.neededTo = Math.max(this.neededTo, this.ports.replayedTo);
    this.work(atOnce);
  }

  offer(checkpoint: SharedCheckpoint): void {
    this.offers = [...this.offers, checkpoint].slice(-OFFERS_KEPT);
    this.soon();
  }

  /** Somebody waits for the state at this index. */
  need(index: number): void {
    this.neededTo = Math.max(this.neededTo, index);
    this.soon();
  }

  /** Somebody reads the state. Returns the last index that is known to be committed. */
  read(): number {
    this.ports.choice.applyFor(READER_MS);
    return this.entries.at(-1)?.index ?? 0;
  }

  /** The state is at a checkpoint, which has this many bytes unless it came as a snapshot. Decides how it gets to the next one. */
  reached(bytes: number | undefined): void {
    this.awaitedSinceMs = this.ports.choice.reached(bytes) ? this.ports.clock.monotonicMs() : undefined;
  }

  /** A snapshot replaced the state. */
  restored(): void {
    const { index } = this.ports.state.applied;
    this.entries = this.entries.filter((entry) => entry.index > index);
    this.reached(undefined);
  }

  stop(): void {
    this.isStopped = true;
    this.cancelLook?.();
    this.ports.choice.roleChanged(false);
  }

  private chosen(): void {
    this.awaitedSinceMs = undefined;
    this.offers = [];
    this.ports.exchange.listen(this.ports.choice.isStoring);
    this.soon();
  }

  private soon(): void {
    if (this.isSliceDue || this.entries.length === 0) return;
    this.isSliceDue = true;
    this.ports.clock.soon(() => {
      this.isSliceDue = false;
      this.work(0);
    });
  }

  /** Applies what is due: `atOnce` entries, and more for the time of a slice. Follows B4. */
  private work(atOnce: number): void {
    if (this.isStopped) return;
    const { clock, apply, advanced } = this.ports;
    this.adoptOffers();
    const endMs = clock.monotonicMs() + SLICE_MS;
    let done = 0;
    for (let next = this.entries[0]; next !== undefined && this.isDue(next); next = this.entries[0]) {
      if (done++ >= atOnce && clock.monotonicMs() >= endMs) {
        this.soon();
        break;
      }
      this.entries.shift();
      try {
        apply(next);
      } catch (error) {
        this.isStopped = true; // The process ends. Until then, no later entry may be applied.
        throw error;
      }
    }
    advanced();
    if (this.ports.choice.isStoring) this.cancelLook ??= clock.schedule(LOOK_MS, () => this.look());
  }

  private isDue({ index }: Entry): boolean {
    return this.awaitedSinceMs === undefined || index <= this.neededTo || this.quietLooks >= QUIET_LOOKS;
  }

  /** Follows B1. */
  private adoptOffers(): void {
    const { state, exchange, adopt } = this.ports;
    for (let [offer] = this.offers; offer !== undefined && this.awaitedSinceMs !== undefined; [offer] = this.offers) {
      const { index } = offer;
      if (index > state.applied.index) {
        if (offer.previous !== state.checkpoint.stateHash) {
          this.awaitedSinceMs = undefined; // The awaited one was lost, or the leader's state differs.
          return;
        }
        const place = index - (this.entries[0]?.index ?? 0);
        const last = this.entries[place];
        if (last?.index !== index || this.urgent > state.applied.index || !exchange.isConfirmed(offer)) return;
        this.entries.splice(0, place + 1);
        adopt(offer, last.term);
      }
      this.offers = this.offers.filter((other) => other !== offer);
    }
  }

  private look(): void {
    this.cancelLook = undefined;
    this.quietLooks++;
    if (this.quietLooks >= IDLE_LOOKS) this.ports.choice.idle();
    const waitedMs = this.ports.clock.monotonicMs() - (this.awaitedSinceMs ?? Number.POSITIVE_INFINITY);
    if (waitedMs > LATE_MS && this.entries.length > 0 && this.quietLooks < QUIET_LOOKS) {
      this.ports.warn("the leader's checkpoint did not come in time; this follower applies all entries for a while", { waitedMs });
      this.ports.choice.applyFor(PAUSE_MS);
    }
    this.work(0);
  }
}
