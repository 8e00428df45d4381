/**
 * Decides how long a team remembers its users. All versions of the team share that memory, so a
 * deployment with a wrong setting must not erase it. For example, if a new version shortens the
 * retention from a year to a day, a rollback must still find the whole year.
 *
 * - R1: The retention of the version that has, or last had, all tasks always applies. So a canary
 *   removes nothing.
 * - R2: That retention still applies for EARLIER_RETENTION_MS after another version has taken over.
 *   So a rollback finds everything.
 * - R3: A longer retention applies at once, to the users that its version serves. It applies to
 *   absent users once that version has all tasks.
 */
import { limits, type TeamManifest } from "@triad/protocol";
import { keys } from "../../records/keys.ts";
import type { EarlierRetentions } from "../../records/version-records.ts";
import type { Application } from "../../store/application.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { readTeamSettings } from "../../store/version-lookup.ts";

/**
 * The retention of the stable version, not of a canary (R1). Undefined if that version has no
 * memory.
 */
export function readStableRetention(tx: StateReader): number | undefined {
  const { share = 1, before } = tx.rollout() ?? {};
  return readTeamSettings(tx, share < 1 ? before : undefined).userRetentionMs;
}

function listEarlierRetentions({ tx, at }: Application): EarlierRetentions["earlier"] {
  return (tx.get(keys.earlierRetentions)?.earlier ?? []).filter(({ until }) => until > at);
}

/** The shortest retention that currently applies, whatever a version has set. */
export function computeMinimumRetention(app: Application): number {
  return Math.max(
    readStableRetention(app.tx) ?? 0,
    ...listEarlierRetentions(app).map(({ keepMs }) => keepMs),
  );
}

/**
 * Keeps the present retention in force for a grace period (R2). Call it before the versions or
 * their shares change.
 */
export function holdRetention(app: Application): void {
  const keepMs = readStableRetention(app.tx);
  if (keepMs === undefined) return;
  const longer = listEarlierRetentions(app).filter((one) => one.keepMs > keepMs);
  app.tx.put(keys.earlierRetentions, {
    earlier: [...longer, { keepMs, until: app.at + limits.EARLIER_RETENTION_MS }],
  });
}

/** The warning for a new version whose retention does not apply at once. */
export function describeDelayedRetention(
  app: Application,
  { userRetentionMs }: Pick<TeamManifest, "userRetentionMs">,
): string | undefined {
  if (userRetentionMs === undefined || userRetentionMs >= computeMinimumRetention(app))
    return undefined;
  const days = limits.EARLIER_RETENTION_MS / (24 * 3_600_000);
  return `the retention of memory is shorter than before. It applies ${days} days after the earlier version stops receiving tasks, and then removes older memory permanently`;
}
