/**
 * ROUGE-L: the F1 score of the longest common subsequence of two lists of words. It compares
 * wording, not truth.
 */

export function rougeL(candidate: readonly string[], reference: readonly string[]): number {
  const common = candidate === reference ? candidate.length : commonLength(candidate, reference);
  return common === 0 ? 0 : (2 * common) / (candidate.length + reference.length);
}

function commonLength(a: readonly string[], b: readonly string[]): number {
  let above = new Uint32Array(b.length + 1);
  let row = new Uint32Array(b.length + 1);
  for (const word of a) {
    for (let j = 0; j < b.length; j++)
      row[j + 1] = word === b[j] ? above[j]! + 1 : Math.max(above[j + 1]!, row[j]!);
    [above, row] = [row, above];
  }
  return above[b.length]!;
}
