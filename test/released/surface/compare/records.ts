/** Compares two maps. A missing key is a difference, an additional one is not. */
export function compareNamed<T>(
  was: Readonly<Record<string, T>>,
  is: Readonly<Record<string, T>>,
  gone: (name: string) => string,
  compare: (name: string, was: T, is: T) => readonly string[],
): readonly string[] {
  return Object.entries(was).flatMap(([name, one]) => {
    const other = is[name];
    return other === undefined ? [gone(name)] : compare(name, one, other);
  });
}

/** The items that no longer exist. */
export const lost = <T>(was: readonly T[] = [], is: readonly T[] = []): readonly T[] =>
  was.filter((one) => !is.includes(one));
