/** Removes what a crash left next to a recovered log. */
import type { Disk } from "./wal-disk.ts";
import type { RecoveredLog } from "./wal-recovery.ts";
import { SPARE_NAME, segmentName } from "./wal-segment.ts";

/**
 * Removes an unfinished spare file, segments after the end (they never held a flushed batch), and
 * files that a cut did not get to remove.
 */
export function removeRemains(disk: Disk, folder: string, recovered: RecoveredLog): void {
  const behind = recovered.segments
    .filter((segment) => segment > recovered.end.segment || recovered.end.batch === 0)
    .map(segmentName);
  if (disk.list(folder).includes(SPARE_NAME)) behind.push(SPARE_NAME);
  const before = recovered.segments
    .filter((segment) => segment < recovered.firstKept)
    .map(segmentName);
  // Removes from both ends inwards, so that a crash in between leaves no gap.
  const names = [...behind.reverse(), ...before];
  for (const name of names) disk.remove(`${folder}/${name}`);
  if (names.length > 0) disk.syncFolder(folder);
}
