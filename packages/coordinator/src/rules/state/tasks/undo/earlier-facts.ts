/** Finds the newest value of a fact that no undone work has set. */

import type { Fact } from "@triad/protocol";
import { readFactChange } from "../../conversations/facts.ts";
import { createWorkBudget } from "../../store/postponed.ts";
import type { StateReader } from "../../store/state-reader.ts";

/**
 * Goes back through the changes in the conversation. Null deletes a fact: it had no value,
 * or each value within one command's budget was undone too.
 * @param undone the values to replace, by name
 */
export function findEarlierFacts(
  tx: StateReader,
  conversation: string,
  undone: Map<string, Fact>,
  isUndone: (fact: Fact, name: string) => boolean,
): ReadonlyMap<string, Fact | null> {
  const earlier = new Map<string, Fact | null>([...undone.keys()].map((name) => [name, null]));
  const newest = tx.conversation(conversation)?.factChanges ?? 0;
  const end = Math.max(0, newest - createWorkBudget().records);
  for (let changeNumber = newest; changeNumber > end && undone.size > 0; changeNumber--) {
    const change = readFactChange(tx, conversation, changeNumber);
    if (change === undefined) break;
    for (const [name, replaced] of change.before) {
      const fact = undone.get(name);
      if (fact?.task !== change.task || fact.step !== change.step) continue;
      if (replaced !== null && isUndone(replaced, name)) undone.set(name, replaced);
      else {
        earlier.set(name, replaced);
        undone.delete(name);
      }
    }
  }
  return earlier;
}
