/**
 * Snapshot transfer as the Raft driver uses it: the sender and the receiver on one bus, and the two
 * steps that install a received state.
 */
import type { Message, Snapshot } from "../../raft/types.ts";
import type { SnapshotCarrier } from "../driver/ports.ts";
import type { SnapshotBus } from "./ports.ts";
import { decodeSnapshotFrame } from "./snapshot-frame.ts";
import { SnapshotReceiver, type SnapshotReceiverOptions } from "./snapshot-receiver.ts";
import { SnapshotSender, type SnapshotSenderOptions } from "./snapshot-sender.ts";

export interface SnapshotServiceOptions extends SnapshotReceiverOptions, SnapshotSenderOptions {
  readonly bus: SnapshotBus;
  /** Whose frames are accepted now. */
  readonly isPeer: (id: number) => boolean;
  readonly parseMembership: Parameters<typeof decodeSnapshotFrame>[2];
  readonly onFrameDropped: () => void;
  /** Marks the received state on disk as the next one. */
  readonly stage: (snapshot: Snapshot) => void;
  /** Replaces the applied state with it. */
  readonly install: (snapshot: Snapshot) => Promise<void>;
}

export class SnapshotService implements SnapshotCarrier {
  readonly #options: SnapshotServiceOptions;
  readonly #sender: SnapshotSender;
  readonly #receiver: SnapshotReceiver;

  constructor(options: SnapshotServiceOptions) {
    this.#options = options;
    this.#sender = new SnapshotSender(options);
    this.#receiver = new SnapshotReceiver(options);
  }

  start(): void {
    const { bus, cluster, self, isPeer, parseMembership, onFrameDropped } = this.#options;
    bus.onFrame((bytes) => {
      const decoded = decodeSnapshotFrame(bytes, { cluster, to: self }, parseMembership);
      if (decoded === undefined || decoded.from === self || !isPeer(decoded.from)) {
        onFrameDropped();
        return;
      }
      const { from, frame } = decoded;
      if (frame.kind === "offer" || frame.kind === "chunk") this.#receiver.receive(from, frame);
      else this.#sender.receive(from, frame);
    });
  }

  stop(): void {
    this.#sender.stop();
    this.#receiver.stop();
  }

  /** See {@link SnapshotSender.heldIndex}. */
  get heldIndex(): number {
    return this.#sender.heldIndex;
  }

  /** How much of an image was sent to a peer, or undefined if there is no transfer. */
  transferTo(peer: number): { readonly bytes: number; readonly bytesTotal: number } | undefined {
    return this.#sender.transferTo(peer);
  }

  send(message: Message): void {
    this.#sender.send(message);
  }

  holds(snapshot: Snapshot): boolean {
    return this.#receiver.holds(snapshot);
  }

  stage(snapshot: Snapshot): void {
    this.#receiver.taken();
    this.#options.stage(snapshot);
  }

  install(snapshot: Snapshot): Promise<void> {
    return this.#options.install(snapshot);
  }
}
