/**
 * Applies the `limits` of tools and effects: the concurrency and the calls per minute of a key. The
 * calls wait for a slot in a queue on the leader, as the calls of a model do.
 */
import { type ModelLimits, TriadError } from "@triad/protocol";
import type { AcquireSlot } from "../effects/call.ts";
import type { CallEnd, SlotRequest } from "../ports.ts";

export interface RateLimitPorts {
  signal(): AbortSignal;
  /** Stops the step's clock until the returned function is called. */
  pause(): () => void;
  /**
   * Waits for a slot in the queue named `line`, and returns the function that releases it.
   * Undefined without a cluster. Then no call waits.
   */
  readonly turn:
    | ((
        line: string,
        signal: AbortSignal,
        slotRequest: SlotRequest,
      ) => Promise<(end: CallEnd) => void>)
    | undefined;
}

export const KEY_LENGTH_MAX = 200;

/**
 * @param name of the effect or the tool, which is the default key
 * @param options a `CallLimits` from code whose types were perhaps not checked
 * @throws TriadError TRIAD_STEP_INVALID
 */
export function createCallLimiter(
  name: string,
  options: unknown,
  ports: RateLimitPorts,
): AcquireSlot | undefined {
  const { key, ...limits } = validateLimits(name, options);
  const { turn: acquireSlot } = ports;
  if (acquireSlot === undefined) return undefined;
  return async (callSignal) => {
    const resumeClock = ports.pause();
    try {
      const release = await acquireSlot(
        `key ${key}`,
        AbortSignal.any([ports.signal(), callSignal]),
        { limits },
      );
      return () => release({});
    } finally {
      resumeClock();
    }
  };
}

function validateLimits(name: string, options: unknown): ModelLimits & { readonly key: string } {
  const invalid = (problem: string): TriadError =>
    new TriadError("TRIAD_STEP_INVALID", `"${name}": \`limits\` ${problem}`);
  if (typeof options !== "object" || options === null)
    throw invalid('must be an object such as { key: "shop", concurrency: 2 }');
  const {
    key = name,
    concurrency,
    perMinute,
    ...rest
  } = options as Readonly<Record<string, unknown>>;
  const [unknown] = Object.keys(rest);
  if (unknown !== undefined)
    throw invalid(`has no field \`${unknown}\`, only \`key\`, \`concurrency\` and \`perMinute\``);
  if (typeof key !== "string" || key === "" || key.length > KEY_LENGTH_MAX)
    throw invalid(`needs a \`key\` that is a text of 1 to ${KEY_LENGTH_MAX} characters`);
  const numbers = Object.entries({ concurrency, perMinute }).filter(
    ([, limit]) => limit !== undefined,
  );
  if (numbers.length === 0) throw invalid("needs `concurrency` or `perMinute`");
  for (const [field, limit] of numbers)
    if (!Number.isSafeInteger(limit) || (limit as number) < 1)
      throw invalid(`needs a whole number from 1 as \`${field}\``);
  return { key: key.toWellFormed(), ...Object.fromEntries(numbers) };
}
