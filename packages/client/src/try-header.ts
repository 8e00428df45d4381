/** Creates the header `triad-try`, by which a coordinator recognises the retries of one request. */

/** Returns the header for the next try of one request. */
export type TryHeader = () => Readonly<Record<"triad-try", string>>;

/**
 * The header has the request's id, and the milliseconds since its first try. So a coordinator can
 * recognise a retry, and also an old try that arrives after a newer one.
 */
export function createTryHeader(): TryHeader {
  // A page without HTTPS has no `randomUUID`.
  const id = crypto.getRandomValues(new Uint32Array(4)).join("-");
  let firstMs: number | undefined;
  let afterMs = -1;
  return () => {
    const nowMs = performance.now();
    firstMs ??= nowMs;
    afterMs = Math.max(afterMs + 1, Math.floor(nowMs - firstMs));
    return { "triad-try": `${id} ${afterMs}` };
  };
}
