/** The backup functions for the command line. */

export { stateFolder } from "../log/disk/state-folder.ts";
export { folderStore } from "../log/files/folder-store.ts";
export { type BackupProgress, writeBackup } from "./backup-file.ts";
export {
  type CopiedFiles,
  type FileSource,
  filesOfBackup,
  sourceOf,
  storeOf,
} from "./backup-files.ts";
export type { BackupContents, FileFault } from "./backup-format.ts";
export { readBackup } from "./backup-reader.ts";
export { backUpFiles, verifyFiles } from "./file-faults.ts";
export { backupFolder, logEnd } from "./folder-backup.ts";
export { countOverdueIn, failedRestore, restoreMembers } from "./restore.ts";
export { type RestoredFile, restoreFiles } from "./restored-files.ts";
export { countLockedInBackup, countLockedTasks } from "./sealed-contexts.ts";
