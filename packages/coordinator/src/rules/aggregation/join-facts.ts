/**
 * Joins the facts of several members. For each fact, the value given by most members wins; on a
 * tie, the one from the agent whose name sorts first. The result does not depend on the order in
 * which members finished.
 */
import { type Canonical, encodeCanonical, type FactsDelta, type Json } from "@triad/protocol";

export interface FactsOfAgent {
  readonly agent: string;
  readonly facts: FactsDelta;
}

export interface JoinedFacts {
  readonly facts: FactsDelta;
  /** The names of facts that were set to different values. */
  readonly contradictions: readonly string[];
}

export function joinFacts(members: readonly FactsOfAgent[]): JoinedFacts {
  const byName = members.toSorted((a, b) => (a.agent < b.agent ? -1 : 1));
  const names = new Set(byName.flatMap(({ facts }) => Object.keys(facts)));
  const joined: Record<string, Json> = {};
  const contradictions: string[] = [];
  for (const name of [...names].sort()) {
    const values = byName.flatMap(({ facts }) =>
      Object.hasOwn(facts, name) ? [facts[name] as Json] : [],
    );
    const [most, others] = mostGiven(values);
    joined[name] = most;
    if (others) contradictions.push(name);
  }
  return { facts: joined, contradictions };
}

/** Returns the most frequent value, and whether there are others. */
function mostGiven(values: readonly Json[]): readonly [value: Json, others: boolean] {
  const counts = new Map<string, { readonly value: Json; readonly count: number }>();
  for (const value of values) {
    const key = encodeCanonical(value as Canonical).join();
    counts.set(key, { value, count: (counts.get(key)?.count ?? 0) + 1 });
  }
  // The values are in the order of the agents' names, so only a higher count replaces an earlier
  // one.
  const most = [...counts.values()].reduce((best, one) => (one.count > best.count ? one : best));
  return [most.value, counts.size > 1];
}
