/** `triad backup FILE --verify`: checks an existing backup and its files, without a cluster. */
import { filesOfBackup, readBackup, verifyFiles } from "@triad/coordinator/backup";
import { plural, TriadError } from "@triad/protocol/words";
import { EXIT } from "../../terminal/exit-code.ts";
import { note } from "../../terminal/output.ts";
import { withProgress } from "../../terminal/progress.ts";
import {
  type BackupFlags,
  countFaults,
  findFilesFolder,
  pathOf,
  progressOf,
  readPackedFiles,
  reportBackup,
  requireNoFiles,
} from "./backup.ts";

export async function runVerify(word: string, flags: BackupFlags): Promise<number> {
  if ((flags.url ?? flags.dataDir ?? flags.from ?? flags.contextKey) !== undefined) {
    throw new TriadError(
      "TRIAD_USAGE",
      "--verify reads only the backup and --files; leave out --url, --data-dir, --from and --context-key",
    );
  }
  const file = pathOf("FILE", word);
  const folder = findFilesFolder(flags.files === false ? undefined : flags.files);

  const contents = await withProgress(`checking ${file}`, (say) =>
    readBackup(file, { progress: progressOf(say).checked }),
  );
  const checked =
    folder === undefined
      ? readPackedFiles(contents)
      : await withProgress(`checking ${folder}`, async () => {
          const named = await filesOfBackup(file);
          return countFaults(named.length, await verifyFiles(named, folder));
        });
  reportBackup(file, contents, checked, flags.json === true);
  if (checked === undefined) {
    if (flags.files !== false)
      await requireNoFiles(
        file,
        "TRIAD_BACKUP_INVALID",
        "it does not contain; add --files DIR to check their folder, or --no-files",
      );
    note("The backup's checksums are valid.");
    return EXIT.done;
  }
  if (checked.missingFiles > 0) {
    const advice =
      folder === undefined
        ? "make a new backup"
        : "delete the changed ones there, and make a new backup with the same --files";
    throw new TriadError(
      "TRIAD_BACKUP_INVALID",
      `${folder ?? file} lacks an intact copy of ${plural(checked.missingFiles, "file")}; ${advice}`,
    );
  }
  note("The checksums of the backup and of its files are valid.");
  return EXIT.done;
}
