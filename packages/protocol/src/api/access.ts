/**
 * Who may use the API: keys with rights, and spaces that separate customers. Whatever belongs to a
 * space has an id that ends with its name: `t-1@acme` (ids.ts). So no record needs a field for it,
 * and nothing can be in two spaces.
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
/** What a space may use. A limit that is absent does not apply. */
export interface SpaceLimits extends Shape<typeof spaceLimitsSchema> {}

/** Who sent a command, as checked by the coordinator that received the request. */
export const who = optional(text(KEY_LENGTH_MAX));

export const addKey = z.object({
  type: z.literal("AddKey"),
  /** Its name, in the space to which it belongs. */
  key: id,
  /** SHA-256 of the secret, in hex. */
  digest: text(64),
  can: list(z.enum(RIGHTS), RIGHTS.length),
  /** It has the right `chat` too. */
  chat: optional(z.literal(true)),
  /** It has the right `signal` too. */
  signal: optional(z.literal(true)),
  lifetimeMs: optional(whole),
  /** The digest of the key that makes this one. Revoking that one revokes this one. */
  maker: optional(text(64)),
  /** When the access of its maker expires, and this key at the latest. */
  until: optional(whole),
  who,
});
export interface AddKey extends Shape<typeof addKey> {}

export const removeKey = z.object({ type: z.literal("RemoveKey"), key: id, who });
export interface RemoveKey extends Shape<typeof removeKey> {}

/** Changes nothing but the audit log: somebody downloads a backup. */
export const noteBackup = z.object({ type: z.literal("NoteBackup"), who });

export const limitSpace = z.object({
  type: z.literal("LimitSpace"),
  space: token,
  limits: spaceLimitsSchema,
  who,
});
export interface LimitSpace extends Shape<typeof limitSpace> {}
