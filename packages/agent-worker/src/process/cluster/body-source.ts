/**
 * Reads large outputs of earlier steps in chunks, from any coordinator. Checks the hash of each
 * chunk, and the whole against its reference.
 */
import {
  joinBody,
  limits,
  Semaphore,
  type StoredBody,
  TriadError,
  untilAnswered,
} from "@triad/protocol";
import type { Bus, Clock } from "../../ports.ts";
import { sha256 } from "../../sha256.ts";
import type { CoordinatorDirectory } from "./coordinator-directory.ts";

/** A coordinator that lacks a chunk asks the others before it answers. */
const SEARCH_MS = 2_500;
/** For one chunk. Long enough for an election. After that, the step gets an error. */
const READ_MS = 10_000;
/** The replay of a large step may ask for thousands of results together. */
const READS_AT_ONCE = 16;

/**
 * The returned function
 * @throws TriadError TRIAD_BODY_UNAVAILABLE if a chunk can't be read in time
 */
export function bodySource(
  bus: Bus,
  clock: Clock,
  directory: CoordinatorDirectory,
): (body: StoredBody) => Promise<string> {
  const reads = new Semaphore(READS_AT_ONCE);
  return async (body) => {
    const chunks = new Map<string, Uint8Array>();
    for (const name of new Set(body.chunks))
      chunks.set(name, await reads.run(() => readChunk(name)));
    const whole = joinBody(body, chunks, sha256);
    if (whole === undefined)
      throw new TriadError(
        "TRIAD_BODY_UNAVAILABLE",
        "the chunks of an output do not match its reference",
      );
    return new TextDecoder("utf-8", { ignoreBOM: true }).decode(whole);
  };

  function readChunk(hash: string): Promise<Uint8Array> {
    return untilAnswered({
      clock,
      withinMs: () => READ_MS + directory.paceMs,
      silence: directory.silence(clock, SEARCH_MS),
      whom: directory.createRotation(),
      ask: async (coordinator) => {
        const answer = await bus.request(
          directory.subjects.chunk(coordinator),
          { kind: "chunkGet", hash, scope: "anywhere" },
          limits.LATE_ANSWER_MS,
        );
        const isFound =
          answer.kind === "reply" &&
          answer.message.kind === "chunk" &&
          sha256(answer.message.bytes) === hash;
        return isFound ? { kind: "answer", value: answer.message.bytes } : { kind: "again" };
      },
      late: () =>
        new TriadError(
          "TRIAD_BODY_UNAVAILABLE",
          "a chunk of an output could not be read from any coordinator",
          { hash },
        ),
    });
  }
}
