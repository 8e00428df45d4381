/**
 * A coordinator's data folder in memory. The log and the chunks lie on the disk of the Raft
 * simulator, which loses or tears unflushed writes in a crash. All other files are durable at once.
 */
import fs from "node:fs";
import { VirtualDisk } from "@triad/testkit";
import type { Disk } from "../../../packages/coordinator/src/log/disk/wal/wal-disk.ts";
import {
  getProcess,
  Mailbox,
  type SimulatedProcess,
  type Surroundings,
} from "../runtime/simulated-process.ts";
import { MemoryDatabase } from "./memory-database.ts";

export const DATA_FOLDER = "/simulated";
const FILE_SYSTEM = { bsize: 4_096, blocks: 2 ** 24, bfree: 2 ** 23, bavail: 2 ** 23 };

const storageByProcess = new WeakMap<SimulatedProcess, Storage>();

export class Storage {
  readonly disk: VirtualDisk;
  readonly files = new Map<string, string | MemoryDatabase>();
  isLocked = false;

  constructor({ queue, random }: Surroundings) {
    this.disk = new VirtualDisk({ queue, random: random.fork(), flushMs: [0.1, 3] });
  }

  /** The process uses this folder. At its end, the machine loses power. */
  mount(process: SimulatedProcess): void {
    storageByProcess.set(process, this);
    this.disk.owner = process;
    process.onExit(() => this.disk.crash());
  }
}

const getStorage = (): Storage => storageByProcess.get(getProcess())!;

const disk: Disk = {
  open(path, mode) {
    const file = getStorage().disk.open(path, mode);
    return {
      ...file,
      // The coordinator may use its buffer again, and `slice` of a Buffer makes no copy.
      write: (position, bytes) => file.write(position, new Uint8Array(bytes)),
      fdatasync(done) {
        const mailbox = new Mailbox();
        file.fdatasync((error) => mailbox.post(0, () => done(error)));
      },
    };
  },
  list: (folder) => getStorage().disk.list(folder),
  makeFolder: (folder) => getStorage().disk.makeFolder(folder),
  rename: (from, to) => getStorage().disk.rename(from, to),
  remove: (path) => getStorage().disk.remove(path),
  syncFolder: (folder) => getStorage().disk.syncFolder(folder),
};

function lockDataDir(): { wasLeft: boolean; release(): void } {
  const storage = getStorage();
  const wasLeft = storage.isLocked;
  storage.isLocked = true;
  return { wasLeft, release: () => (storage.isLocked = false) };
}

function openDatabase({ path }: { path: string }): MemoryDatabase {
  const { files } = getStorage();
  const database = files.get(`${path}/data.mdb`) ?? new MemoryDatabase();
  files.set(`${path}/data.mdb`, database).set(`${path}/lock.mdb`, "");
  return database as MemoryDatabase;
}

function remove(path: string): void {
  const { files } = getStorage();
  for (const name of files.keys()) if (`${name}/`.startsWith(`${path}/`)) files.delete(name);
}

function rename(from: string, to: string): void {
  const { files } = getStorage();
  const content = files.get(from);
  if (content === undefined) throw new Error(`ENOENT: ${from}`);
  files.set(to, content).delete(from);
}

const write = (path: string, text: string): void => void getStorage().files.set(path, text);
const isData = (path: string | URL): path is string => String(path).startsWith(DATA_FOLDER);

/** Only these functions exist, so that no other one can reach the real disk. */
const memoryFs = {
  existsSync: (path: string) => (isData(path) ? getStorage().files.has(path) : fs.existsSync(path)),
  readFileSync: (path: string | URL, encoding: "utf8" | null = null) =>
    isData(path) ? getStorage().files.get(path) : fs.readFileSync(path, { encoding }),
  writeFileSync: write,
  renameSync: rename,
  rmSync: remove,
  // So the dashboard has no files, which each coordinator would read and hash.
  readdirSync: () => [],
  statfsSync: () => FILE_SYSTEM,
  statSync: () => undefined,
};

const memoryFsPromises = {
  writeFile: async (path: string, text: string) => write(path, text),
  rm: async (path: string) => remove(path),
  open: async () => ({
    datasync: async () => undefined,
    [Symbol.asyncDispose]: async () => undefined,
  }),
};

const skip = (): void => undefined;

/** The modules that a coordinator gets in place of the real ones. */
export const STORAGE_MODULES = {
  "node:fs": memoryFs,
  "node:fs/promises": memoryFsPromises,
  lmdb: { open: openDatabase },
  "wal-disk-node.ts": {
    NodeDisk: class {
      constructor() {
        Object.assign(this, disk);
      }
    },
  },
  "data-dir-lock.ts": { lockDataDir },
  // These two check and repair the bytes of lmdb's file.
  "lmdb-file.ts": { assertLooksSound: skip },
};
