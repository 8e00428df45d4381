/**
 * One state replaces another. Whenever a crash happens, the next start finds either the old or the
 * new one, complete.
 */
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import {
  nextStateFolder,
  promoteState,
  settleState,
  stageState,
  stateFolder,
} from "../../src/log/disk/state-folder.ts";
import { readCheckpoint, StateStore } from "../../src/log/disk/state-store.ts";
import type { StateRecord } from "../../src/rules/state/records/tables.ts";
import { takeCheckpoint } from "../../src/rules/state/store/checkpoint.ts";
import { sha256 } from "../state/memory-state.ts";

let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "triad state "));
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

const fail = (error: Error): never => {
  throw error;
};

/** Writes records at each index from `from` to `to`. */
function apply(store: StateStore, from: number, to: number): void {
  for (let index = from; index <= to; index++) {
    const record = { value: index } as unknown as StateRecord;
    const key = `fact/c/${index % 50}`;
    store.commit(new Map([[key, record]]), { index, term: 1 });
  }
  takeCheckpoint(store, sha256);
}

async function make(folder: string, index: number): Promise<void> {
  const store = StateStore.open(folder, fail);
  apply(store, 1, index);
  await store.close();
}

const remains = (): readonly string[] =>
  readdirSync(dir).filter((name) => name.startsWith("state"));

describe("replacing the state", () => {
  it.each([
    ["keeps the old state after a crash before the log restarts", 0, 10],
    ["ends with the new state after a crash before the first rename", 100, 100],
  ])("%s", async (_, logBase, expected) => {
    await make(stateFolder(dir), 10);
    await make(join(dir, "in"), 100);
    stageState(dir, join(dir, "in"));
    settleState(dir, logBase);
    expect(readCheckpoint(stateFolder(dir))?.index).toBe(expected);
    expect(remains()).toEqual(["state"]);
  });

  it("ends with the new state after a crash between the two renames", async () => {
    await make(stateFolder(dir), 10);
    await make(nextStateFolder(dir), 100);
    renameSync(stateFolder(dir), join(dir, "state.old"));
    settleState(dir, 100);
    expect(readCheckpoint(stateFolder(dir))?.index).toBe(100);
    expect(remains()).toEqual(["state"]);
  });

  it("ends with the new state after a crash before the old one is removed", async () => {
    await make(stateFolder(dir), 100);
    await make(join(dir, "state.old"), 10);
    settleState(dir, 100);
    expect(remains()).toEqual(["state"]);
  });

  it("is refused if the state ends before the log begins", async () => {
    expect(() => settleState(dir, 50)).toThrow(
      expect.objectContaining({
        code: "TRIAD_STORE_CORRUPT",
        message: expect.stringContaining("Otherwise replace this coordinator"),
      }),
    );
    await make(stateFolder(dir), 49);
    expect(() => settleState(dir, 50)).toThrow(
      expect.objectContaining({ code: "TRIAD_STORE_CORRUPT" }),
    );
    await make(nextStateFolder(dir), 40);
    expect(() => settleState(dir, 50)).toThrow(
      expect.objectContaining({ code: "TRIAD_STORE_CORRUPT" }),
    );
    settleState(dir, 49);
  });

  it("is refused if the file of the state is damaged", async () => {
    await make(stateFolder(dir), 10);
    writeFileSync(join(stateFolder(dir), "data.mdb"), Buffer.alloc(64 * 1024, 0x5a));
    expect(() => settleState(dir, 0)).toThrow(
      expect.objectContaining({ code: "TRIAD_STORE_CORRUPT" }),
    );
  });

  it("takes effect at once in an open store, and lasts after the files are moved", async () => {
    await make(stateFolder(dir), 10);
    const store = StateStore.open(stateFolder(dir), fail);
    apply(store, 11, 20);
    await make(join(dir, "in"), 100);
    stageState(dir, join(dir, "in"));
    expect(store.list("fact/c/").size).toBeGreaterThan(0);
    let seen = 0;
    await store.replaceBy(nextStateFolder(dir), () => {
      seen = store.applied.index;
    });
    promoteState(dir);
    expect([seen, store.durableIndex]).toEqual([100, 100]);
    expect(store.get("fact/c/0")).toEqual({ value: 100 });
    apply(store, 101, 130);
    await store.close();
    expect(readCheckpoint(stateFolder(dir))?.index).toBe(130);
    expect(remains()).toEqual(["state"]);
  });
});

describe("a copy of the state", () => {
  it("has the state of one log index, although entries are applied meanwhile", async () => {
    const store = StateStore.open(stateFolder(dir), fail);
    let index = 500;
    apply(store, 1, index);
    await store.flush();
    let applying = true;
    const work = (async () => {
      while (applying) {
        apply(store, index + 1, index + 20);
        index += 20;
        await store.flush();
      }
    })();
    for (const round of [1, 2, 3]) {
      const folder = join(dir, `copy${round}`);
      mkdirSync(folder);
      const mark = await store.copyTo(folder);
      expect(mark.index).toBeGreaterThan(0);
      const copy = StateStore.open(folder, fail);
      // Each of the fifty facts must be the last one written at or before the copy's index.
      // Otherwise the copy mixes two states.
      for (const [key, record] of copy.list("fact/c/")) {
        const slot = Number(key.split("/").at(-1));
        const last = mark.index - ((((mark.index - slot) % 50) + 50) % 50);
        expect((record as unknown as { value: number }).value).toBe(last);
      }
      await copy.close();
    }
    applying = false;
    await work;
    expect(store.durableIndex).toBeLessThanOrEqual(store.applied.index);
    await store.flush();
    expect(store.durableIndex).toBe(store.applied.index);
    await store.close();
    expect(existsSync(stateFolder(dir))).toBe(true);
    cpSync(stateFolder(dir), join(dir, "again"), { recursive: true });
    expect(readCheckpoint(join(dir, "again"))?.index).toBe(index);
  });

  it("can be opened and written to for a long time", async () => {
    let index = 0;
    const write = async (store: StateStore, checkpoints: number): Promise<void> => {
      for (let n = 0; n < checkpoints; n++) {
        const records = Array.from({ length: 400 }, (): [string, StateRecord | undefined] => {
          const slot = (++index * 7_919) % 5_000;
          const record = { text: "x".repeat(slot % 1_500), index } as unknown as StateRecord;
          return [`event/c/${slot}`, index % 5 === 0 ? undefined : record];
        });
        store.commit(new Map(records), { index, term: 1 });
        takeCheckpoint(store, sha256);
        await store.flush();
      }
    };
    let store = StateStore.open(stateFolder(dir), fail);
    await write(store, 30);
    // A fault in lmdb would end the process, and this test file would have no result at all.
    for (const round of [1, 2]) {
      const folder = join(dir, `life${round}`);
      mkdirSync(folder);
      await store.copyTo(folder);
      const all = [...store.list("event/c/")];
      await store.close();
      store = StateStore.open(folder, fail);
      expect([...store.list("event/c/")]).toEqual(all);
      await write(store, 30);
    }
    await store.close();
  }, 60_000);
});
