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
  const allKeys = app.tx.accessKeys();
  const existing = allKeys.find((key) => key.id === id);
  if (existing?.digest === digest) return { outcome: "duplicate" };
  if (existing !== undefined)
    return {
      outcome: "conflict",
      code: "TRIAD_KEY_EXISTS",
      message: `a different key with the id ${id} exists; revoke it first`,
    };
  const tenantKeyCount = allKeys.filter((key) => spaceOf(key.id) === spaceOf(id)).length;
  // The tenants (`space`) share the cluster's limit, and each gets a fair share of it.
  if (!hasShare(tenantKeyCount, allKeys.length, limits.ACCESS_KEYS_MAX))
    return refuseCommand("TRIAD_KEYS_MAX", `there are ${tenantKeyCount} keys`);
  if (maker !== undefined && app.tx.accessKey(maker) === undefined)
    return refuseCommand("TRIAD_UNAUTHORIZED", "your key was revoked");
  const expiryTimes = [lifetimeMs === undefined ? undefined : app.at + lifetimeMs, until].filter(
    (at) => at !== undefined,
  );
  const record: AccessKeyRecord = {
    id,
    digest,
    can,
    addedAt: app.at,
    expiresAt: expiryTimes.length === 0 ? null : Math.min(...expiryTimes),
    ...(chat === undefined ? {} : { chat }),
    ...(signal && { signal }),
    ...(who === undefined ? {} : { madeBy: who }),
    ...(maker === undefined ? {} : { maker }),
  };
  app.tx.put(keys.accessKey(digest), record);
  return ok;
}

export function removeKey(app: Application, { key: id }: RemoveKey): CommandResult {
  const allKeys = app.tx.accessKeys();
  const key = allKeys.find((one) => one.id === id);
  if (key === undefined) return refuseCommand("TRIAD_KEY_NOT_FOUND", `there is no key ${id}`);
  const revoked = [key];
  for (const { digest } of revoked) {
    app.tx.remove(keys.accessKey(digest));
    revoked.push(...allKeys.filter(({ maker }) => maker === digest));
  }
  return ok;
}
