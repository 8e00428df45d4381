/**
 * Derives facts from what was read in a turn. Facts use the names of the belief state
 * ("hotel.area"). "hotel.offered" is a place that was only mentioned. "trail" lists the served
 * domains, latest first. Pure: the caller commits the result, and other domains see only committed
 * facts.
 */
import type { Domain } from "../data/dialogue.ts";
import type { Tables } from "../data/tables.ts";
import type { Facts, Frame } from "../nlu/frame.ts";
import { factText } from "../nlu/frame.ts";
import { observeUtterance } from "../nlu/observe.ts";
import { ontologyOf } from "../nlu/ontology.ts";
import { trailOf } from "../nlu/references.ts";

/** Returns only the facts that changed, which keeps the result of a step small. */
export function changedFacts(
  facts: Facts,
  next: Readonly<Record<string, string>>,
): Record<string, string> {
  const changed: Record<string, string> = {};
  for (const [name, value] of Object.entries(next))
    if (factText(facts, name) !== value) changed[name] = value;
  return changed;
}

/** The known facts, updated with the places in the system's last answer. */
export function withObserved(
  facts: Facts,
  lastSystemText: string | undefined,
  tables: Tables,
): { readonly facts: Facts; readonly observed: Readonly<Record<string, string>> } {
  const observed = observeUtterance(ontologyOf(tables), lastSystemText, facts);
  return { facts: { ...facts, ...observed }, observed };
}

/**
 * The trail with `domain` moved to the front. `general` is left out, because thanks don't change
 * the subject.
 */
export function trailWith(facts: Facts, domain: Domain): string {
  const trail = trailOf(facts);
  return domain === "general"
    ? trail.join(",")
    : [domain, ...trail.filter((name) => name !== domain)].join(",");
}

/**
 * The facts that a frame settles. If the user names a place, the domain is about that place from
 * then on.
 */
export function settledFacts(frame: Frame): Record<string, string> {
  const settled: Record<string, string> = {};
  for (const [slot, value] of Object.entries(frame.inform))
    settled[`${frame.domain}.${slot}`] = value;
  const name = frame.inform["name"];
  if (name !== undefined) settled[`${frame.domain}.offered`] = name;
  return settled;
}
