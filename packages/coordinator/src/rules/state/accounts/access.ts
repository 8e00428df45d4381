/**
 * Adds and revokes API keys. A key is found by the digest of its secret, so that every request can
 * be checked with one read. The secret itself is never stored.
 *
 * A key may be created with another key, its `maker`. It then expires with that key at the latest,
 * and is revoked with it.
 */
import {
  type AddKey,
  type CommandResult,
  hasShare,
  limits,
  type RemoveKey,
  spaceOf,
} from "@triad/protocol";
import type { AccessKeyRecord } from "../records/access-records.ts";
import { keys } from "../records/keys.ts";
import { type Application, ok, refuseCommand } from "../store/application.ts";

export function addKey(
  app: Application,
  { key: id, digest, can, chat, signal, lifetimeMs, maker, until, who }: AddKey,
): CommandResult {
  const known = app.tx.accessKeys();
  const same = known.find((key) => key.id === id);
  if (same?.digest === digest) return { outcome: "duplicate" };
  if (same !== undefined)
    return {
      outcome: "conflict",
      code: "TRIAD_KEY_EXISTS",
      message: `there is another key ${id}; revoke it first`,
    };
  const own = known.filter((key) => spaceOf(key.id) === spaceOf(id)).length;
  if (!hasShare(own, known.length, limits.ACCESS_KEYS_MAX))
    return refuseCommand("TRIAD_KEYS_MAX", `there are ${own} keys`);
  if (maker !== undefined && app.tx.accessKey(maker) === undefined)
    return refuseCommand("TRIAD_UNAUTHORIZED", "your key was revoked");
  const ends = [lifetimeMs === undefined ? undefined : app.at + lifetimeMs, until].filter(
    (at) => at !== undefined,
  );
  const record: AccessKeyRecord = {
    id,
    digest,
    can,
    addedAt: app.at,
    expiresAt: ends.length === 0 ? null : Math.min(...ends),
    ...(chat === undefined ? {} : { chat }),
    ...(signal && { signal }),
    ...(who === undefined ? {} : { madeBy: who }),
    ...(maker === undefined ? {} : { maker }),
  };
  app.tx.put(keys.accessKey(digest), record);
  return ok;
}

export function removeKey(app: Application, { key: id }: RemoveKey): CommandResult {
  const known = app.tx.accessKeys();
  const key = known.find((one) => one.id === id);
  if (key === undefined) return refuseCommand("TRIAD_KEY_NOT_FOUND", `there is no key ${id}`);
  const revoked = [key];
  for (const { digest } of revoked) {
    app.tx.remove(keys.accessKey(digest));
    revoked.push(...known.filter(({ maker }) => maker === digest));
  }
  return ok;
}
