/** Commands about the outbox of the webhooks. */
import { z } from "zod";
import { WEBHOOKS_MAX } from "./limits.ts";
import { list, type Shape, text, whole } from "./schema-parts.ts";

/** SHA-256 in hex. */
const digest = text(64);

export const setNoticeAddresses = z.object({ type: z.literal("SetNoticeAddresses"), addresses: list(digest, WEBHOOKS_MAX) });
/** Where other systems are notified of tasks: digests of the addresses. From feature level 2. */
export interface SetNoticeAddresses extends Shape<typeof setNoticeAddresses> {}

export const noticesSent = z.object({ type: z.literal("NoticesSent"), address: digest, next: whole });
/** An address has accepted all messages before `next`. */
export interface NoticesSent extends Shape<typeof noticesSent> {}
