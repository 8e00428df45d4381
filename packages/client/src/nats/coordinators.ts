/** Finds the coordinators and clusters on a nats-server. */
import type { NatsConnection } from "@nats-io/transport-node";
import {
  DISCOVER_SUBJECT,
  type DiscoverReply,
  decodeMessage,
  encodeMessage,
  TriadError,
} from "@triad/protocol";
import { newInbox } from "@triad/protocol/nats";
import { later } from "./later.ts";

/**
 * How long to collect answers. Without a cluster's name, the first search takes longer, because it
 * must see every cluster on the server.
 */
export const FIRST_DISCOVER_MS = 400;
export const DISCOVER_MS = 150;
const NO_RESPONDERS = 503;

/** Returns the coordinators that answer within `waitMs`, or at once if none is listening. */
export async function discover(
  connection: NatsConnection,
  waitMs: number,
): Promise<readonly DiscoverReply[]> {
  const replies: DiscoverReply[] = [];
  const inbox = newInbox(connection);
  const { promise: finished, resolve } = later<void>();
  const subscription = connection.subscribe(inbox, {
    callback: (error, received) => {
      if (error !== null || received.headers?.code === NO_RESPONDERS) return resolve();
      const reply = decodeReply(received.data);
      if (reply !== undefined) replies.push(reply);
    },
  });
  const timer = setTimeout(resolve, waitMs);
  try {
    connection.publish(DISCOVER_SUBJECT, encodeMessage({ kind: "discover" }), { reply: inbox });
    await finished;
  } finally {
    clearTimeout(timer);
    subscription.unsubscribe();
  }
  return replies;
}

function decodeReply(data: Uint8Array): DiscoverReply | undefined {
  try {
    const { message } = decodeMessage(data);
    return message.kind === "discovered" ? message : undefined;
  } catch (error) {
    // Not a message of Triad: counts as no answer.
    if (error instanceof TriadError) return undefined;
    throw error;
  }
}

/**
 * Selects the cluster. Undefined if it does not answer.
 * @throws TriadError TRIAD_CLUSTER_AMBIGUOUS
 */
export function chooseCluster(
  replies: readonly DiscoverReply[],
  clusterName: string | undefined,
): { cluster: string; ids: string[] } | undefined {
  const names = [...new Set(replies.map(({ cluster }) => cluster))].sort();
  if (clusterName === undefined && names.length > 1)
    throw new TriadError(
      "TRIAD_CLUSTER_AMBIGUOUS",
      `${names.length} clusters answer: ${names.join(", ")}; choose one with \`cluster\``,
      {
        clusters: names,
      },
    );
  const cluster = clusterName ?? names[0];
  const ids = replies.filter((reply) => reply.cluster === cluster).map(({ id }) => id);
  return cluster === undefined || ids.length === 0
    ? undefined
    : { cluster, ids: [...new Set(ids)].sort() };
}
