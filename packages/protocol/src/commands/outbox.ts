/**
 * The commands that set webhook addresses, and record which messages of the outbox an address has
 * accepted. The commands' names call a webhook message a *notice*.
 */
import { z } from "zod";
import { who } from "../api/access.ts";
import { WEBHOOK_URL_LENGTH_MAX, WEBHOOKS_MAX } from "../limits.ts";
import { list, optional, type Shape, text, token, whole } from "../wire/schema-parts.ts";

/** SHA-256 in hex. */
const digest = text(64);

export const setNoticeAddresses = z.object({
  type: z.literal("SetNoticeAddresses"),
  addresses: list(digest, WEBHOOKS_MAX),
});
/** Sets the cluster's webhook addresses. The command has only their digests. */
export interface SetNoticeAddresses extends Shape<typeof setNoticeAddresses> {}

export const noticesSent = z.object({
  type: z.literal("NoticesSent"),
  address: digest,
  next: whole,
  space: optional(token),
});
/**
 * An address has accepted all messages before `next`. Each tenant (`space`) has its own messages.
 */
export interface NoticesSent extends Shape<typeof noticesSent> {}

const webhook = z.object({ url: text(WEBHOOK_URL_LENGTH_MAX), secret: text(128) });
export const setSpaceWebhook = z.object({
  type: z.literal("SetSpaceWebhook"),
  space: token,
  webhook: optional(webhook),
  who,
});
/** Sets a tenant's own webhook address. Without `webhook`, it removes the address. */
export interface SetSpaceWebhook extends Shape<typeof setSpaceWebhook> {}
