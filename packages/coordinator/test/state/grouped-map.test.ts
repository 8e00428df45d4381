import fc from "fast-check";
import { expect, it } from "vitest";
import { GroupedMap } from "../../src/rules/state/store/grouped-map.ts";

const key = fc
  .array(fc.constantFrom("a", "b", "1", ""), { minLength: 1, maxLength: 4 })
  .map((parts) => ["kind", ...parts].join("/"));

it("the grouped map finds the same keys under a prefix as a plain map", () => {
  fc.assert(
    fc.property(
      fc.array(fc.tuple(key, fc.nat(9), fc.boolean()), { maxLength: 80, size: "large" }),
      key,
      (moves, of) => {
        const grouped = new GroupedMap<number>();
        const plain = new Map<string, number>();
        for (const [name, value, asked] of moves) {
          grouped.set(name, value);
          plain.set(name, value);
          if (asked) grouped.under(`${of}/`);
        }
        expect([...grouped.entries]).toEqual([...plain]);
        for (const prefix of [`${of}/`, of, "kind/"]) {
          const wanted = [...plain].filter(([name]) => name.startsWith(prefix));
          expect([...grouped.under(prefix)].sort()).toEqual(wanted.sort());
        }
      },
    ),
  );
});
