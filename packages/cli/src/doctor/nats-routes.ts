/**
 * Finds nats-servers that accept connections, but have lost the routes between them. Coordinators
 * and workers at one such server then can't reach those at the others.
 */
import { DISCOVER_SUBJECT, decodeMessage, encodeMessage } from "@triad/protocol";
import { connectNats, newInbox, ServerSearch } from "@triad/protocol/nats";
import { redactNatsUrl } from "../nats/nats-probe.ts";
import { type Finding, warn } from "./finding.ts";

const CONNECT_MS = 2_000;
/** How long to collect the coordinators' answers. */
const LISTEN_MS = 300;

/** Keeps the connection at the server that is checked, instead of moving to the local one. */
class OneServer extends ServerSearch {
  override add(): Promise<void> {
    return Promise.resolve();
  }
}

/** The coordinators that answer through each server. `all` has the credentials. */
export async function reachedThrough(
  servers: readonly string[],
  all: string,
): Promise<ReadonlyMap<string, readonly string[]>> {
  const entries = await Promise.all(
    servers.map(
      async (server) => [redactNatsUrl(server), await discoverCoordinators(server, all)] as const,
    ),
  );
  return new Map(entries);
}

async function discoverCoordinators(server: string, all: string): Promise<readonly string[]> {
  const url = new URL(server);
  const [first = ""] = all.split(",");
  const { username, password } = new URL(url.username === "" ? first.trim() : server);
  const login = username === "" ? "" : `${username}${password === "" ? "" : `:${password}`}@`;
  const connection = await connectNats(`${url.protocol}//${login}${url.host}`, {
    name: "triad-doctor",
    timeoutMs: CONNECT_MS,
    search: new OneServer(),
  });
  const ids = new Set<string>();
  const inbox = newInbox(connection);
  connection.subscribe(inbox, {
    callback: (error, { data }) => {
      // An empty message says that nobody listens.
      const message = error !== null || data.length === 0 ? undefined : decodeMessage(data).message;
      if (message?.kind === "discovered") ids.add(message.id);
    },
  });
  connection.publish(DISCOVER_SUBJECT, encodeMessage({ kind: "discover" }), { reply: inbox });
  await new Promise((resolve) => setTimeout(resolve, LISTEN_MS));
  await connection.close();
  return [...ids].sort();
}

export function judgeRoutes(
  reachedBy: ReadonlyMap<string, readonly string[]>,
): Finding | undefined {
  const everybody = new Set([...reachedBy.values()].flat());
  const partitioned = [...reachedBy].filter(([, ids]) => ids.length < everybody.size);
  if (partitioned.length === 0) return undefined;
  const description = [...reachedBy]
    .map(
      ([server, ids]) =>
        `${server} reaches ${ids.length === 0 ? "no coordinator" : ids.join(", ")}`,
    )
    .join("; ");
  const advice =
    "open the port of their routes (6222) between the machines, and check `routes` and its password in their configurations";
  return warn(
    "nats routes",
    `the nats-servers don't reach each other: ${description}`,
    advice,
    Object.fromEntries(reachedBy),
  );
}
