/**
 * Gives the code of a replay the time of its task. Otherwise instructions with the date would
 * differ, and "tomorrow" would mean another day.
 */

/**
 * Makes `Date` and `Intl.DateTimeFormat` read this clock.
 * @param clock returns undefined for code that should see the real time
 */
export function installClock(clock: () => number | undefined): void {
  const { now } = Date;
  const replaced = new Proxy(Date, {
    construct(target, args, made) {
      const ms = args.length === 0 ? clock() : undefined;
      return Reflect.construct(target, ms === undefined ? args : [ms], made);
    },
    apply: (target) => new target(target.now()).toString(),
  });
  Date.now = () => clock() ?? now();
  Date.prototype.constructor = replaced;
  globalThis.Date = replaced;

  const { prototype } = Intl.DateTimeFormat;
  const own = Object.getOwnPropertyDescriptor(prototype, "format");
  Object.defineProperty(prototype, "format", {
    ...own,
    get(this: Intl.DateTimeFormat) {
      const format = own?.get?.call(this) as (date?: Date | number) => string;
      return (date?: Date | number) => format(date === undefined ? clock() : date);
    },
  });
}
