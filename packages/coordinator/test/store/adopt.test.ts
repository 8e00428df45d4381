/** A store that adopts checkpoints, compared with the one that computed them. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, assert, expect, it } from "vitest";
import { StateStore } from "../../src/log/disk/state-store.ts";
import { readWrites, takeCheckpoint } from "../../src/rules/state/checkpoint.ts";
import { sha256 } from "../../src/sha256.ts";

const folder = mkdtempSync(join(tmpdir(), "triad-adopt-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** Cached, listed, rare, in pages, and none of these. */
const KEYS = ["meta", "task/a", "fact/a/x", "fact/a/ü😀", "worker/w1", "journal/a/1/0", "steps/a/0", "event/a/1"];
const write = fc.tuple(fc.constantFrom(...KEYS), fc.option(fc.record({ openedAt: fc.nat() }), { nil: undefined }));
const interval = fc.record({ writes: fc.array(write, { minLength: 1 }), applied: fc.nat(5), isFlushed: fc.boolean() });

const contentOf = (store: StateStore): unknown => [
  store.applied.index,
  store.checkpoint,
  ...[store, store.history].map((state) => [
    KEYS.map((key) => state.get(key)),
    [...state.list("fact/a/")],
    [...state.list("worker/")],
    [...state.first("fact/a/", 1)],
  ]),
];

it("an adopted checkpoint replaces what was applied of it, in memory and on disk", async () => {
  const open = (name: string): StateStore => StateStore.open(join(folder, name), (error) => assert.fail(error.message));
  const [leader, follower] = [open("leader"), open("follower")];
  for (const { writes, applied, isFlushed } of fc.sample(interval, { seed: 5, numRuns: 150 })) {
    for (const [i, one] of writes.entries()) {
      const mark = { index: leader.applied.index + 1, term: 2 };
      for (const store of i < applied ? [leader, follower] : [leader]) store.commit(new Map([one]), mark);
    }
    contentOf(follower); // Fills its caches.
    follower.adopt(readWrites(takeCheckpoint(leader, sha256), sha256), 2);
    if (isFlushed) await follower.flush();
    expect(contentOf(follower)).toEqual(contentOf(leader));
  }
  await follower.close();
  const again = open("follower");
  expect(contentOf(again)).toEqual(contentOf(leader));
  await Promise.all([leader.close(), again.close()]);
});
