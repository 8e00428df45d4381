/**
 * Finds numbers in JSON text that would change when parsed. Databases may use ids of 19 digits, but
 * a number keeps only 15 to 17. The text must be searched, because the parsed value no longer shows
 * the loss.
 */
import { findStringEnd } from "./json-string.ts";

/**
 * Most texts do not match this and need no further search. It looks only where a value can begin,
 * because many ids have a piece such as `4e123`.
 */
const LONG_NUMBER_HINT = /(?:^|[[,:])\s*-?(?:[\d.]{16}|[\d.]{1,15}[eE][+-]?\d{3})/;
const TOKEN = /"|-?\d[\d.eE+-]*|[{}[\],:]/g;
/** The maximum argument of `toPrecision`. */
const PRECISION_MAX = 100;
/**
 * A number holds at most this many significant digits. Further digits only show how exactly a
 * program has printed it.
 */
const DIGITS_MAX = 17;
/** From here on, a number can't keep every amount with cents. */
const CENTS_UNSAFE = 1e13;

export interface LongNumber {
  /** Field names and list indexes from the outermost value. */
  readonly path: readonly (string | number)[];
  /** The number as written. */
  readonly text: string;
}

/** The first number that would change, in a valid JSON text. Undefined if there is none. */
export function longNumberIn(json: string): LongNumber | undefined {
  if (!LONG_NUMBER_HINT.test(json)) return undefined;
  const path: (string | number)[] = [];
  let lastString = "";
  const tokens = new RegExp(TOKEN);
  for (let match = tokens.exec(json); match !== null; match = tokens.exec(json)) {
    if (match[0] === '"') tokens.lastIndex = findStringEnd(json, match.index);
    const token = json.slice(match.index, tokens.lastIndex);
    const at = path.at(-1);
    if (token === "{") path.push("");
    else if (token === "[") path.push(0);
    else if (token === "}" || token === "]") path.pop();
    else if (token === ":") path[path.length - 1] = JSON.parse(lastString) as string;
    else if (token === "," && typeof at === "number") path[path.length - 1] = at + 1;
    else if (token.startsWith('"')) lastString = token;
    else if (token !== "," && losesPrecision(token)) return { path, text: token };
  }
  return undefined;
}

/** Explains what to do. The caller adds the place. */
export function longNumberProblem({ text }: LongNumber): string {
  const short = text.length > 40 ? `${text.slice(0, 40)}…` : text;
  return `${short} would lose digits as a number; write it as text, in quotes`;
}

function losesPrecision(text: string): boolean {
  const value = Number(text);
  if (!Number.isFinite(value)) return true;
  const [digits, size] = [digitsOf(text), Math.abs(value)];
  if (digits === digitsOf(String(value))) return false;
  if (size > Number.MAX_SAFE_INTEGER) return !isValidRounding(value, digits);
  return size >= CENTS_UNSAFE || (digits.length <= DIGITS_MAX && !isValidRounding(value, digits));
}

/**
 * Whether a program may print the value with these digits, as C prints 0.1 as 0.10000000000000001.
 * Programs round an exact half either way.
 */
function isValidRounding(value: number, digits: string): boolean {
  if (digits.length > PRECISION_MAX) return false;
  return (
    digitsOf(value.toPrecision(digits.length)) === digits ||
    digitsOf(value.toPrecision(PRECISION_MAX)) === `${digits}5`
  );
}

/** The digits without sign, point, exponent, and leading and trailing zeros. */
function digitsOf(text: string): string {
  // Without the lookbehind, a long run of zeros would take quadratic time.
  return (text.split(/e/i, 1)[0] ?? "").replace(/\D/g, "").replace(/^0+|(?<!0)0+$/g, "");
}
