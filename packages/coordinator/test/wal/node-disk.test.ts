/** Which thread flushes a file of the real disk. */
import fs, { mkdtempSync, rmSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, expect, it, vi } from "vitest";
import { NodeDisk } from "../../src/log/disk/wal/wal-disk-node.ts";

afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

/**
 * Flushes once for each time, or fails with an error. Returns who flushed, and the error's message
 * if there was one.
 */
async function flushes(
  mayBlock: boolean,
  times: readonly (number | Error)[],
): Promise<readonly string[]> {
  const folder = mkdtempSync(join(tmpdir(), "triad-disk-"));
  const seen: string[] = [];
  let nowMs = 0;
  const flush = (who: string): void => {
    const time = times[seen.push(who) - 1] ?? 0;
    if (time instanceof Error) throw time;
    nowMs += time;
  };
  vi.spyOn(fs, "fdatasyncSync").mockImplementation(() => flush("main"));
  vi.spyOn(fs, "fdatasync").mockImplementation((_, done) => {
    flush("pool");
    setImmediate(done, null);
  });
  syncBuiltinESMExports();
  const file = new NodeDisk({ mayBlock, nowMs: () => nowMs }).open(join(folder, "log"), "create");
  for (const _ of times) {
    const { promise, resolve } = Promise.withResolvers<Error | null>();
    const done = vi.fn(resolve);
    file.fdatasync(done);
    expect(done).not.toHaveBeenCalled();
    const error = await promise;
    if (error !== null) seen.push(error.message);
  }
  file.close();
  rmSync(folder, { recursive: true });
  return seen;
}

it("a thread that may block flushes itself, but only while the disk is quick", async () => {
  expect(await flushes(true, [1, 1, 50, 50, 1, 1])).toEqual([
    "pool",
    "main",
    "main",
    "pool",
    "pool",
    "main",
  ]);
  expect(await flushes(false, [1, 1, 1])).toEqual(["pool", "pool", "pool"]);
});

it("a flush that fails on the main thread is reported like any other", async () => {
  expect(await flushes(true, [1, new Error("EIO")])).toEqual(["pool", "main", "EIO"]);
});
