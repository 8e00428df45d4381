/**
 * Reads the facts in a view with rules, not with a model. The rules know the few forms in which the
 * script, the facts' JSON and notes write a fact. JSON wins over notes and sentences; among those,
 * the last one wins. A real reader could only miss shown facts or guess hidden ones.
 */

const FORMS =
  /"(?<jsonName>[a-z]+\.\d+)":"(?<jsonValue>[a-z]+)"|(?<noteName>[a-z]+(?:\.\d+)?)=(?<noteValue>[a-z]+)|(?<saidName>[a-z]+\.\d+) is (?<saidValue>[a-z]+)\.|the (?<thing>[a-z]+) is kept in the (?<place>[a-z]+)/g;

/** The word that a sentence uses for a dropped fact. */
const DROPPED = "dropped";

/** Returns facts by name, and details by the thing they are about. */
export function readView(text: string): ReadonlyMap<string, string> {
  const said = new Map<string, string>();
  const settled = new Map<string, string>();
  for (const { groups = {} } of text.matchAll(FORMS)) {
    const { jsonName, jsonValue, noteName, noteValue, saidName, saidValue, thing, place } = groups;
    if (jsonName !== undefined && jsonValue !== undefined) settled.set(jsonName, jsonValue);
    const name = noteName ?? saidName ?? thing;
    const value = noteValue ?? saidValue ?? place;
    if (name === undefined || value === undefined) continue;
    if (value === DROPPED) said.delete(name);
    else said.set(name, value);
  }
  return new Map([...said, ...settled]);
}

export interface Reading {
  /** The share of required facts that are read with their current value. */
  readonly right: number;
  /** The share that is read with a wrong value. */
  readonly wrong: number;
}

export function scoreReading(
  read: ReadonlyMap<string, string>,
  required: ReadonlyMap<string, { readonly value: string }>,
): Reading {
  let [right, wrong] = [0, 0];
  for (const [name, { value }] of required) {
    const found = read.get(name);
    if (found === value) right++;
    else if (found !== undefined) wrong++;
  }
  return { right: right / required.size, wrong: wrong / required.size };
}
