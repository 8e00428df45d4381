/**
 * Remembers the random values that this thread has drawn lately. A call whose input holds such a
 * value can then be matched with its record in a replay, which draws another value. An id from
 * elsewhere, such as a row's key, looks the same but must be compared, because two rows are two
 * calls.
 *
 * This wraps Node's own random functions, without changing their results.
 */
import crypto from "node:crypto";
import { syncBuiltinESMExports } from "node:module";
import { StepStorage } from "../../../step-storage.ts";
import { journalOfRunningCall } from "../../journal/running-call.ts";
import { DrawnValues, SCALED_MIN } from "./drawn-values.ts";

/** Nobody makes an id from more bytes. */
const ID_BYTES_MAX = 64;

/** The values that one run of a call has drawn, and the run of the tool around that call. */
interface CallDraws {
  values?: DrawnValues;
  readonly outer: CallDraws | undefined;
}

const stepDraws = new DrawnValues();
const callDraws = new StepStorage<CallDraws>();
let isWatching = false;

/** Call this before the team's code is loaded. Further calls change nothing. */
export function watchRandomness(): void {
  if (isWatching) return;
  isWatching = true;
  Math.random = watchFunction(Math.random);
  crypto.randomUUID = watchFunction(crypto.randomUUID) as typeof crypto.randomUUID;
  const { randomBytes, randomInt } = crypto;
  crypto.randomInt = ((...args: Parameters<typeof randomInt>) => {
    const number = Reflect.apply(randomInt, crypto, args) as unknown;
    return typeof number === "number" && number >= SCALED_MIN ? rememberValue(number) : number;
  }) as typeof crypto.randomInt;
  // The usual ways to write bytes as an id.
  crypto.randomBytes = ((size: number, ...rest: unknown[]) => {
    const bytes = Reflect.apply(randomBytes, crypto, [size, ...rest]) as Buffer | undefined;
    if (bytes !== undefined && size <= ID_BYTES_MAX)
      for (const encoding of ["hex", "base64url"] as const) rememberValue(bytes.toString(encoding));
    return bytes;
  }) as typeof crypto.randomBytes;
  const web = Object.getPrototypeOf(globalThis.crypto) as Crypto;
  const { randomUUID } = web;
  web.randomUUID = function (this: Crypto) {
    return rememberValue(randomUUID.call(this));
  };
  syncBuiltinESMExports();
}

/** How many values have been drawn so far. A step keeps this as its starting point. */
export function drawnSoFar(): number {
  return stepDraws.drawCount;
}

/**
 * Runs the code of a call. The values that it draws count as random for the questions and calls
 * inside it. Its caller gets them through the recorded result, so there they are ordinary data.
 */
export function withOwnDraws<T>(code: () => T): T {
  return callDraws.run({ outer: callDraws.getStore() }, code);
}

/** Whether the running call has drawn the value, or a step has after the first `since` values. */
export function wasDrawn(value: string | number, since: number): boolean {
  for (let call = callDraws.getStore(); call !== undefined; call = call.outer)
    if (call.values?.has(value, 0)) return true;
  return stepDraws.has(value, since);
}

function watchFunction<A extends unknown[], R extends string | number>(
  draw: (...args: A) => R,
): (...args: A) => R {
  return (...args) => rememberValue(draw(...args));
}

function rememberValue<R extends string | number>(value: R): R {
  const call = callDraws.getStore();
  if (journalOfRunningCall.getStore() === undefined) stepDraws.add(value);
  else if (call !== undefined) {
    call.values ??= new DrawnValues();
    call.values.add(value);
  }
  return value;
}
