/**
 * The commands that control access to the API: they create and revoke API keys, and set the limits
 * of a tenant (`space`).
 *
 * The id of everything that belongs to a tenant ends with the tenant's name, as in `t-1@acme`
 * (tasks/ids.ts). So no record needs a field for its tenant, and nothing can belong to two tenants.
 */
import { z } from "zod";
import { BUDGET_USD_MAX, KEY_LENGTH_MAX, OPEN_TASKS_MAX } from "../limits.ts";
import { id, list, optional, type Shape, text, token, whole } from "../wire/schema-parts.ts";
import { RIGHTS } from "./rights.ts";

export const spaceLimitsSchema = z.strictObject({
  tasks: optional(
    z.number().int().min(0).max(OPEN_TASKS_MAX).describe("Unfinished tasks at a time."),
  ),
  activeTasks: optional(
    z
      .number()
      .int()
      .min(0)
      .max(OPEN_TASKS_MAX)
      .describe("The same, without those that wait for a person."),
  ),
  steps: optional(
    z
      .number()
      .int()
      .min(0)
      .max(OPEN_TASKS_MAX)
      .describe("Steps that run at a time, also those of called tasks. Further steps wait."),
  ),
  tasksPerMinute: optional(z.number().int().min(0).max(1e6).describe("New tasks a minute.")),
  fileMib: optional(
    z.number().int().min(0).max(1e9).describe("All its files together, in MiB. Default: 10,240."),
  ),
  usdPerMonth: optional(
    z
      .number()
      .min(0)
      .max(BUDGET_USD_MAX)
      .describe(
        "Cost of its calls of models in a calendar month (UTC), in US dollars by the prices that agents declare. Once it is reached, no step begins.",
      ),
  ),
});
/** The limits of a tenant (`space`). A limit that is absent does not apply. */
export interface SpaceLimits extends Shape<typeof spaceLimitsSchema> {}

/** Who sent a command, as checked by the coordinator that received the request. */
export const who = optional(text(KEY_LENGTH_MAX));

export const addKey = z.object({
  type: z.literal("AddKey"),
  /** The key's name, as an id within the key's tenant. */
  key: id,
  /** SHA-256 of the secret, in hex. */
  digest: text(64),
  can: list(z.enum(RIGHTS), RIGHTS.length),
  /** The key has the permission `chat`, in addition to those in `can`. */
  chat: optional(z.literal(true)),
  /** The key has the permission `signal`, in addition to those in `can`. */
  signal: optional(z.literal(true)),
  lifetimeMs: optional(whole),
  /** The digest of the key that creates the new key. Revoking the creator revokes both. */
  maker: optional(text(64)),
  /** When the creator's access expires. The new key expires no later. */
  until: optional(whole),
  who,
});
export interface AddKey extends Shape<typeof addKey> {}

export const removeKey = z.object({ type: z.literal("RemoveKey"), key: id, who });
export interface RemoveKey extends Shape<typeof removeKey> {}

/** Writes the download of a backup into the audit log, and changes nothing else. */
export const noteBackup = z.object({ type: z.literal("NoteBackup"), who });

export const limitSpace = z.object({
  type: z.literal("LimitSpace"),
  space: token,
  limits: spaceLimitsSchema,
  who,
});
export interface LimitSpace extends Shape<typeof limitSpace> {}
