/** The order of a conversation's facts in a dispatch. */
import { expect, test } from "vitest";
import { sortFactsByAge } from "../../src/leader/dispatch/facts-by-age.ts";
import { readFacts } from "../../src/rules/state/conversations/facts.ts";
import { keys } from "../../src/rules/state/records/keys.ts";
import type { StateRecord } from "../../src/rules/state/records/tables.ts";
import { Transaction } from "../../src/rules/state/store/transaction.ts";
import { MemoryState } from "../state/memory-state.ts";

test("facts are ordered by the task and the step that set them, and those of deleted tasks come first", () => {
  const state = new MemoryState();
  const put = (key: string, record: object): void =>
    void state.records.set(key, record as StateRecord);
  for (const [task, place] of Object.entries({ late: 9, early: 2 }))
    put(keys.task(task), { place });
  put(keys.conversation("c"), { id: "c", events: 0 });
  const set = {
    a: ["late", 2],
    b: ["late", 1],
    c: ["early", 5],
    d: ["deleted", 1],
    e: ["early", 5],
  } as const;
  for (const [name, [task, step]] of Object.entries(set))
    put(keys.fact("c", name), { value: name, task, step });
  const tx = new Transaction(state);
  expect(Object.keys(sortFactsByAge(tx, readFacts(tx, "c")))).toEqual(["d", "c", "e", "b", "a"]);
});
