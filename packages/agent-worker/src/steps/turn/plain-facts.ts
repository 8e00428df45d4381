/** Turns the facts of a dispatch into the read-only object `turn.facts`. */
import { type Json, limits } from "@triad/protocol";
import { deepFreeze } from "../../core/index.ts";
import { markFactRead, markPrivate, type ReadFacts } from "../../effects/call-marks.ts";
import { createFactsObject, type Facts } from "../../tools/facts/fact-copy.ts";

/**
 * The facts as a step's code gets them, without those that are null.
 * @param reads gets the facts that the code reads outside any call
 */
export function freezeFacts(given: Facts, reads: ReadFacts): Facts {
  const facts = createFactsObject({ get: (name) => markFactRead(name, reads, null) });
  // Sorted by name, so that they serialize the same however many dispatches brought them.
  for (const name of Object.keys(given).sort()) {
    const value = deepFreeze(given[name] as Json);
    if (value === null) continue;
    Object.defineProperty(facts, name, {
      enumerable: true,
      get(): Json {
        if (name.startsWith(limits.USER_FACT_PREFIX)) markPrivate();
        markFactRead(name, reads, value);
        return value;
      },
      set() {
        throw new TypeError(`Cannot assign to read only property '${name}' of the facts`);
      },
    });
  }
  return Object.freeze(facts);
}
