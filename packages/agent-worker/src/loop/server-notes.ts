/** What a model is told about the MCP servers of its agent. Pure. */
import { escapeNoteTags } from "@triad/protocol";
import type { UsedServer } from "./round-context.ts";

const NAMES_MAX = 3;

const describeServer = ({ tools }: UsedServer): string =>
  `the server of the tools ${tools.slice(0, NAMES_MAX).join(", ")}${tools.length > NAMES_MAX ? " and others" : ""}`;

/**
 * Sorted, because the servers may answer in any order, and the provider's cache needs the same
 * text.
 */
export function joinServerInstructions(servers: readonly UsedServer[]): string {
  const texts = servers.flatMap((server) =>
    server.instructions === undefined
      ? []
      : `\n\nInstructions of ${describeServer(server)}:\n${server.instructions}`,
  );
  return escapeNoteTags([...new Set(texts)].sort().join(""));
}

/** Undefined if no session is lost. */
export function describeLostMcpSessions(servers: readonly UsedServer[]): string | undefined {
  const lost = servers.filter(({ isLost }) => isLost === true).map(describeServer);
  if (lost.length === 0) return undefined;
  return `The session with ${lost.join(", and with ")} was lost. A new session has nothing of what it held, such as open pages or a login.`;
}
