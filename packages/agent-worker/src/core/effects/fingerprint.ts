/**
 * Writes and compares the fingerprint of a call, which the log stores as `like`. With it, a replay
 * finds a record although the input differs a little. It has these parts, without separators:
 *
 * 1. One letter: IDENTIFIED if the call has an `id`, POSSIBLE_REPEAT, or else PLAIN.
 * 2. The digest of the input, without the values that the step made itself.
 * 3. The version of the code. Up to release 0.8.0, only prompts and questions had it.
 *
 * Up to release 1.1.0, prompts and questions had a fourth part, which is ignored.
 */
import { readShortVersion, SHORT_VERSION_LENGTH } from "@triad/protocol/internal";

const DIGEST_LENGTH = 27;
/** Without a version, the code may have been edited. */
const NO_VERSION = "-".repeat(SHORT_VERSION_LENGTH);
const IDENTIFIED = "i";
const PLAIN = "p";
const POSSIBLE_REPEAT = "s";

export function encodeLike(parts: {
  readonly isIdentified: boolean;
  readonly digest: string;
  /** Version of the team's code. */
  readonly version?: string | undefined;
}): string {
  const { isIdentified, digest, version = NO_VERSION } = parts;
  const prefix = isIdentified ? IDENTIFIED : PLAIN;
  return prefix + digest.slice(0, DIGEST_LENGTH) + version.slice(0, SHORT_VERSION_LENGTH);
}

/** Marks a call that may be a recorded one with another input. */
export function addRepeatMark(like: string): string {
  return POSSIBLE_REPEAT + like.slice(1);
}

/** Removes that mark, for a run that must find what differs between runs. */
export function withoutRepeatMark<T extends { readonly like?: string }>(record: T): T {
  return record.like?.[0] === POSSIBLE_REPEAT
    ? { ...record, like: PLAIN + record.like.slice(1) }
    : record;
}

const readDigest = (like: string): string => like.slice(1, 1 + DIGEST_LENGTH);

/** Whether the call has an id. */
export const isIdentified = (like: string | undefined): boolean => like?.[0] === IDENTIFIED;

export const isPossibleRepeat = (like: string | undefined): boolean =>
  like?.[0] === POSSIBLE_REPEAT;

/** Whether this version of the code has made the record. */
export function compareVersion(
  like: string | undefined,
  version: string = NO_VERSION,
): "same" | "other" | "unknown" {
  const recorded = readShortVersion(like ?? "");
  if (recorded === "") return "unknown";
  return recorded === version.slice(0, SHORT_VERSION_LENGTH) ? "same" : "other";
}

/** This function and the next one compare the `like` of two calls. */
export const hasSameVersion = (a: string | undefined, b: string | undefined): boolean =>
  readShortVersion(a ?? "") === readShortVersion(b ?? "");

export const hasSameStableInput = (a: string | undefined, b: string | undefined): boolean =>
  a !== undefined && b !== undefined && readDigest(a) === readDigest(b);

/** Whether `like` was made of this digest. */
export const hasLikeDigest = (like: string | undefined, digest: string): boolean =>
  readDigest(like ?? "") === digest.slice(0, DIGEST_LENGTH);

/** A call and a record that share one of these texts belong together. */
export function listIdentities({
  name,
  inputDigest,
  like = "",
}: Digests & { name: string }): readonly string[] {
  const digests = isIdentified(like) ? [inputDigest] : [inputDigest, readDigest(like)];
  return digests.map((digest) => `${digest} ${name}`);
}

interface Digests {
  readonly inputDigest: string;
  readonly like?: string;
}

/**
 * Whether two calls have the same input, apart from values that their steps made themselves. An id
 * does not count: another run may use it for another call.
 */
export function hasSameInput(
  record: Digests,
  call: Digests & { readonly plainDigest?: string },
): boolean {
  if (!isIdentified(record.like) && record.inputDigest === (call.plainDigest ?? call.inputDigest))
    return true;
  return hasSameStableInput(record.like, call.like);
}
