/**
 * The changes since the previous release that are meant to reach all teams. An entry names the kind
 * of call, what the release did, and what happens now, so that it hides no other difference.
 */
import type { Correction } from "./compare.ts";

export const CORRECTIONS: readonly Correction[] = [];
