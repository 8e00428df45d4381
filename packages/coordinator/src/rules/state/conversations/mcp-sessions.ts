/**
 * An MCP server may keep state for a session, such as an open browser page. This records a
 * conversation's sessions and the worker that holds them. So later steps return to that worker, and
 * a step on another one knows what it lacks. An empty `id` removes a session.
 */
import { MCP_SESSIONS_MAX, type McpSession } from "@triad/protocol";
import type { Application } from "../store/application.ts";

export function noteSessions(
  app: Application,
  task: string,
  worker: string,
  changed: readonly McpSession[],
): void {
  const found = app.tx.conversation(app.tx.task(task)?.conversation ?? "");
  if (found === undefined) return;
  const { sessions, ...conversation } = found;
  const others = (sessions?.list ?? []).filter(
    ({ key }) => !changed.some((one) => one.key === key),
  );
  const list = [...others, ...changed.filter(({ id }) => id !== "")].slice(-MCP_SESSIONS_MAX);
  app.putConversation(
    list.length === 0 ? conversation : { ...conversation, sessions: { list, worker } },
  );
}
