/** Finds the end of a string in JSON text. */

/**
 * The index after the JSON string that begins at `start`. A regular expression would run out of
 * stack on a string with millions of escapes.
 */
export function findStringEnd(json: string, start: number): number {
  for (let end = json.indexOf('"', start + 1); end >= 0; end = json.indexOf('"', end + 1)) {
    let backslashes = 0;
    while (json[end - backslashes - 1] === "\\") backslashes++;
    if (backslashes % 2 === 0) return end + 1;
  }
  return json.length;
}
