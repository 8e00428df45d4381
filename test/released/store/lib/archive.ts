/**
 * Packs the stored data into one file: the cluster's folder and the batch that belongs to it. The
 * logs and the list of processes are left out, because they name paths of one machine.
 */
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { zstdDecompressSync } from "node:zlib";
import { BATCH_FILES } from "./batch.ts";

export function pack(folder: string, archive: string): void {
  const owner = ["--owner=0", "--group=0", "--numeric-owner", "--sort=name"];
  const left = ["--exclude=data/run", "--exclude=data/logs"];
  const beside = BATCH_FILES.filter((file) => existsSync(join(folder, file)));
  execFileSync("tar", [
    "-I",
    "zstd -19",
    "-cf",
    archive,
    "-C",
    folder,
    ...owner,
    ...left,
    "data",
    ...beside,
  ]);
}

/** Uses the checkout's Node to decompress, so the machine needs no zstd. */
export function unpack(archive: string, folder: string): void {
  execFileSync("tar", ["-xmf", "-", "--no-same-owner", "-C", folder], {
    input: zstdDecompressSync(readFileSync(archive)),
  });
}
