/**
 * Creates sentences from patterns: "(a|b)" chooses a or b, either may be empty, and "{name}" is
 * filled in. Also applies a person's writing habits: capital letters, numbers as words, typing
 * errors.
 *
 * P1: typing errors affect only the pattern's own words, never the filled-in values, because a
 * misspelt name would be another name.
 */
import type { Random } from "../random.ts";

/** How a simulated user writes. Chosen once per conversation. */
export interface Persona {
  readonly lowerCase: boolean;
  /** Writes numbers as words. */
  readonly words: boolean;
  readonly clock: "24h" | "12h" | "spoken";
  /** Percentage of sentences with a typing error. */
  readonly slips: number;
  /** Percentage of turns with chatter. */
  readonly chatter: number;
  readonly plural: boolean;
}

export function drawPersona(random: Random): Persona {
  return {
    lowerCase: random.chance(18),
    words: random.chance(40),
    clock: random.pick(["24h", "24h", "24h", "12h", "12h", "spoken"]),
    slips: random.pick([0, 0, 4, 10]),
    chatter: random.pick([0, 8, 20]),
    plural: random.chance(60),
  };
}

/**
 * Expands the pattern from a position up to the ")" of its own level, and returns where that is.
 */
function expandFrom(
  pattern: string,
  from: number,
  random: Random,
): { readonly text: string; readonly end: number } {
  const parts: string[] = [];
  let part = "";
  let at = from;
  for (; at < pattern.length; at++) {
    const letter = pattern[at];
    if (letter === ")") break;
    if (letter === "|") {
      parts.push(part);
      part = "";
    } else if (letter === "(") {
      const inner = expandFrom(pattern, at + 1, random);
      part += inner.text;
      at = inner.end;
    } else part += letter;
  }
  parts.push(part);
  // A bar at the top level separates choices too.
  return { text: random.pick(parts), end: at };
}

/** Swaps, drops or doubles one letter inside a long word. */
function slip(text: string, random: Random): string {
  const words = text.split(" ");
  const long = words.flatMap((word, at) => (/^[a-z]{5,}$/i.test(word) ? [at] : []));
  if (long.length === 0) return text;
  const at = random.pick(long);
  const word = words[at] ?? "";
  const letter = 1 + random.below(word.length - 3);
  const kind = random.below(3);
  words[at] =
    kind === 0
      ? `${word.slice(0, letter)}${word[letter + 1] ?? ""}${word[letter] ?? ""}${word.slice(letter + 2)}`
      : kind === 1
        ? `${word.slice(0, letter)}${word.slice(letter + 1)}`
        : `${word.slice(0, letter)}${word[letter] ?? ""}${word.slice(letter)}`;
  return words.join(" ");
}

/** A sentence from a pattern. */
export function phrase(
  random: Random,
  pattern: string,
  fill: Readonly<Record<string, string>> = {},
  slips = 0,
): string {
  const chosen = expandFrom(pattern, 0, random).text;
  const typed = slips > 0 && random.chance(slips) ? slip(chosen, random) : chosen;
  return tidy(typed.replace(/\{(\w+)\}/g, (_, name: string) => fill[name] ?? ""));
}

/** Fixes spaces, punctuation, and the article before vowels. */
export function tidy(text: string): string {
  return text
    .replace(/\s+/g, " ")
    .replace(/ ([,.?!;])/g, "$1")
    .replace(/\ba(?= [aeiou])/gi, (article) => `${article}n`)
    .replace(/,\s*([.?!])/g, "$1")
    .trim();
}

/** Capital letters at the start of sentences, or none at all. */
export function written(text: string, persona: Persona): string {
  if (persona.lowerCase) return text.toLowerCase();
  return text.replace(
    /(^|[.?!] )([a-z])/g,
    (_, before: string, letter: string) => `${before}${letter.toUpperCase()}`,
  );
}

export function titled(name: string): string {
  return name
    .split(" ")
    .map((word, at) =>
      at > 0 && /^(?:and|of|the)$/.test(word)
        ? word
        : `${(word[0] ?? "").toUpperCase()}${word.slice(1)}`,
    )
    .join(" ");
}

/** "a, b and c". */
export function joined(parts: readonly string[]): string {
  return parts.length < 2
    ? (parts[0] ?? "")
    : `${parts.slice(0, -1).join(", ")} and ${parts.at(-1) ?? ""}`;
}

const NUMBERS = [
  "no",
  "one",
  "two",
  "three",
  "four",
  "five",
  "six",
  "seven",
  "eight",
  "nine",
  "ten",
  "eleven",
  "twelve",
];

export function numberIn(value: string, persona: Persona): string {
  return persona.words ? (NUMBERS[Number(value)] ?? value) : value;
}

const QUARTERS: Readonly<Record<number, string>> = {
  0: "{h} o'clock",
  15: "quarter past {h}",
  30: "half past {h}",
  45: "quarter to {n}",
};

/** A time of day as the person writes it. */
export function clockIn(value: string, persona: Persona, random: Random): string {
  const [hourText = "0", minuteText = "00"] = value.split(":");
  const hour = Number(hourText);
  const twelve = hour % 12 === 0 ? 12 : hour % 12;
  if (persona.clock === "24h")
    return phrase(random, "{h}:{m}|{h}:{m}|{h}.{m}", {
      h: random.chance(50) ? hourText : String(hour),
      m: minuteText,
    });
  if (persona.clock === "12h") {
    const half = hour < 12 ? "am" : "pm";
    return minuteText === "00" ? `${twelve} ${half}` : `${twelve}:${minuteText} ${half}`;
  }
  const part = hour < 12 ? "in the morning" : hour < 18 ? "in the afternoon" : "in the evening";
  const next = twelve === 12 ? 1 : twelve + 1;
  const spoken = QUARTERS[Number(minuteText)];
  return spoken === undefined
    ? `${twelve}:${minuteText} ${part}`
    : `${spoken.replace("{h}", NUMBERS[twelve] ?? "").replace("{n}", NUMBERS[next] ?? "")} ${part}`;
}
