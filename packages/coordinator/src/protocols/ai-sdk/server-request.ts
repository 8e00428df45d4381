/**
 * Parses a browser's chat request (`page`) together with what the application's server adds to it,
 * such as facts and old messages.
 *
 * These requests have their own HTTP route, for two reasons. A server that only proxies the
 * ordinary route does not let browsers send the additions. And an older coordinator fails the
 * request, instead of silently ignoring them.
 */
import { limits } from "@triad/protocol";
import { z } from "zod";
import { checkNamed, notForUsers } from "../../api/access/chat-rules.ts";
import type { Caller } from "../../api/access/guard.ts";
import { anyJson } from "../../api/http/body-bounds.ts";
import { messageSchema, parseBody, type UiRequest } from "./ui-messages.ts";

export interface ServerRequest extends Pick<UiRequest, "page" | "facts" | "oldMessages" | "route"> {
  /** The facts that the route has set to `undefined`, as the change that would remove them. */
  readonly undefinedFacts?: Readonly<Record<string, null>>;
}

const id = z.string().min(1).max(limits.CHAT_ID_LENGTH_MAX);
const schema = z.strictObject({
  page: z.unknown(),
  // The facts' names and sizes are checked later, when the task is submitted.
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

/** What a route sends inside `page`. */
const detailsSchema = z.object({
  routeDetails: z.object({ undefinedFacts: z.array(z.string()).optional() }).optional(),
});

/** @throws TriadError TRIAD_FORBIDDEN */
export function checkIsServer({ user, subject }: Caller): void {
  if (user !== undefined && subject !== undefined) throw notForUsers("this route after signing in");
}

/** @throws TriadError TRIAD_FORBIDDEN, TRIAD_BAD_REQUEST */
export function readServerRequest(caller: Caller, body: unknown): ServerRequest {
  const { user } = caller;
  checkIsServer(caller);
  const request = parseBody(schema, body);
  checkNamed(caller, Object(request.page).user);
  const names = Object.keys(request.facts ?? {});
  if (user !== undefined && names.some((name) => name.startsWith(limits.USER_FACT_PREFIX)))
    throw notForUsers("setting the facts of a user's memory");
  const { route, facts } = request;
  if (route === undefined) return request;
  const { undefinedFacts = [] } = parseBody(detailsSchema, request.page).routeDetails ?? {};
  const removed = undefinedFacts.filter((name) => !name.startsWith(limits.USER_FACT_PREFIX));
  return {
    ...request,
    facts: facts ?? {},
    undefinedFacts: Object.fromEntries(removed.map((name) => [name, null])),
  };
}

/** Whether the request brings a user's message, and does not continue an answer. */
export function isNewMessage({ page, route }: Pick<ServerRequest, "page" | "route">): boolean {
  if (route?.hasBegun === true || route?.resume !== undefined) return false;
  const { messages, message } = Object(page) as { messages?: unknown; message?: unknown };
  const last: unknown = Array.isArray(messages) ? messages.at(-1) : message;
  return Object(last).role === "user";
}
