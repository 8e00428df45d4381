/**
 * Handles MCP's `notifications/cancelled`, which names a request by its id. All clients count their
 * ids from the same number, so an id is unique only together with the session id that the response
 * to `initialize` gives each client. Triad stores nothing about a session except which request has
 * led to which task.
 */
import type { IncomingHttpHeaders } from "node:http";
import { z } from "zod";
import { findTasksByDigest } from "../chats/earlier-task.ts";
import type { Session } from "../session/session.ts";

export const SESSION_HEADER = "mcp-session-id";

/**
 * A cancellation may arrive before its call is recorded, so the task is looked up several times.
 */
const LOOKS = 5;
const PAUSE_MS = 200;

const cancelled = z.object({ requestId: z.union([z.string(), z.number()]) });

/**
 * The digest under which a call's task is recorded. Undefined without a session id or request id.
 */
export function callDigest(
  session: Session,
  headers: IncomingHttpHeaders,
  id: string | number | undefined,
): string | undefined {
  const name = headers[SESSION_HEADER];
  return name && id !== undefined ? session.digest("mcp call", name, id) : undefined;
}

/** A notification gets no response, so one that names an unknown call is silently ignored. */
export async function cancelCall(
  session: Session,
  headers: IncomingHttpHeaders,
  params: unknown,
): Promise<void> {
  const { reads, state, clock } = session.ports;
  const digest = callDigest(session, headers, cancelled.safeParse(params).data?.requestId);
  for (let looks = 0; digest !== undefined && looks < LOOKS; looks++) {
    if (looks > 0) await new Promise<void>((resolve) => clock.schedule(PAUSE_MS, resolve));
    await reads.current();
    const task = findTasksByDigest(state, digest).at(-1);
    if (task !== undefined) return session.cancel(task.id);
  }
}
