/**
 * Caches the tools that each MCP server has last listed in this thread. Every round lists the
 * tools. Without this cache, a server's outage would stop even the tasks that never call it.
 */

import { hash } from "node:crypto";
import type { Tool as Definition } from "@modelcontextprotocol/client";
import { BoundedMap, messageOf } from "@triad/protocol";
import { CLOCK } from "../../clock.ts";
import type { McpUser } from "../../ports.ts";
import { isDenied } from "./mcp-connection.ts";

export interface ToolList {
  readonly tools: readonly Definition[];
  readonly instructions: string | undefined;
  /** The session in which the server has listed them. Absent for an earlier list. */
  readonly sessionId?: string;
}

const TOOLS_KEPT = 16_384;
/** The timeout for a list, after which the cached one is used. */
export const LIST_WITHIN_MS = 10_000;

const listsByCluster = new WeakMap<object, BoundedMap<ToolList>>();

/** @param server with its credentials, because another user may get other tools */
export async function listOrUseLast(
  server: unknown,
  user: McpUser,
  list: () => Promise<ToolList>,
): Promise<ToolList> {
  const lists = listsByCluster.get(user.cluster) ?? new BoundedMap<ToolList>(TOOLS_KEPT);
  listsByCluster.set(user.cluster, lists);
  const key = hash("sha256", JSON.stringify(server));
  const last = lists.get(key);
  const listing = list().then((listed) => {
    const { tools, instructions } = listed;
    lists.set(key, { tools, instructions }, tools.length + 1);
    return listed;
  });
  if (last === undefined) return listing;

  const late = Promise.withResolvers<never>();
  const cancelTimer = CLOCK.schedule(LIST_WITHIN_MS, () =>
    late.reject(new Error(`no answer within ${LIST_WITHIN_MS} ms`)),
  );
  try {
    return await Promise.race([listing, late.promise]);
  } catch (error) {
    if (isDenied(error)) throw error;
    user.warn(`the last list of an MCP server's tools is used: ${messageOf(error)}`);
    return last;
  } finally {
    cancelTimer();
  }
}

interface FirstList {
  readonly listing: Promise<ToolList>;
  readonly atMs: number;
}

const COMMANDS_KEPT = 256;
/** After this time, a command is asked again, because its program may have changed. */
const FIRST_LIST_MS = 5 * 60_000;

const firstListsByCluster = new WeakMap<object, BoundedMap<FirstList>>();

/**
 * The tools that a command offers before its first call. All conversations share this list, so a
 * conversation starts its own process only when it calls a tool.
 */
export async function shareFirstList(
  server: unknown,
  { cluster }: McpUser,
  list: () => Promise<ToolList>,
): Promise<ToolList> {
  const lists = firstListsByCluster.get(cluster) ?? new BoundedMap<FirstList>(COMMANDS_KEPT);
  firstListsByCluster.set(cluster, lists);
  const key = hash("sha256", JSON.stringify(server));
  const shared = lists.get(key);
  if (shared !== undefined && CLOCK.wallMs() - shared.atMs < FIRST_LIST_MS) {
    // If the shared request fails, the step that has sent it reports that. This step then tries
    // itself.
    const [settled] = await Promise.allSettled([shared.listing]);
    if (settled.status === "fulfilled")
      return { tools: settled.value.tools, instructions: settled.value.instructions };
  }
  const listing = list();
  lists.set(key, { listing, atMs: CLOCK.wallMs() }, 1);
  return listing;
}
