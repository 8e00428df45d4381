/**
 * `triad restore FILE`: checks a backup and creates a data directory from it, which `triad up` can
 * start.
 */

import { existsSync } from "node:fs";
import type { CopiedFiles, RestoredFile } from "@triad/coordinator/backup";
import { messageOf, plural, shellWord, TriadError } from "@triad/protocol/words";
import { findKey, getKeyFile, readKeyFile, writeKeyFile } from "../../backups/context-key-copy.ts";
import { ClusterFiles } from "../../cluster/cluster-files.ts";
import { assertEmpty, restoreCluster } from "../../cluster/restored-cluster.ts";
import { listDefaultTeamFiles } from "../../init/user-project.ts";
import { readConfigFile, resolveSettings } from "../../settings/configuration.ts";
import { coordinators, dataDir, team } from "../../settings/settings.ts";
import { EXIT } from "../../terminal/exit-code.ts";
import { data, json, note } from "../../terminal/output.ts";
import { throttleProgress, withProgress } from "../../terminal/progress.ts";
import { findFilesFolder, megabytes, pathOf, progressOf } from "./backup.ts";

export interface RestoreFlags {
  readonly dataDir?: string;
  readonly coordinators?: string;
  readonly files?: string;
  readonly contextKey?: string;
  readonly json?: boolean;
}

export async function runRestore(path: string, flags: RestoreFlags): Promise<number> {
  const { json: asJson, files: filesFlag, contextKey, ...settingFlags } = flags;
  const key =
    contextKey === undefined ? undefined : readKeyFile(pathOf("--context-key", contextKey));
  const file = pathOf("FILE", path);
  const folder = findFilesFolder(filesFlag);
  const layers = {
    flags: settingFlags,
    env: process.env,
    file: await readConfigFile(process.cwd()),
  };
  const settings = resolveSettings({ dataDir, coordinators, team }, layers);
  const startAdvice = describeStart(settings.dataDir, settings.team);
  const files = new ClusterFiles(settings.dataDir);
  const { readBackup } = await import("@triad/coordinator/backup");
  assertEmpty(files);
  const { contents, identity, uploads } = await withProgress(
    `restoring ${file} into ${files.dataDir}`,
    async (say) => {
      const report = process.stderr.isTTY ? say : throttleProgress(say);
      const contents = await readBackup(file, { progress: progressOf(say).checked });
      const progress = (read: number, size: number): void =>
        report(`${megabytes(read)} of ${megabytes(size)} restored`);
      return {
        contents,
        ...(await restoreCluster(files, {
          file,
          contents,
          coordinators: settings.coordinators,
          progress,
        })),
      };
    },
  );
  const { missingChunks, takenAt, index } = contents;
  if (missingChunks > 0)
    note(
      `warning: ${plural(missingChunks, "chunk of a large output is", "chunks of large outputs are")} missing from the backup; their tasks are restored, their full texts are not`,
    );
  const {
    cluster,
    coordinators: [first],
  } = identity;
  if (key !== undefined) writeKeyFile(getKeyFile(files.dataDir), key);
  await checkContextKey(files, first?.id ?? "");
  const copied = await copyUploads(files, uploads, file, folder);
  if (copied.missingFiles > 0)
    note(
      `warning: ${copied.missingFiles} of ${plural(copied.files, "file is", "files are")} neither in the backup nor in ${getFileStoreLocation(files)}, so their tasks lack them; if you have them in a folder, restore again with --files DIR`,
    );
  const overdueChats = await checkRetention(files, first?.id ?? "");
  if (asJson === true)
    json({
      cluster,
      dataDir: files.dataDir,
      from: contents.cluster,
      takenAt,
      index,
      missingChunks,
      overdueChats,
      ...copied,
    });
  else
    data(
      `cluster ${cluster} is in ${files.dataDir}, with the data of ${contents.cluster} from ${takenAt}; ${startAdvice}`,
    );
  return EXIT.done;
}

/** A backup has no code, so `triad up` needs the team file too. */
function describeStart(folder: string, configuredTeam: string | undefined): string {
  const teamFile = configuredTeam ?? listDefaultTeamFiles(process.cwd()).find(existsSync);
  const file = teamFile === undefined ? "FILE" : shellWord(teamFile);
  const folderOption = `--data-dir ${shellWord(folder)}`;
  return [
    `start it with \`triad up ${folderOption} --team ${file}\``,
    `To run it in one process, use \`triad start ${file} ${folderOption}\`, or \`triad dev\`.`,
    teamFile === undefined
      ? "FILE is the team file that the old cluster ran."
      : `If the old cluster ran another team file than ${file}, name that one.`,
  ].join("\n");
}

async function checkRetention(files: ClusterFiles, coordinator: string): Promise<number> {
  const { countOverdueIn, stateFolder } = await import("@triad/coordinator/backup");
  const overdue = await countOverdueIn(stateFolder(files.storeFolder(coordinator)));
  if (overdue > 0) {
    note(
      `warning: ${plural(overdue, "chat is", "chats are")} past the backup's retention, and will be removed when the first worker has registered, or an hour after the start; ` +
        "to keep them, give the team a longer `chats.retention` first",
    );
  }
  return overdue;
}

/** With another key, a task that has a `runtimeContext` can neither go on nor undo its work. */
async function checkContextKey(files: ClusterFiles, coordinator: string): Promise<void> {
  const { countLockedTasks, stateFolder } = await import("@triad/coordinator/backup");
  const key = findKey([files.dataDir]);
  const locked = countLockedTasks(stateFolder(files.storeFolder(coordinator)), key);
  if (locked === 0) return;
  const tasks = locked === 1 ? "1 open task needs" : `${locked} open tasks need`;
  const problem =
    key === undefined ? "backups don't include it" : "the given key is a different one";
  note(
    `warning: ${tasks} the old cluster's context.key for the \`runtimeContext\`, and ${problem}; ` +
      `before you start the cluster, copy it to ${getKeyFile(files.dataDir)} or set TRIAD_CONTEXT_KEY`,
  );
}

const getFileStoreLocation = (files: ClusterFiles): string =>
  process.env["TRIAD_FILES"] || files.filesFolder;

/** Gives the new cluster's store its files, and counts those that no source has. */
async function copyUploads(
  files: ClusterFiles,
  uploads: readonly RestoredFile[],
  archive: string,
  folder: string | undefined,
): Promise<CopiedFiles> {
  const { folderStore, restoreFiles, storeOf } = await import("@triad/coordinator/backup");
  try {
    const from = { archive, folder: folder === undefined ? undefined : folderStore(folder) };
    return await withProgress(`copying files to ${getFileStoreLocation(files)}`, async () =>
      restoreFiles(uploads, from, await storeOf(process.env, files.filesFolder)),
    );
  } catch (cause) {
    const message = `the files could not be copied to ${getFileStoreLocation(files)}: ${messageOf(cause)}; remove ${files.dataDir}, and restore again`;
    throw new TriadError("TRIAD_BACKUP_FAILED", message, { folder }, { cause });
  }
}
