/**
 * Encodes and decodes messages between processes. Every frame is a msgpack array: [version, id,
 * causation, deadlineAt, message]. An invalid frame throws TRIAD_FRAME_INVALID with the reason. It
 * is counted, logged and dropped, never applied. Frames are scanned before they are decoded, so
 * that a false length costs nothing.
 */
import { Packr } from "msgpackr";
import { TriadError } from "../errors.ts";
import {
  DISPATCH_BODY_BYTES_MAX,
  FRAME_BYTES_MAX,
  FRAME_CONTAINERS_MAX,
  FRAME_DEPTH_MAX,
} from "../limits.ts";
import { isDispatchBody, isHotMessage } from "./hot-checks.ts";
import { type DispatchBody, dispatchBodySchema, type Message, messageSchema } from "./messages.ts";
import { scanMsgpack } from "./msgpack-scan.ts";

export const ENVELOPE_VERSION = 1;

export interface EnvelopeHeader {
  /** Id of this message. Empty if nobody refers to it. */
  readonly id: string;
  /** Id of the message that caused it. */
  readonly causation?: string;
  /** Wall clock, in milliseconds since the epoch. After this time, nobody waits for an answer. */
  readonly deadlineAt?: number;
}

export interface Envelope extends EnvelopeHeader {
  readonly message: Message;
}

export const packr: Packr = new Packr({
  useRecords: false,
  mapsAsObjects: true,
  variableMapSize: true,
  int64AsType: "number",
});

export const invalid = (reason: string, details?: unknown): TriadError =>
  new TriadError("TRIAD_FRAME_INVALID", `frame refused: ${reason}`, details);

/** msgpackr keeps the strings of the last message until it decodes another one. */
export function clearDecoder(): void {
  packr.unpack(packr.pack(null));
}

/** Encodes one frame. Throws TRIAD_FRAME_TOO_LARGE above FRAME_BYTES_MAX. */
export function encodeMessage(message: Message, header: Partial<EnvelopeHeader> = {}): Uint8Array {
  const bytes = packr.pack([
    ENVELOPE_VERSION,
    header.id ?? "",
    header.causation ?? null,
    header.deadlineAt ?? null,
    message,
  ]);
  if (bytes.length > FRAME_BYTES_MAX) {
    throw new TriadError(
      "TRIAD_FRAME_TOO_LARGE",
      `a ${message.kind} message has ${bytes.length} bytes; at most ${FRAME_BYTES_MAX} are allowed`,
    );
  }
  return bytes;
}

/** Takes the place of a frame's bytes within one process. */
class Unencoded {
  readonly message: Message;
  constructor(message: Message) {
    this.message = message;
  }
}

/**
 * Like {@link encodeMessage}, but for a given connection. If the connection stays within this
 * process, the most frequent messages are passed on without encoding. Only {@link decodeMessage}
 * can then read the result, and the sender must not change the message any more.
 */
export function frameFor(connection: object, message: Message): Uint8Array {
  const isPassed =
    "isInProcess" in connection && (BROADCASTS.has(message.kind) || isHotMessage(message));
  return isPassed ? (new Unencoded(message) as unknown as Uint8Array) : encodeMessage(message);
}

/** Broadcasts. They are safe to pass unencoded: most have no listener, and none reaches the log. */
const BROADCASTS: ReadonlySet<Message["kind"]> = new Set(["live", "decisions", "commit"]);

export function unpackChecked(bytes: Uint8Array, bytesMax: number): unknown {
  if (bytes.length > bytesMax)
    throw invalid(`${bytes.length} bytes; at most ${bytesMax} are allowed`);
  const verdict = scanMsgpack(bytes, FRAME_DEPTH_MAX, FRAME_CONTAINERS_MAX);
  if (!verdict.ok) throw invalid(verdict.reason);
  try {
    return packr.unpack(bytes);
  } catch (cause) {
    throw new TriadError("TRIAD_FRAME_INVALID", "frame refused: not decodable", undefined, {
      cause,
    });
  }
}

function checkedMessage(body: unknown): Message {
  if (isHotMessage(body)) return body;
  const parsed = messageSchema.safeParse(body);
  if (!parsed.success)
    throw invalid("unknown or invalid message", firstIssues(parsed.error.issues));
  return parsed.data;
}

/**
 * Decodes a frame and checks every field, but not those of proposed commands (log-entries.ts). Throws
 * TRIAD_FRAME_INVALID. Byte fields are views into `bytes`.
 */
export function decodeMessage(bytes: Uint8Array): Envelope {
  if (bytes instanceof Unencoded) return { id: "", message: bytes.message };
  const parts = unpackChecked(bytes, FRAME_BYTES_MAX);
  if (!Array.isArray(parts) || parts.length !== 5) throw invalid("not an envelope");
  const [version, id, causation, deadlineAt, body] = parts as unknown[];
  if (version !== ENVELOPE_VERSION) throw invalid(`envelope version ${String(version)}`);
  if (typeof id !== "string" || id.length > 128) throw invalid("bad id");
  if (causation !== null && (typeof causation !== "string" || causation.length > 128))
    throw invalid("bad causation");
  if (
    deadlineAt !== null &&
    !(typeof deadlineAt === "number" && Number.isSafeInteger(deadlineAt) && deadlineAt >= 0)
  ) {
    throw invalid("bad deadline");
  }
  const message = checkedMessage(body);
  return {
    id,
    ...(causation === null ? {} : { causation: causation as string }),
    ...(deadlineAt === null ? {} : { deadlineAt: deadlineAt as number }),
    message,
  };
}

/** Encodes the part of a dispatch that only the thread with the step reads. */
export function encodeDispatchBody(body: DispatchBody): Uint8Array {
  return packr.pack(body);
}

/**
 * Decodes that part and checks every field. Throws TRIAD_FRAME_INVALID. Byte fields are views into
 * `bytes`.
 */
export function decodeDispatchBody(bytes: Uint8Array): DispatchBody {
  const value = unpackChecked(bytes, DISPATCH_BODY_BYTES_MAX);
  if (isDispatchBody(value)) return value;
  const parsed = dispatchBodySchema.safeParse(value);
  if (!parsed.success)
    throw invalid("not the body of a dispatch", firstIssues(parsed.error.issues));
  return parsed.data;
}

export function firstIssues(
  issues: readonly { readonly path: readonly PropertyKey[]; readonly message: string }[],
): readonly string[] {
  return issues.slice(0, 8).map((issue) => `${issue.path.map(String).join(".")}: ${issue.message}`);
}
