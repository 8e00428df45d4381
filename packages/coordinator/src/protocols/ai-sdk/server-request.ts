/**
 * A page's request with what its server adds. It has a route of its own: a server that only passes
 * requests on does not open it to pages, and an older coordinator can't overlook the additions.
 */
import { limits } from "@triad/protocol";
import { z } from "zod";
import { checkNamed, notForUsers } from "../../api/access/chat-rules.ts";
import type { Caller } from "../../api/access/guard.ts";
import { anyJson } from "../../api/http/body-bounds.ts";
import { messageSchema, parseBody, type UiRequest } from "./ui-messages.ts";

export type ServerRequest = Pick<UiRequest, "page" | "facts" | "oldMessages" | "route">;

const id = z.string().min(1).max(limits.CHAT_ID_LENGTH_MAX);
const schema = z.strictObject({
  page: z.unknown(),
  // Names and sizes are checked with the task.
  facts: z.record(z.string(), anyJson).optional(),
  oldMessages: z.array(messageSchema).optional(),
  route: z
    .strictObject({
      request: id,
      hasBegun: z.boolean().optional(),
      answerId: id.optional(),
      resume: z.strictObject({ answerTo: id.optional() }).optional(),
    })
    .optional(),
});

/** @throws TriadError TRIAD_FORBIDDEN, TRIAD_BAD_REQUEST */
export function readServerRequest(caller: Caller, body: unknown): ServerRequest {
  const { user, subject } = caller;
  if (user !== undefined && subject !== undefined) throw notForUsers("this route after signing in");
  const request = parseBody(schema, body);
  checkNamed(caller, Object(request.page).user);
  const names = Object.keys(request.facts ?? {});
  if (user !== undefined && names.some((name) => name.startsWith(limits.USER_FACT_PREFIX)))
    throw notForUsers("setting the facts of a user's memory");
  return request;
}
