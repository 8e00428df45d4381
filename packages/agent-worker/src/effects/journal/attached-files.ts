/**
 * The files for the answer that one start of a step has: those of the calls whose results its code
 * has got, recorded or new.
 */
import { type FileView, limits, TriadError } from "@triad/protocol";
import { addOrReplaceFile } from "./call-marks.ts";

export class AttachedFiles {
  /**
   * Those that the step's code has made itself, and those of its tools, models and called agents.
   */
  private own: readonly FileView[] = [];
  private ofCalls: readonly FileView[] = [];

  add(files: readonly FileView[], isOwn: boolean): void {
    if (isOwn) this.own = files.reduce(addOrReplaceFile, this.own);
    else this.ofCalls = [...this.ofCalls, ...files];
  }

  /**
   * @param coming the names of files that must fit too
   * @throws TriadError TRIAD_STEP_INVALID if there are too many
   */
  listWithinLimit(coming: readonly string[] = []): readonly FileView[] {
    const all = [
      ...new Map(
        [...this.ofCalls, ...this.own].map((file) => [`${file.id} ${file.name}`, file]),
      ).values(),
    ];
    const added = new Set(coming.filter((name) => !all.some((file) => file.name === name)));
    if (all.length + added.size <= limits.FILES_MAX) return all;
    throw new TriadError(
      "TRIAD_STEP_INVALID",
      `an answer may have ${limits.FILES_MAX} files; store further ones with \`attach: false\``,
    );
  }
}
