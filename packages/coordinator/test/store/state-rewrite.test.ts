/** A rewrite of the state's file keeps each record, also under writes, and nothing of removed ones. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { SeededRandom } from "@triad/testkit";
import { expect, it, onTestFinished } from "vitest";
import { readRecords, StateStore } from "../../src/log/disk/state-store.ts";
import { keys } from "../../src/rules/state/records/keys.ts";
import type { StateRecord } from "../../src/rules/state/records/tables.ts";
import { takeCheckpoint } from "../../src/rules/state/store/checkpoint.ts";
import { sha256 } from "../state/memory-state.ts";

const PREFIX = keys.dues("task");

class Bench {
  readonly root = mkdtempSync(join(tmpdir(), "triad-rewrite-"));
  readonly folder = join(this.root, "state");
  readonly store = StateStore.open(this.folder, (error) => {
    throw error;
  });
  readonly expected = new Map<string, StateRecord>();

  constructor() {
    onTestFinished(() => rmSync(this.root, { recursive: true, force: true }));
  }

  /** Without a text, the records are removed. */
  write(numbers: readonly number[], text?: string): Promise<void> {
    const records = new Map<string, StateRecord | undefined>();
    for (const at of numbers) {
      const [key, record] = [keys.due("task", at, "t"), { at, id: text ?? "" }];
      records.set(key, text === undefined ? undefined : record);
      if (text === undefined) this.expected.delete(key);
      else this.expected.set(key, record);
    }
    this.store.commit(records, { index: this.store.applied.index + 1, term: 1 });
    takeCheckpoint(this.store, sha256);
    return this.store.flush();
  }

  has(text: string): boolean {
    return readFileSync(join(this.folder, "data.mdb")).includes(text);
  }

  async closeAndCheck(): Promise<void> {
    await this.store.close();
    expect(readRecords(this.folder, PREFIX)).toEqual(this.expected);
    expect(readdirSync(this.root)).toEqual(["state"]);
  }
}

const range = (length: number): number[] => Array.from({ length }, (_, at) => at);

it("erases removed records, and loses no write that happens meanwhile", async () => {
  const bench = new Bench();
  const random = new SeededRandom(1);
  await bench.write(range(5_000), "kept ".repeat(100));
  for (const round of range(4)) {
    const [secret, numbers] = [`secret ${round} `, range(40).map((n) => 100 * n + round)];
    await bench.write(numbers, secret.repeat(10 ** round));
    await bench.write(numbers);
    expect(bench.has(secret)).toBe(true);

    let isDone = false;
    const rewriting = bench.store.rewrite().finally(() => (isDone = true));
    for (let n = 0; !isDone; n++) {
      const changed = range(20).map(() => random.pick(range(6_000)));
      await bench.write(changed, n % 3 === 0 ? undefined : `written ${round} ${n}`);
    }
    await rewriting;
    expect(bench.has(secret)).toBe(false);
    expect(bench.store.read(PREFIX, Number.POSITIVE_INFINITY)).toEqual(bench.expected);
  }
  await bench.closeAndCheck();
});

it("lets a backup read on in the old file", async () => {
  const bench = new Bench();
  await bench.write(range(5_000), "kept ".repeat(100));
  const { cursor } = bench.store.openRecords();
  let bytes = cursor.readSlice()?.length ?? 0;
  await bench.store.rewrite();
  await bench.write(range(5_000));
  for (let slice = cursor.readSlice(); slice !== undefined; slice = cursor.readSlice()) {
    bytes += slice.length;
  }
  expect(bytes).toBeGreaterThan(5_000 * 500);
  await bench.closeAndCheck();
});

it("keeps the old file if the store closes meanwhile", async () => {
  const bench = new Bench();
  await bench.write(range(5_000), "kept ".repeat(100));
  const refused = expect(bench.store.rewrite()).rejects.toThrow("closed");
  await bench.closeAndCheck();
  await refused;
});
