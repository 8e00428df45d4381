/** Files on the command line: those of `triad submit --file`, and `triad files get`. */
import { createWriteStream, openAsBlob, statSync } from "node:fs";
import { rename, rm } from "node:fs/promises";
import { basename } from "node:path";
import { pipeline } from "node:stream/promises";
import type { FileView, TriadClient } from "@triad/client";
import { limits, messageOf, TriadError } from "@triad/protocol/words";
import { type ClusterFlags, connectCluster } from "../../connection/connect.ts";
import { parsePath } from "../../settings/values.ts";
import { EXIT } from "../../terminal/exit-code.ts";
import { hint } from "../../terminal/hints.ts";
import { json, note } from "../../terminal/output.ts";

/** Checks all paths before the first upload. */
export function checkFiles(paths: readonly string[]): void {
  if (paths.length > limits.FILES_MAX)
    throw new TriadError("TRIAD_USAGE", `a task may have ${limits.FILES_MAX} files`);
  for (const path of paths) {
    const stats = statSync(path, { throwIfNoEntry: false });
    const problem =
      stats === undefined
        ? "does not exist"
        : !stats.isFile()
          ? "is not a file"
          : stats.size === 0
            ? "is empty"
            : undefined;
    if (problem !== undefined) throw new TriadError("TRIAD_USAGE", `--file ${path} ${problem}`);
  }
}

export async function uploadFiles(
  client: TriadClient,
  paths: readonly string[],
  space: string,
): Promise<readonly FileView[]> {
  const files: FileView[] = [];
  for (const path of paths) {
    if (process.stderr.isTTY) note(`uploading ${path}`);
    const blob = await openAsBlob(path).catch((cause: unknown) => {
      throw new TriadError(
        "TRIAD_USAGE",
        `--file ${path} can't be read: ${messageOf(cause)}`,
        undefined,
        { cause },
      );
    });
    files.push(await client.files.upload(blob, basename(path), space === "" ? {} : { space }));
  }
  return files;
}

export function describeFile({ id, name, type, bytes }: FileView): string {
  return `${name} (${type}, ${bytes} bytes): ${hint(`files get ${id} --out FILE`)}`;
}

export async function runFilesGet(
  id: string,
  flags: ClusterFlags & { readonly out: string; readonly json?: boolean },
): Promise<number> {
  const out = parsePath(flags.out);
  if (!out.ok) throw new TriadError("TRIAD_USAGE", `--out ${out.problem}`);
  const response = await (await connectCluster(flags)).files.download(id);
  // An interrupted download must not look like the file.
  const partial = `${flags.out}.part`;
  try {
    await pipeline(response.body ?? [], createWriteStream(partial));
    await rename(partial, flags.out);
  } catch (cause) {
    await rm(partial, { force: true });
    throw new TriadError(
      "TRIAD_FILE_UNAVAILABLE",
      `${flags.out} was not written: ${messageOf(cause)}`,
      undefined,
      { cause },
    );
  }
  const written = {
    file: flags.out,
    type: response.headers.get("content-type"),
    bytes: statSync(flags.out).size,
  };
  if (flags.json === true) json(written);
  else note(`wrote ${written.bytes} bytes of ${written.type} to ${written.file}`);
  return EXIT.done;
}
