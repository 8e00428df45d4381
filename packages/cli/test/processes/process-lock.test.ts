import { existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { identityOf } from "../../src/processes/process-identity.ts";
import { takeProcessLock } from "../../src/processes/process-lock.ts";

const TAKER = new URL("../fixtures/lock-taker.ts", import.meta.url);
/** A holder whose process is gone. */
const GONE = JSON.stringify({ pid: 1, start: "another boot:1" });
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

  it.each([
    ["a process that has ended", GONE],
    ["an empty file after a power cut", ""],
    ["an invalid file", "{}"],
  ])("is taken from %s", (_, text) => {
    writeFileSync(file, text);
    using _lock = takeProcessLock(file, busy);
    expect(readdirSync(folder)).toEqual(["a.lock"]);
    expect(identityOf(process.pid)).toBeDefined();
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
    expect(existsSync(file)).toBe(false);
  });
});
