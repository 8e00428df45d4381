/** Cuts live text into pieces that each fit a message. */
import { limits } from "@triad/protocol";

/** One UTF-16 unit takes at most three bytes in UTF-8. */
const LENGTH_MAX = Math.floor(limits.DELTA_BYTES_MAX / 3);

export function* splitDelta(text: string): Generator<string> {
  for (let at = 0; at < text.length; ) {
    let end = Math.min(text.length, at + LENGTH_MAX);
    // Do not split a surrogate pair.
    if (end < text.length && isHighSurrogate(text.charCodeAt(end - 1))) end--;
    yield text.slice(at, end);
    at = end;
  }
}

function isHighSurrogate(code: number): boolean {
  return code >= 0xd800 && code <= 0xdbff;
}
