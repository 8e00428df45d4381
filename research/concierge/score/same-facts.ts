/** Whether two steps set the same facts, in any order. */
export function sameFacts(
  a: Readonly<Record<string, unknown>>,
  b: Readonly<Record<string, unknown>>,
): boolean {
  const text = (facts: Readonly<Record<string, unknown>>): string =>
    JSON.stringify(Object.entries(facts).sort(([x], [y]) => (x < y ? -1 : 1)));
  return text(a) === text(b);
}
