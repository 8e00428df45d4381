/** The forecast of a disk's use. */
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type ClusterView, listStorageWarnings } from "@triad/protocol";
import { expect, it } from "vitest";
import { countDaysUntilFull, countSnapshotDays } from "../../src/log/disk/disk-space.ts";
import { DiskTrend } from "../../src/log/disk/disk-trend.ts";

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
