/** The commands that decide when records are removed. */

import { z } from "zod";
import { who } from "../api/access.ts";
import { id, optional, type Shape, whole } from "../wire/schema-parts.ts";
import { name } from "./command-fields.ts";

export const setConfig = z.object({
  type: z.literal("SetConfig"),
  retentionMs: optional(whole),
  keyTtlMs: optional(whole),
  /** Makes the cluster an experiment, for good. Allowed only before its first team. */
  experiment: optional(z.literal(true)),
});
export interface SetConfig extends Shape<typeof setConfig> {}

export const forgetConversation = z.object({
  type: z.literal("ForgetConversation"),
  conversation: id,
  /** The signals for which it has waited stay. */
  keepsSignals: optional(z.literal(true)),
  /** Of an actor, only the ended messages of this user are removed. From feature level 11. */
  user: optional(name),
  who,
});
/**
 * Removes a conversation with its tasks and those that they called. All of them must have ended.
 */
export interface ForgetConversation extends Shape<typeof forgetConversation> {}

export const tick = z.object({
  type: z.literal("Tick"),
  /** Nothing expires before this time. 0 ends that wait. */
  awaitsTeamUntil: optional(whole),
});
