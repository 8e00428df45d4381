/**
 * Replaying the end of a log written by a released version gives the same state as it did there. In
 * a stored cluster, one coordinator's state is behind another's. The test applies the other's log
 * to it, and then both must be equal to the last byte.
 */
import { hash } from "node:crypto";
import { globSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { open } from "lmdb";
import { afterAll, beforeAll, expect, it } from "vitest";
import { unpack } from "../../../../test/released/store/lib/archive.ts";
import { STATE_KEYS } from "../../src/log/disk/state-keys.ts";
import { readCheckpoint, StateStore } from "../../src/log/disk/state-store.ts";
import { readLog } from "../../src/log/disk/wal/wal-reader.ts";
import { StateMachine } from "../../src/log/state-machine.ts";
import { Checkpoints } from "../../src/rules/state/store/checkpoint.ts";

const store = join(import.meta.dirname, "../../../../test/released/store");
const archives = globSync("work-*.tar.zst", { cwd: store });
const sha256 = (bytes: Uint8Array): string => hash("sha256", bytes, "hex");

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "triad-released-log-"));
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/**
 * Applies a log to a state up to an entry, with the same checkpoints as the log's own coordinator.
 */
async function bringTo(last: number, state: StateStore, log: string): Promise<void> {
  const machine = new StateMachine(state, sha256);
  const checkpoints = new Checkpoints(state, sha256, (since) =>
    machine.rules.isCheckpointDue(since),
  );
  for (const { index, term, type, data } of readLog(log).entries()) {
    if (index <= state.applied.index || index > last) continue;
    expect(index).toBe(state.applied.index + 1);
    const isCommand = type === "EntryNormal" && data.length > 0;
    const { writes, weight } = isCommand ? machine.apply(data) : { writes: new Map(), weight: 0 };
    state.commit(writes, { index, term });
    if (isCommand) checkpoints.applied(weight);
  }
  await state.flush();
}

/** All records in their stored form. */
async function recordsOf(state: string): Promise<ReadonlyMap<string, string>> {
  const db = open<Uint8Array, string>({
    path: state,
    encoding: "binary",
    keyEncoder: STATE_KEYS,
    noSubdir: false,
    readOnly: true,
  });
  try {
    return new Map(
      [...db.getRange({})].map(({ key, value }) => [key, Buffer.from(value).toString("latin1")]),
    );
  } finally {
    await db.close();
  }
}

it("there are stored clusters of released versions", () =>
  expect(archives.length).toBeGreaterThan(0));

it.each(archives)(
  "applying the log of a released version gives the same state as that version: %s",
  async (archive) => {
    const opened = mkdtempSync(join(folder, "opened-"));
    unpack(join(store, archive), opened);
    const coordinators = ["c1", "c2", "c3"]
      .map((id) => join(opened, "data", id))
      .map((own) => ({
        log: join(own, "log"),
        state: join(own, "state"),
        checkpoint: readCheckpoint(join(own, "state")),
      }))
      .toSorted((a, b) => (a.checkpoint?.index ?? 0) - (b.checkpoint?.index ?? 0));
    const [behind, , ahead] = coordinators;
    const stored = ahead!.checkpoint!;
    expect(stored.index).toBeGreaterThan(behind!.checkpoint!.index);

    const state = StateStore.open(behind!.state, (error) => {
      throw error;
    });
    await bringTo(stored.index, state, ahead!.log);
    expect(state.checkpoint).toEqual(stored);
    await state.close();
    const [was, is] = [await recordsOf(ahead!.state), await recordsOf(behind!.state)];
    expect([...was.keys(), ...is.keys()].filter((key) => was.get(key) !== is.get(key))).toEqual([]);
  },
);
