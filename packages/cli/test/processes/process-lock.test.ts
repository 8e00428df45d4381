import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import { isLockHeld, takeProcessLock } from "@triad/coordinator/process-lock";
import { afterEach, beforeEach, describe, expect, it } from "vitest";

const TAKER = new URL("../fixtures/lock-taker.ts", import.meta.url);
/** A holder whose process is gone. */
const GONE = JSON.stringify({ pid: 1, startTime: "1", boot: "another boot" });
const busy = (pid: number | undefined): Error => new Error(`held by ${pid}`);

let folder = "";
let file = "";
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "triad lock "));
  file = join(folder, "a.lock");
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

describe("a process lock", () => {
  it("is held until it is released, and the error for others names the holder", () => {
    {
      using _lock = takeProcessLock(file, busy);
      expect(() => takeProcessLock(file, busy)).toThrow(`held by ${process.pid}`);
    }
    expect(readdirSync(folder)).toEqual([]);
  });

  it("is independent of a lock whose name begins in the same way", () => {
    using _longer = takeProcessLock(`${file}-1`, busy);
    using lock = takeProcessLock(file, busy);
    expect([lock.wasLeft, readdirSync(folder).length]).toEqual([false, 2]);
  });

  it.each([
    ["a process that has ended", GONE],
    ["an empty file after a power cut", ""],
    ["an invalid file", "{}"],
  ])("is taken from %s", (_, text) => {
    writeFileSync(`${file}-1-1.json`, text);
    expect(isLockHeld(file)).toBe(false);
    using lock = takeProcessLock(file, busy);
    expect([lock.wasLeft, isLockHeld(file)]).toEqual([true, true]);
    expect(readdirSync(folder)).toEqual([expect.stringContaining(`a.lock-${process.pid}-`)]);
  });

  it("is never held by two threads at the same time", async () => {
    const shared = new SharedArrayBuffer(16);
    const takers = Array.from(
      { length: 3 },
      () => new Worker(TAKER, { workerData: { file, rounds: 500, shared } }),
    );
    await Promise.all(
      takers.map(
        (taker) =>
          new Promise((resolve, reject) => taker.once("message", resolve).once("error", reject)),
      ),
    );
    const [, taken, clashes] = new Int32Array(shared);
    expect(taken).toBeGreaterThan(0);
    expect(clashes).toBe(0);
    expect(readdirSync(folder)).toEqual([]);
  });
});
