/** The numbers of lists and headings, which no format stores. Pure. */

const ROMAN = {
  m: 1000,
  cm: 900,
  d: 500,
  cd: 400,
  c: 100,
  xc: 90,
  l: 50,
  xl: 40,
  x: 10,
  ix: 9,
  v: 5,
  iv: 4,
  i: 1,
};

/** @param first what the list shows for 1, such as `a` or `I`. Unknown kinds get digits */
export function writeListNumber(n: number, first: string): string {
  if (first === "") return "";
  if (first === "A" || first === "I") return writeListNumber(n, first.toLowerCase()).toUpperCase();
  if (first.startsWith("01")) return String(n).padStart(2, "0");
  if (!(n > 0 && n < 4_000)) return String(n);
  if (first === "a") return String.fromCharCode(97 + ((n - 1) % 26)).repeat(Math.ceil(n / 26));
  if (first !== "i") return String(n);
  const [letters, value] = Object.entries(ROMAN).find(([, one]) => one <= n) ?? ["", n];
  return n === value ? letters : letters + writeListNumber(n - value, first);
}

/**
 * Counts an item at this level. Deeper levels begin anew.
 * @param counts the last number of each level
 */
export function countItem(
  counts: number[],
  level: number,
  getStart: (level: number) => number,
): void {
  for (let outer = 0; outer < level; outer++) counts[outer] ??= getStart(outer);
  counts[level] = (counts[level] ?? getStart(level) - 1) + 1;
  counts.length = level + 1;
}
