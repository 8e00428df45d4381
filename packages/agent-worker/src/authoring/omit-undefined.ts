/** Removes the fields whose value is undefined. */

type Defined<T> = { [Name in keyof T]?: Exclude<T[Name], undefined> };

/** A definition has no field for a setting that was left out, so that its digest stays the same. */
export function omitUndefined<T extends object>(fields: T): Defined<T> {
  return Object.fromEntries(
    Object.entries(fields).filter(([, value]) => value !== undefined),
  ) as Defined<T>;
}
