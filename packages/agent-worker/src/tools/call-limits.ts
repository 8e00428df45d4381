/**
 * Applies the `limits` of tools and effects: the concurrency and the calls per minute of a key. The
 * calls wait for a slot in a queue on the leader, as the calls of a model do.
 */
import { type ModelLimits, TriadError } from "@triad/protocol";
import type { EffectCall } from "../effects/effect-call.ts";
import type { CallEnd, SlotRequest } from "../ports.ts";

export interface LinePorts {
  signal(): AbortSignal;
  /** Stops the step's clock until the returned function is called. */
  pause(): () => void;
  /** Undefined without a cluster. Then no call waits. */
  readonly turn:
    | ((
        line: string,
        signal: AbortSignal,
        slotRequest: SlotRequest,
      ) => Promise<(end: CallEnd) => void>)
    | undefined;
}

const KEY_LENGTH_MAX = 200;

/**
 * @param name of the effect or the tool, which is the default key
 * @param given a `CallLimits` from code whose types were perhaps not checked
 * @throws TriadError TRIAD_STEP_INVALID
 */
export function createCallLimiter(
  name: string,
  given: unknown,
  ports: LinePorts,
): EffectCall["acquireSlot"] {
  const { key, ...limits } = validateLimits(name, given);
  const { turn } = ports;
  if (turn === undefined) return undefined;
  return async (over) => {
    const goOn = ports.pause();
    try {
      const end = await turn(`key ${key}`, AbortSignal.any([ports.signal(), over]), { limits });
      return () => end({});
    } finally {
      goOn();
    }
  };
}

function validateLimits(name: string, given: unknown): ModelLimits & { readonly key: string } {
  const invalid = (problem: string): TriadError =>
    new TriadError("TRIAD_STEP_INVALID", `"${name}": \`limits\` ${problem}`);
  if (typeof given !== "object" || given === null)
    throw invalid('must be an object such as { key: "shop", concurrency: 2 }');
  const {
    key = name,
    concurrency,
    perMinute,
    ...rest
  } = given as Readonly<Record<string, unknown>>;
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
