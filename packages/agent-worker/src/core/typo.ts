/** Recognizes a misspelt name. */

/** In a shorter word, one changed letter may give any other word. */
const LENGTH_MIN = 4;

/** Whether `word` is `known` with one letter added, missing or changed. */
export function isTypo(word: string, known: string, lengthMin: number = LENGTH_MIN): boolean {
  if (Math.abs(word.length - known.length) > 1 || Math.min(word.length, known.length) < lengthMin)
    return false;
  let same = 0;
  while (same < word.length && word[same] === known[same]) same++;
  const [restA, restB] = [word.slice(same), known.slice(same)];
  return restA.slice(1) === restB.slice(1) || restA.slice(1) === restB || restA === restB.slice(1);
}
