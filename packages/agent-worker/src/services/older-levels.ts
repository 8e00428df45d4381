/** What workers can't do for clusters below the newest feature level. */
import { TriadError } from "@triad/protocol";

/** Until level 1, facts and messages are found by their words alone. A step may start again on an older worker, and must build the same prompt there. */
export const findsByWords = (level: number | undefined): boolean => (level ?? 0) < 2;

/** @param what what the step wants to use */
export function needsLevel1(level: number | undefined, what: string): void {
  if ((level ?? 0) >= 1) return;
  throw new TriadError("TRIAD_NOT_AVAILABLE", `${what} needs a cluster at feature level 1; \`triad level\` shows its level`);
}
