/**
 * Waits until a condition holds in another process, with a time limit and a name for the error
 * message. Use it only for real processes. If a test controls the order itself, it should not wait.
 */

/** Throw this if further tries are useless. It ends the wait at once. */
export class Hopeless extends Error {
  constructor(message: string) {
    super(message);
    this.name = "Hopeless";
  }
}

export interface EventuallyOptions {
  readonly withinMs?: number;
  /**
   * Pause between two looks. Default: it grows from 20 to 200 ms, because looking takes time from
   * the processes that are waited for.
   */
  readonly everyMs?: number;
}

const PAUSE_MIN_MS = 20;
const PAUSE_MAX_MS = 200;
const PAUSE_GROWTH = 1.5;

/**
 * Returns the first value of `look` that is not undefined, null or false. Throws with the last
 * error when the time is over.
 */
export async function eventually<T>(
  what: string,
  look: () => T | Promise<T>,
  { withinMs = 60_000, everyMs }: EventuallyOptions = {},
): Promise<NonNullable<Exclude<T, false>>> {
  const end = performance.now() + withinMs;
  let reason: unknown;
  let pauseMs = everyMs ?? PAUSE_MIN_MS;
  do {
    try {
      const value = await look();
      if (value !== undefined && value !== null && value !== false)
        return value as NonNullable<Exclude<T, false>>;
      reason = undefined;
    } catch (error) {
      if (error instanceof Hopeless) throw error;
      reason = error;
    }
    await new Promise((resolve) => setTimeout(resolve, pauseMs));
    if (everyMs === undefined) pauseMs = Math.min(PAUSE_MAX_MS, pauseMs * PAUSE_GROWTH);
  } while (performance.now() < end);
  throw new Error(
    `${what}: did not happen within ${withinMs} ms${reason instanceof Error ? ` (${reason.message})` : ""}`,
    {
      cause: reason,
    },
  );
}
