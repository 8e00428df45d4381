/**
 * Carries checkpoints over the connection for snapshots. A checkpoint has some megabytes. Its pieces leave over a tenth of a second, because between two
 * nats-servers they share a connection with Raft's heartbeats.
 *
 * The whole is: the length of a JSON text, that text with `stateHash`, `ends` and `entries`, and the bytes of the records. Each piece begins with the CRC-32 of the first two parts,
 * the length of the whole, and the piece's offset in it. The records have their SHA-256 in the text. These numbers have 32 bits, little-endian.
 */
import { crc32 } from "node:zlib";
import type { Subjects } from "@triad/protocol";
import { type CheckpointBus, type SentCheckpoint, SHARED_BYTES_MAX } from "../leader/storing/checkpoint-exchange.ts";
import type { Clock } from "../ports.ts";
import type { NatsLink } from "./nats-link.ts";

const HEADER_BYTES = 12;
const PIECE_BYTES = 128 * 1024;
const WHOLE_BYTES_MAX = 2 * SHARED_BYTES_MAX;
const BURSTS = 10;
const BURST_MS = 10;

export function natsCheckpointBus(link: NatsLink, subjects: Subjects, clock: Clock, dropped: () => void): CheckpointBus {
  const subject = subjects.checkpoint(0);
  let cancel: (() => void) | undefined;
  const send = (pieces: Uint8Array[], atOnce: number): void => {
    if (!link.connected) return;
    for (const piece of pieces.splice(0, atOnce)) link.connection.publish(subject, piece);
    if (pieces.length > 0) cancel = clock.schedule(BURST_MS, () => send(pieces, atOnce));
  };
  return {
    publish(checkpoint) {
      cancel?.();
      const pieces = piecesOf(checkpoint);
      // The dispatches of this iteration leave first.
      cancel = clock.schedule(0, () => send(pieces, Math.ceil(pieces.length / BURSTS)));
    },
    subscribe(receive) {
      const joiner = new PieceJoiner(receive, dropped);
      const subscription = link.connection.subscribe(subject, { callback: (error, { data }) => void (error ?? joiner.add(data)) });
      return () => subscription.unsubscribe();
    },
  };
}

export function piecesOf({ forms: { bytes, ends }, stateHash, entries }: SentCheckpoint): Uint8Array[] {
  const json = Buffer.from(`....${JSON.stringify({ stateHash, ends, entries })}`);
  json.writeUInt32LE(json.length - 4);
  const sum = crc32(json);
  const pieces: Uint8Array[] = [];
  let offset = 0;
  for (const part of [json, bytes]) {
    for (let start = 0; start < part.length; start += PIECE_BYTES) {
      const content = part.subarray(start, start + PIECE_BYTES);
      const piece = Buffer.allocUnsafe(HEADER_BYTES + content.length);
      piece.writeUInt32LE(sum, 0);
      piece.writeUInt32LE(json.length + bytes.length, 4);
      piece.writeUInt32LE(offset, 8);
      piece.set(content, HEADER_BYTES);
      pieces.push(piece);
      offset += content.length;
    }
  }
  return pieces;
}

/** Joins pieces in their order. A checkpoint with a gap is ignored: pieces may be lost, and a subscription may begin between two. */
export class PieceJoiner {
  private readonly receive: (checkpoint: SentCheckpoint) => void;
  private readonly dropped: () => void;
  private open: { readonly whole: Buffer; readonly sum: number; filled: number } | undefined;

  constructor(receive: (checkpoint: SentCheckpoint) => void, dropped: () => void) {
    this.receive = receive;
    this.dropped = dropped;
  }

  add(data: Uint8Array): void {
    const piece = Buffer.from(data.buffer, data.byteOffset, data.length);
    const content = piece.subarray(HEADER_BYTES);
    const [sum = 0, length = 0, offset = 0] = content.length === 0 ? [] : [0, 4, 8].map((at) => piece.readUInt32LE(at));
    if (length < 4 || length > WHOLE_BYTES_MAX || offset + content.length > length) {
      this.dropped();
      return;
    }
    if (offset === 0) this.open = { whole: Buffer.allocUnsafeSlow(length), sum, filled: 0 };
    const { open } = this;
    if (open?.sum !== sum || open.filled !== offset || open.whole.length !== length) return;
    open.whole.set(content, offset);
    open.filled += content.length;
    if (open.filled < length) return;
    this.open = undefined;
    const checkpoint = parsed(open.whole, sum);
    if (checkpoint === undefined) this.dropped();
    else this.receive(checkpoint);
  }
}

/** Only coordinators may publish here. So their summaries are trusted like their entries, once the checksum is right. */
function parsed(whole: Buffer, sum: number): SentCheckpoint | undefined {
  const end = 4 + whole.readUInt32LE(0);
  if (crc32(whole.subarray(0, end)) !== sum) return undefined;
  try {
    const { stateHash, ends, entries } = JSON.parse(whole.toString("utf8", 4, end));
    return Array.isArray(ends) && Array.isArray(entries) ? { forms: { bytes: whole.subarray(end), ends }, stateHash, entries } : undefined;
  } catch {
    return undefined; // The caller counts it as invalid.
  }
}
