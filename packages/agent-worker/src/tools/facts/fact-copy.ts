/**
 * Gives one try of a tool call its own copy of the facts. Each fact is copied only when the tool
 * first uses it, and until then it follows the changes of other calls. So a search tool that notes
 * its source when it ends conflicts with no other call, although it took `{ facts }` when it began.
 *
 * The copy uses getters and setters, because `structuredClone` rejects a proxy.
 */
import { inspect, isDeepStrictEqual } from "node:util";
import { type FactsDelta, isFactName, type Json, limits } from "@triad/protocol";
import { getField } from "@triad/protocol/internal";
import { markPrivate, runUnmarked } from "../../effects/call-marks.ts";

export type Facts = Readonly<Record<string, Json>>;

/** Gets each access to a fact that does not exist. */
interface AbsentFacts {
  get(name: string): void;
  set?(name: string, value: Json): void;
}

/**
 * Creates an empty object for facts. No getter can see the read of a fact that does not exist, so
 * the prototype is a proxy. That has no methods, whose names a fact may have too.
 */
export function createFactsObject({ get, set }: AbsentFacts): Record<string, Json> {
  const isName = (name: string | symbol): name is string =>
    typeof name === "string" && isFactName(name, limits.FACT_NAME_LENGTH_MAX);
  const prototype = new Proxy(Object.create(null), {
    get(_, name) {
      if (isName(name)) get(name);
      return undefined;
    },
    has(_, name) {
      if (isName(name)) get(name);
      return false;
    },
    ...(set && {
      set(target, name, value, receiver) {
        if (!isName(name) || receiver !== facts) return Reflect.set(target, name, value, receiver);
        set(name, value);
        return true;
      },
    }),
  });
  const facts: Record<string, Json> = Object.create(prototype);
  return Object.defineProperty(facts, inspect.custom, { value: () => ({ ...facts }) });
}

interface CopyHooks {
  /** The code reads a fact that it has not set itself. */
  onRead(name: string): void;
  /** Called after the assignment. What it throws is thrown into the code. */
  onSet(name: string, value: Json): void;
}

export class FactCopy {
  /** What the tool gets. */
  readonly facts: Record<string, Json>;
  /** The values on which the try's changes are based. */
  readonly base: Record<string, Json> = Object.create(null);
  /** The facts that the try has set, even to the value that they had. */
  readonly assigned: Set<string> = new Set();
  private readonly unused = new Set<string>();
  private readonly hooks: CopyHooks;

  constructor(initialFacts: Facts, hooks: CopyHooks) {
    this.hooks = hooks;
    this.facts = createFactsObject({
      get: hooks.onRead,
      set: (name, value) => {
        const { base } = this;
        // The fact may have been deleted, and its base must stay as it is.
        this.defineLazyFact(name, Object.hasOwn(base, name) ? (base[name] as Json) : null);
        this.facts[name] = value;
      },
    });
    Object.assign(this.base, initialFacts);
    for (const [name, value] of Object.entries(initialFacts)) this.defineLazyFact(name, value);
  }

  /** Takes the newest value of each fact that the try has not used. */
  follow(newest: Facts): void {
    const { facts, base } = this;
    if (!Object.isExtensible(facts)) return;
    for (const name of new Set([...Object.keys(newest), ...this.unused])) {
      const isAbsent = !Object.hasOwn(facts, name) && !(name in base) && !this.unused.has(name);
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
    const { facts, base, unused, assigned, hooks } = this;
    const isUserFact = name.startsWith(limits.USER_FACT_PREFIX);
    let value = newest;
    unused.add(name);
    if (name in base) base[name] = newest;
    Object.defineProperty(facts, name, {
      enumerable: true,
      configurable: true,
      get(): Json {
        if (isUserFact) markPrivate();
        if (!assigned.has(name)) hooks.onRead(name);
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
        assigned.add(name);
        value = newValue;
        hooks.onSet(name, newValue ?? null);
      },
    });
  }
}
