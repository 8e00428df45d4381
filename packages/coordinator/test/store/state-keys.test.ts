/**
 * Keys with any characters that users put into names, in a real lmdb file: each is found again
 * unchanged, in the state's order, and only under its own prefix.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { open, type RootDatabase } from "lmdb";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { endOfPrefix, STATE_KEYS } from "../../src/log/disk/state-keys.ts";
import { compareKeys } from "../../src/rules/state/records/keys.ts";

let folder = "";
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "triad keys "));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const openStore = (
  options: object = { keyEncoder: STATE_KEYS },
): RootDatabase<Uint8Array, string> => open({ path: folder, encoding: "binary", ...options });
const keysOf = (db: RootDatabase<Uint8Array, string>, prefix: string): readonly string[] =>
  [...db.getRange({ start: prefix, end: endOfPrefix(prefix) })].map(({ key }) => key);

const odd = fc.constantFrom(
  "\0",
  "\u0001",
  "\u0004",
  "\u001b",
  "/",
  "0",
  "a",
  "ä",
  "\uffff",
  "😀",
  "\u{10ffff}",
);
const name = fc.array(odd, { minLength: 1, maxLength: 100 }).map((parts) => parts.join(""));

describe("keys of the applied state", () => {
  it("hold any name, short or long", async () => {
    const db = openStore();
    await fc.assert(
      fc.asyncProperty(
        fc.uniqueArray(name, { minLength: 1, maxLength: 12 }),
        fc.constantFrom("a", "b".repeat(128)),
        async (names, owner) => {
          await db.clearAsync();
          const prefix = `fact/${owner}/`;
          const keys = names.map((each) => `${prefix}${each}`);
          await Promise.all(
            [...keys, `fact/${owner}.`, `fact/${owner}0`].map((key) =>
              db.put(key, new TextEncoder().encode(key)),
            ),
          );
          expect(keysOf(db, prefix)).toEqual(keys.toSorted(compareKeys));
          for (const key of keys) expect(new TextDecoder().decode(db.get(key))).toBe(key);
        },
      ),
      { numRuns: 100 },
    );
    await db.close();
  });

  it("are the same as in a store of an earlier version", async () => {
    const names = ["short", "x".repeat(120), "ünïcode 😀", `${"y".repeat(70)}é`];
    const before = openStore({});
    await Promise.all(names.map((each) => before.put(`fact/c/${each}`, new Uint8Array(1))));
    await before.close();
    const db = openStore();
    expect(keysOf(db, "fact/c/")).toEqual(
      names.map((each) => `fact/c/${each}`).toSorted(compareKeys),
    );
    for (const each of names) expect(db.get(`fact/c/${each}`)).toHaveLength(1);
    await db.close();
  });
});
