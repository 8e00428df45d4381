/** The forecast of a disk's use. */
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type ClusterView, listStorageWarnings } from "@triad/protocol";
import { expect, it } from "vitest";
import { countDaysUntilFull, countSnapshotDays, DiskSpace } from "../../src/log/disk/disk-space.ts";
import { DiskTrend } from "../../src/log/disk/disk-trend.ts";
import { StateStore } from "../../src/log/disk/state-store.ts";
import { takeCheckpoint } from "../../src/rules/state/store/checkpoint.ts";
import { sha256 } from "../../src/sha256.ts";

it("the daily growth is known despite quiet nights, a removal and a restart", async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "triad-trend-"));
  const file = join(folder.path, "use");
  const trend = new DiskTrend(file);
  for (let hour = 0, bytes = 0; hour < 240; hour++) {
    bytes += (hour % 24 < 10 ? 73 : 0) - (hour === 200 ? 5_000 : 0);
    await trend.note(hour * 3_600_000, bytes);
  }
  expect(new DiskTrend(file).bytesPerDay).toBe(730);
});

it.each([
  [0, 1_000, []],
  [100, 1_000, []],
  [1_000, 4_000, ["will be full in 16 days", "will have no room for a snapshot in 6 days"]],
  [0, 11_000, ["has no room for a snapshot"]],
])(
  "a growth of %i a day with %i of 20,000 used warns: %j",
  (growthBytesPerDay, stateBytes, warnings) => {
    const figures = {
      growthBytesPerDay,
      stateBytes,
      freeBytes: 20_500 - stateBytes,
      reserveBytes: 500,
      stateFreeBytes: 0,
      reusableBytes: 0,
    };
    const days = {
      diskFullInDays: countDaysUntilFull(figures),
      snapshotFitsDays: countSnapshotDays(figures),
    };
    const view = { coordinators: [{ id: "c1" }, { id: "c2", ...days }] } as unknown as ClusterView;
    expect(listStorageWarnings(view).map(({ title }) => title)).toEqual(
      warnings.map((words) => `The disk of c2 ${words}`),
    );
  },
);

it("a scattered removal counts as room although it frees few pages, and new records fit into it", async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "triad-gaps-"));
  const store = StateStore.open(join(folder.path, "state"), (error) =>
    expect.unreachable(error.message),
  );
  /** Returns the sizes as a coordinator sees them after a restart. */
  const write = async (from: number, to: number, record?: { text: string }) => {
    const names = Array.from(
      { length: to - from },
      (_, n) => `sent/${sha256(Buffer.from(`${from + n}`))}`,
    );
    store.commit(new Map(names.map((name) => [name, record])), {
      index: store.applied.index + 1,
      term: 1,
    });
    takeCheckpoint(store, sha256);
    await store.flush();
    const disk = new DiskSpace(folder.path, store);
    await disk.noteUse(0, 0);
    const { stateBytes, stateFreeBytes, reusableBytes } = disk.figures;
    return { pages: stateBytes - stateFreeBytes, used: stateBytes - reusableBytes };
  };
  const record = { text: "x".repeat(200) };
  const full = await write(0, 8_000, record);
  const thinned = await write(0, 2_000);
  const refilled = await write(8_000, 10_000, record);
  await store.close();
  expect(thinned.pages / full.pages).toBeGreaterThan(0.9);
  expect(thinned.used / full.used).toBeCloseTo(0.75, 1);
  expect(refilled.pages / full.pages).toBeLessThan(1.1);
});
