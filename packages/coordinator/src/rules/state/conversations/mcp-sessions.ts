/**
 * Notes a conversation's sessions with MCP servers. So its steps return to their worker, and a step
 * elsewhere knows what it lacks.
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
