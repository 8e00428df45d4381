/** Objects as files of one folder. */
import { mkdir, open, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { MissingObject, type ObjectStore } from "./object-store.ts";

async function syncFolder(folder: string): Promise<void> {
  await using handle = await open(folder, "r");
  await handle.sync();
}

export function folderStore(folder: string): ObjectStore {
  return {
    async put(object, bytes) {
      if ((await mkdir(folder, { recursive: true, mode: 0o700 })) !== undefined)
        await syncFolder(dirname(folder));
      await using file = await open(join(folder, object), "wx", 0o600);
      for await (const piece of bytes) await file.writeFile(piece);
      await file.sync();
      await syncFolder(folder);
    },
    async read(object, from, to) {
      const file = await open(join(folder, object), "r").catch((error: NodeJS.ErrnoException) => {
        throw error.code === "ENOENT" ? new MissingObject(object, error) : error;
      });
      return file.createReadStream({ start: from, end: to - 1 });
    },
    remove: (object) => rm(join(folder, object), { force: true }),
  };
}
