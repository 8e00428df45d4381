/**
 * Reading the store backwards or from a key gives the same records as reading it forwards, whether
 * they are flushed, unflushed, removed or cached.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { expect, it } from "vitest";
import { StateStore } from "../../src/log/disk/state-store.ts";
import { keys } from "../../src/rules/state/records/keys.ts";
import type { StateRecord } from "../../src/rules/state/records/tables.ts";
import { takeCheckpoint } from "../../src/rules/state/store/checkpoint.ts";
import { Transaction } from "../../src/rules/state/store/transaction.ts";
import { sha256 } from "../state/memory-state.ts";

it("last(), first() after a key, and peek() agree with list() and get()", async () => {
  const move = fc.record({
    at: fc.nat(40),
    id: fc.constantFrom("a", "b", "c"),
    removed: fc.boolean(),
    checkpoint: fc.constantFrom("no", "under way", "on disk"),
  });
  await fc.assert(
    fc.asyncProperty(
      fc.array(move, { maxLength: 40 }),
      fc.nat(45),
      fc.integer({ min: 1, max: 12 }),
      async (moves, below, limit) => {
        const folder = mkdtempSync(join(tmpdir(), "triad-last-"));
        const store = StateStore.open(folder, (error) => {
          throw error;
        });
        try {
          let index = 0;
          for (const { at, id, removed, checkpoint } of moves) {
            const key = keys.due("task", at, id);
            const record: StateRecord | undefined = removed ? undefined : { at, id };
            store.commit(new Map([[key, record]]), { index: ++index, term: 1 });
            if (checkpoint !== "no") takeCheckpoint(store, sha256);
            if (checkpoint === "on disk") await store.flush();
          }
          const all = [...store.list(keys.dues("task"))];
          const border = keys.due("task", below, "b");
          const smaller = all.filter(([key]) => key < border);
          expect([...store.last(keys.dues("task"), limit)]).toEqual(
            all.toReversed().slice(0, limit),
          );
          expect([...store.last(keys.dues("task"), limit, border)]).toEqual(
            smaller.toReversed().slice(0, limit),
          );
          const greater = all.filter(([key]) => key > border);
          expect([...store.first(keys.dues("task"), limit, border)]).toEqual(
            greater.slice(0, limit),
          );
          const tx = new Transaction(store);
          for (const { at, id } of moves.slice(0, 5)) tx.remove(keys.due("task", at, id));
          tx.put(keys.due("task", 20, "d"), { at: 20, id: "d" });
          const changed = [...tx.list(keys.dues("task"))].filter(([key]) => key > border);
          expect([...tx.first(keys.dues("task"), limit, border)]).toEqual(changed.slice(0, limit));
          for (const { at, id } of moves)
            expect(store.history.get(keys.due("task", at, id))).toEqual(
              store.get(keys.due("task", at, id)),
            );
        } finally {
          await store.close();
          rmSync(folder, { recursive: true, force: true });
        }
      },
    ),
    { numRuns: 25 },
  );
}, 30_000);
