/**
 * Gives one try of a tool call its own copy of the facts. Each fact is copied only when the tool
 * first uses it, and until then it follows the changes of other calls. So a search tool that notes
 * its source when it ends conflicts with no other call, although it took `{ facts }` when it began.
 *
 * The copy uses getters and setters, because `structuredClone` rejects a proxy. They can't see the
 * read of a fact that does not exist. So a try that only sets such a fact counts as having read
 * that it was absent.
 */
import { inspect, isDeepStrictEqual } from "node:util";
import { type FactsDelta, type Json, limits } from "@triad/protocol";
import { getField } from "@triad/protocol/internal";
import { markPrivate, runUnmarked } from "../effects/call-marks.ts";

export type Facts = Readonly<Record<string, Json>>;

export class FactCopy {
  /** What the tool gets. */
  readonly facts: Record<string, Json> = Object.create(null);
  /** The values on which the try's changes are based. */
  private readonly base: Record<string, Json> = Object.create(null);
  private readonly unused = new Set<string>();

  constructor(initialFacts: Facts) {
    Object.assign(this.base, initialFacts);
    for (const [name, value] of Object.entries(initialFacts)) this.defineLazyFact(name, value);
    Object.defineProperty(this.facts, inspect.custom, { value: () => ({ ...this.facts }) });
  }

  /** Takes the newest value of each fact that the try has not used. */
  follow(newest: Facts): void {
    const { facts, base } = this;
    if (!Object.isExtensible(facts)) return;
    for (const name of new Set([...Object.keys(newest), ...this.unused])) {
      const isAbsent = !(name in facts) && !(name in base) && !this.unused.has(name);
      if (!isAbsent && !this.isUnused(name)) continue;

      if (Object.hasOwn(newest, name)) {
        this.defineLazyFact(name, newest[name] as Json);
      } else {
        this.unused.delete(name);
        delete facts[name];
        delete base[name];
      }
    }
  }

  readChanges(): FactsDelta {
    const { facts, base } = this;
    const names = new Set([...Object.keys(base), ...Object.keys(facts), ...this.unused]);
    const isChanged = (name: string): boolean =>
      this.unused.has(name) ? !this.isUnused(name) : this.differsFromBase(name, facts);
    // These reads are not the tool's own, so they must not mark the call as having used the user's
    // memory.
    return runUnmarked(() =>
      Object.fromEntries([...names].filter(isChanged).map((name) => [name, getField(facts, name)])),
    );
  }

  differsFromBase(name: string, other: Facts): boolean {
    return !isDeepStrictEqual(getField(this.base, name), getField(other, name));
  }

  /** Also checks that the getter still exists, because `delete` removes it without calling it. */
  private isUnused(name: string): boolean {
    const { get } = Object.getOwnPropertyDescriptor(this.facts, name) ?? {};
    return get !== undefined && this.unused.has(name);
  }

  private defineLazyFact(name: string, newest: Json): void {
    const { facts, base, unused } = this;
    const isUserFact = name.startsWith(limits.USER_FACT_PREFIX);
    let value = newest;
    unused.add(name);
    if (name in base) base[name] = newest;
    Object.defineProperty(facts, name, {
      enumerable: true,
      configurable: true,
      get(): Json {
        if (isUserFact) markPrivate();
        if (unused.delete(name)) {
          base[name] = newest;
          value = structuredClone(newest);
        }
        return value;
      },
      set(newValue: Json): void {
        // The same value is no change, but the call's arguments and result may still show it.
        if (isUserFact) markPrivate();
        unused.delete(name);
        value = newValue;
      },
    });
  }
}
