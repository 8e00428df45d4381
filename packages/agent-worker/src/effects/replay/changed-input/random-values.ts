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
import { journalOfRunningCall } from "../../journal/running-call.ts";

/**
 * The least number of values to remember: more than a step draws before it passes one to an effect.
 */
const VALUES_KEPT = 4096;
/**
 * How many numbers are kept to search for their digits in texts.
 * `Math.random().toString(36).slice(2)` is a common way to make an id.
 */
const DIGIT_SOURCES_KEPT = 256;
/** Shorter parts of such a text may occur by chance. */
const PART_LENGTH_MIN = 6;

/**
 * How many numbers are kept to detect that one was scaled to an integer, such as an invoice number.
 * Integers below SCALED_MIN are too common to be recognized.
 */
const SCALED_KEPT = 16;
const SCALED_MIN = 10_000;

/** Nobody makes an id from more bytes. */
const ID_BYTES_MAX = 64;

/** Maps each value to the number of values that were drawn before it. */
const drawIndexByValue = new Map<string | number, number>();
/** The latest numbers below 1, newest last. `before` counts the values that were drawn earlier. */
const latestFractions: { readonly number: number; readonly before: number }[] = [];
/** The numbers for listDigitsSince, newest last. Each is written when it is first needed. */
const numbers: { readonly number: number; readonly before: number; text?: string }[] = [];
let drawCount = 0;
let isWatching = false;
/** Cache of listDigitsSince: the digits of the numbers drawn since a certain value. */
let digitsCache = { since: 0, until: 0, text: "" };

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
  return drawCount;
}

/**
 * Whether a number, a UUID or a part of a number's digits was drawn after the first `since` values.
 */
export function wasDrawn(value: string | number, since: number): boolean {
  if (drawCount === since) return false;
  const at = drawIndexByValue.get(value);
  if (at !== undefined) return at >= since;
  if (isScaled(Number(value), since)) return true;
  return (
    typeof value === "string" &&
    value.length >= PART_LENGTH_MIN &&
    listDigitsSince(since).includes(value.toLowerCase())
  );
}

/** Detects `Math.floor(Math.random() * 1e6)`, and the variants whose first digit is never 0. */
function isScaled(value: number, since: number): boolean {
  if (!Number.isSafeInteger(value) || value < SCALED_MIN) return false;
  const digits = String(value).length;
  return latestFractions.some(({ number, before }) => {
    if (before < since) return false;
    const magnitude = 10 ** (digits - 1);
    const scaledValues = [
      number * 10 * magnitude,
      number * 100 * magnitude,
      magnitude + number * 9 * magnitude,
    ];
    return scaledValues.some((scaled) => Math.abs(Math.floor(scaled) - value) <= 1);
  });
}

function listDigitsSince(since: number): string {
  if (digitsCache.since !== since || digitsCache.until !== drawCount) {
    const recentNumbers = numbers.filter(
      ({ number, before }) => before >= since && drawIndexByValue.has(number),
    );
    for (const one of recentNumbers) one.text ??= `${one.number.toString(36)} ${one.number}`;
    digitsCache = {
      since,
      until: drawCount,
      text: recentNumbers.map(({ text }) => text).join(" "),
    };
  }
  return digitsCache.text;
}

function watchFunction<A extends unknown[], R extends string | number>(
  draw: (...args: A) => R,
): (...args: A) => R {
  return (...args) => rememberValue(draw(...args));
}

function rememberValue<R extends string | number>(value: R): R {
  // A call's own values reach the step by its recorded result, so a replay has the same ones.
  if (journalOfRunningCall.getStore() !== undefined) return value;
  if (
    typeof value === "number" &&
    value < 1 &&
    latestFractions.push({ number: value, before: drawCount }) > SCALED_KEPT
  )
    latestFractions.shift();
  if (
    typeof value === "number" &&
    numbers.push({ number: value, before: drawCount }) > DIGIT_SOURCES_KEPT
  )
    numbers.shift();
  drawIndexByValue.set(value, drawCount++);
  // Old values are removed in batches, because finding a map's first key gets slower with each
  // deletion.
  if (drawIndexByValue.size >= 2 * VALUES_KEPT)
    for (const old of [...drawIndexByValue.keys()].slice(0, VALUES_KEPT))
      drawIndexByValue.delete(old);
  return value;
}
