/**
 * Solves who tells the truth. It starts with the people whose honesty is stated, and follows the
 * claims about each other in both directions.
 */

interface Claim {
  readonly by: string;
  readonly of: string;
  readonly truthful: boolean;
}

const VERB = "(tells? the truth|is (?:honest|truthful|telling the truth)|lies|is lying|is a liar)";
const isTruthful = (verb: string): boolean => !/^(?:lies|is lying|is a liar)$/.test(verb);

export function tellsTheTruth(text: string): string | undefined {
  const known = new Map<string, boolean>();
  const claims: Claim[] = [];
  let asked: string | undefined;
  for (const sentence of text.replace(/^\s*question:/i, "").split(/[.?!]+\s*/)) {
    const said = sentence.trim();
    if (said === "") continue;
    const question = /^does (\S+) tell the truth$/i.exec(said);
    const claim = new RegExp(String.raw`^(\S+) says (?:that )?(\S+) ${VERB}$`, "i").exec(said);
    const fact = new RegExp(String.raw`^(\S+) ${VERB}$`, "i").exec(said);
    if (question?.[1] !== undefined) asked = question[1];
    else if (claim?.[1] !== undefined && claim[2] !== undefined && claim[3] !== undefined) {
      claims.push({ by: claim[1], of: claim[2], truthful: isTruthful(claim[3].toLowerCase()) });
    } else if (fact?.[1] !== undefined && fact[2] !== undefined)
      known.set(fact[1], isTruthful(fact[2].toLowerCase()));
    else return undefined;
  }
  if (asked === undefined) return undefined;
  // Each round settles at least one more person; the loop ends when a round settles none.
  for (let before = -1; before < known.size; ) {
    before = known.size;
    for (const { by, of, truthful } of claims) {
      const subject = known.get(of);
      const speaker = known.get(by);
      if (subject !== undefined && speaker === undefined) known.set(by, subject === truthful);
      if (speaker !== undefined && subject === undefined) known.set(of, speaker === truthful);
    }
  }
  const answer = known.get(asked);
  return answer === undefined ? undefined : answer ? "Yes" : "No";
}
