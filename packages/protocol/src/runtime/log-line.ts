/**
 * Removes duplicate keys from a JSON log line. The logger writes its fixed fields (`worker`,
 * `task`, …), then those of the message, without comparing them. Some log stores reject a line with
 * a key that occurs twice.
 */

/** Returns the line with each key once. The last value wins, as in most JSON parsers. */
export function withUniqueKeys(line: string): string {
  const members = new Map<string, string>();
  let repeated = false;
  const addMember = (member: string): void => {
    const key = member.slice(0, findClosingQuote(member, 0));
    repeated ||= members.has(key);
    members.set(key, member);
  };
  let depth = 0;
  let start = 1;
  for (let at = 0; at < line.length; at++) {
    const character = line[at];
    if (character === '"') at = findClosingQuote(line, at);
    else if (character === "{" || character === "[") depth++;
    else if (character === "," && depth === 1) {
      addMember(line.slice(start, at));
      start = at + 1;
    } else if ((character === "}" || character === "]") && --depth === 0) {
      addMember(line.slice(start, at));
      return repeated ? `{${[...members.values()].join(",")}}${line.slice(at + 1)}` : line;
    }
  }
  return line;
}

/** Position of the closing quote of the text that begins at `start`. */
function findClosingQuote(line: string, start: number): number {
  let at = start + 1;
  while (at < line.length && line[at] !== '"') at += line[at] === "\\" ? 2 : 1;
  return at;
}
