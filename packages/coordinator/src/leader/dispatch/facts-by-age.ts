/**
 * Orders a conversation's facts (its named values) before they are sent to a worker with a step.
 */

import type { Fact, Facts, FactsDelta } from "@triad/protocol";
import type { StateReader } from "../../rules/state/store/state-reader.ts";

/**
 * Values by name, oldest first. The worker can't tell the age of facts whose events are not part of
 * the dispatch.
 */
export function sortFactsByAge(tx: StateReader, all: Facts): FactsDelta {
  const facts = Object.entries(all);
  const positions = new Map<string, number>();
  for (const [, { task }] of facts) {
    // A deleted task gets position 0, so its facts count as the oldest.
    if (!positions.has(task)) positions.set(task, tx.task(task)?.place ?? 0);
  }
  const getTaskPosition = ({ task }: Fact): number => positions.get(task) ?? 0;
  facts.sort(([, a], [, b]) => getTaskPosition(a) - getTaskPosition(b) || a.step - b.step);
  return Object.fromEntries(facts.map(([name, { value }]) => [name, value]));
}
