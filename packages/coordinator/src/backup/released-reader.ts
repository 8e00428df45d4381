/**
 * The public form of `readBackup`, as earlier releases offered it: `take` gets the state as an LMDB
 * file.
 */
import { createReadStream } from "node:fs";
import { readStateOfBackup } from "./backup-files.ts";
import type { BackupContents } from "./backup-format.ts";
import { type BackupReading, readBackup as readParts } from "./backup-reader.ts";

interface ReleasedReading extends Omit<BackupReading, "take"> {
  readonly take?: (part: "state" | { readonly chunk: string }, piece: Uint8Array) => Promise<void>;
}

export async function readBackup(
  file: string,
  { take, ...reading }: ReleasedReading = {},
): Promise<BackupContents> {
  if (take === undefined) return readParts(file, reading);
  let hasRecords = false;
  const contents = await readParts(file, {
    ...reading,
    async take(part, piece) {
      if (part === "records") hasRecords = true;
      else await take(part, piece);
    },
  });
  if (hasRecords)
    await readStateOfBackup(file, async (folder) => {
      for await (const piece of createReadStream(`${folder}/data.mdb`)) await take("state", piece);
    });
  return contents;
}
