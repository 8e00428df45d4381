/** The uploaded files in a backup, and what a restored cluster gets of them. */
import { hash } from "node:crypto";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { writeBackup } from "../../src/backup/backup-file.ts";
import { filesIn, sourceOf } from "../../src/backup/backup-files.ts";
import { readBackup } from "../../src/backup/backup-reader.ts";
import { packBackup } from "../../src/backup/backup-writer.ts";
import { restoreMembers } from "../../src/backup/restore.ts";
import { restoreFiles } from "../../src/backup/restored-files.ts";
import { stateFolder } from "../../src/log/disk/state-folder.ts";
import { readKeys, StateStore } from "../../src/log/disk/state-store.ts";
import { folderStore } from "../../src/log/files/folder-store.ts";
import { keys } from "../../src/rules/state/records/keys.ts";
import type { StateRecord } from "../../src/rules/state/records/tables.ts";
import { takeCheckpoint } from "../../src/rules/state/store/checkpoint.ts";
import { sha256 } from "../state/memory-state.ts";

const root = mkdtempSync(join(tmpdir(), "triad-files-"));
afterAll(() => rmSync(root, { recursive: true }));

/** The text of each object, and the tenant part of its file's id. */
const OBJECTS = {
  contract: ["A contract.", ""],
  ofAcme: ["A contract.", "@acme"],
  video: ["large".repeat(1_000_000), ""],
} as const;
const TEXTS = Object.values(OBJECTS).map(([text]) => text);

async function backUp(withFiles: boolean, damage: (store: string) => void = () => undefined) {
  const folder = mkdtempSync(join(root, "old-"));
  const [store, archive] = [join(folder, "files"), join(folder, "all.triad")];
  mkdirSync(store);
  const records = new Map<string, StateRecord>([[keys.upload("half"), { by: "c1", until: 1 }]]);
  for (const [object, [text, tenant]] of Object.entries(OBJECTS)) {
    writeFileSync(join(store, object), text);
    const record = { object, type: "text/plain", bytes: text.length, uses: 1 };
    records.set(keys.file(`${hash("sha256", text)}${tenant}`), record);
  }
  damage(store);
  const state = StateStore.open(stateFolder(folder), (error) => expect.unreachable(error.message));
  state.commit(records, { index: 7, term: 1 });
  takeCheckpoint(state, sha256);
  await state.close();
  const contents = await writeBackup(archive, async () =>
    packBackup({
      ...{ index: 7, term: 1, level: 0, state: stateFolder(folder) },
      origin: { cluster: "blue", http: [], coordinators: 1 },
      readChunk: async () => undefined,
      files: withFiles ? sourceOf(folderStore(store)) : undefined,
    }),
  );
  return { store, archive, contents };
}

async function restore(archive: string, store: string) {
  const folder = join(mkdtempSync(join(root, "new-")), "c1");
  const members = [{ folder, node: "node-1", raftId: 1 }];
  const files = await restoreMembers({ file: archive, cluster: "green", members });
  const copied = await restoreFiles(files, { archive, folder: undefined }, folderStore(store));
  const objects = filesIn(stateFolder(folder)).map(({ object }) => object);
  const texts = objects.map((object) => readFileSync(join(store, object), "utf8"));
  expect([copied, texts.sort()]).toEqual([{ files: 3, missingFiles: 0 }, TEXTS]);
  return { objects, uploads: [...readKeys(stateFolder(folder), keys.uploads)] };
}

it("a backup alone restores all files", async () => {
  const { archive, contents } = await backUp(true);
  expect(contents.files).toMatchObject({ count: 3, missing: 0, damaged: 0 });
  await restore(archive, join(root, "empty store"));
});

it.each([true, false])(
  "a cluster that is restored into the old store names none of its objects (files: %s)",
  async (withFiles) => {
    const { archive, store } = await backUp(withFiles);
    const { objects, uploads } = await restore(archive, store);
    expect(readdirSync(store).sort()).toEqual([...objects, ...Object.keys(OBJECTS)].sort());
    expect(uploads).toEqual([]);
  },
);

it("a backup names the files that the store has lost or changed, and has the others", async () => {
  const { contents } = await backUp(true, (store) => {
    rmSync(join(store, "video"));
    writeFileSync(join(store, "ofAcme"), "A CONTRACT.");
  });
  expect(contents.files).toMatchObject({
    ...{ count: 3, missing: 1, damaged: 1, bytes: TEXTS[0]?.length },
    faults: [
      { object: "ofAcme", problem: "changed" },
      { object: "video", problem: "missing" },
    ],
  });
});

it("a changed byte in a file makes the backup invalid", async () => {
  const { archive } = await backUp(true);
  const bytes = readFileSync(archive);
  bytes[bytes.indexOf("A contract.")]! ^= 1;
  writeFileSync(archive, bytes);
  await expect(readBackup(archive)).rejects.toMatchObject({ code: "TRIAD_BACKUP_INVALID" });
});
