/**
 * `notifications/cancelled` names a request by its id. Clients count their ids from the same
 * number, so an id means something only with the client's own name. The answer to `initialize`
 * gives it one, as the id of a session. Nothing is stored about that session but which request has
 * led to which task.
 */
import type { IncomingHttpHeaders } from "node:http";
import { z } from "zod";
import { findTasksByDigest } from "../chats/earlier-task.ts";
import type { Session } from "../session/session.ts";

export const SESSION_HEADER = "mcp-session-id";

/** A cancellation may overtake its call. */
const LOOKS = 5;
const PAUSE_MS = 200;

const cancelled = z.object({ requestId: z.union([z.string(), z.number()]) });

/** Undefined if the client has no name. */
export function callDigest(
  session: Session,
  headers: IncomingHttpHeaders,
  id: string | number | undefined,
): string | undefined {
  const name = headers[SESSION_HEADER];
  return name && id !== undefined ? session.digest("mcp call", name, id) : undefined;
}

/** A notification has no answer. So one that names no known call changes nothing. */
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
