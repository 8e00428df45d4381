/** Compares the unflushed writes with plain maps. */
import fc from "fast-check";
import { expect, it } from "vitest";
import { UnflushedWrites } from "../../src/log/disk/unflushed-writes.ts";

const key = fc.constantFrom("conv/a", "fact/a/x", "fact/a/y", "fact/b/x", "worker/w1", "worker/w2");
const move = fc.oneof(
  fc.record({ kind: fc.constant("set" as const), key, value: fc.option(fc.nat()) }),
  fc.constant({ kind: "checkpoint" as const }),
  fc.constant({ kind: "drop" as const }),
  fc.constant({ kind: "clear" as const }),
);

const CHECKPOINT = { index: 1, term: 1, stateHash: "" };
const FORMS = { bytes: new Uint8Array(0), ends: [] };

it("unflushed writes return the last value, after any number of checkpoints", () => {
  fc.assert(
    fc.property(fc.array(move), (moves) => {
      const writes = new UnflushedWrites();
      let parts: Map<string, number | null>[] = [new Map()];
      const openedAtOf = (record: unknown): unknown =>
        (record as { readonly openedAt: number } | null | undefined)?.openedAt ?? record;
      for (const each of moves) {
        if (each.kind === "set") {
          writes.set(each.key, each.value === null ? null : { openedAt: each.value });
          parts.at(-1)!.set(each.key, each.value);
        } else if (each.kind === "checkpoint") {
          writes.save(CHECKPOINT, FORMS);
          parts.push(new Map());
          expect([...writes.oldest!.records.entries.keys()]).toEqual([...parts[0]!.keys()]);
        } else if (each.kind === "drop" && parts.length > 1) {
          writes.dropOldest();
          parts.shift();
        } else if (each.kind === "clear") {
          writes.clear();
          parts = [new Map()];
        }
        expect([...writes.changed.keys()]).toEqual([...parts.at(-1)!.keys()]);
        expect(writes.oldest === undefined).toBe(parts.length === 1);
        const all = new Map(parts.flatMap((part) => [...part]));
        for (const name of ["conv/a", "fact/a/x", "worker/w1"])
          expect(openedAtOf(writes.get(name))).toBe(all.get(name));
        for (const prefix of ["fact/a/", "worker/"]) {
          const found = writes.under(prefix).map(([name, record]) => [name, openedAtOf(record)]);
          expect(found.sort()).toEqual([...all].filter(([name]) => name.startsWith(prefix)).sort());
        }
      }
    }),
  );
});
