/**
 * Connects a process to NATS. It reconnects for ever, every 100 ms with jitter. Pings detect a
 * silent server within four seconds. Only the first connection can fail, with an error that says
 * why. The NATS client is loaded by the first connection, because `triad start` makes none.
 */
import type { NatsConnection } from "@nats-io/transport-node";
import { IDS } from "../runtime/id-source.ts";
import { maxPayloadError, parseNatsAddress, takesFrames } from "./nats-address.ts";
import { inboxPrefix } from "./nats-roles.ts";
import { ServerSearch } from "./nats-servers.ts";

export { getRequestFailure, isUnanswered } from "./request-failure.ts";
export { ServerSearch };

export interface NatsConnectOptions {
  /** Name of the connection on the server. */
  readonly name: string;
  /** For the first connection. */
  readonly timeoutMs: number;
  /** They override those of the address. */
  readonly credentials?: {
    readonly user?: string;
    readonly pass?: string;
    readonly token?: string;
  };
  /** Content of a .creds file. */
  readonly creds?: Uint8Array;
  /** Do not deliver this connection's own messages to it. */
  readonly noEcho?: boolean;
  /** Chooses the server. To be shared by the connections of one process. */
  readonly search?: ServerSearch;
}

const RECONNECT_MS = 100;
const RECONNECT_JITTER_MS = 50;
const PING_MS = 1_000;
const PINGS_UNANSWERED_MAX = 3;

const prefixes = new WeakMap<NatsConnection, string>();

/** A new subject for replies, which other users of the server can't read. */
export const newInbox = (connection: NatsConnection): string =>
  `${prefixes.get(connection) ?? "_INBOX"}.${IDS.uuid()}`;

/**
 * @param address one or several servers, as users write them
 * @throws TriadError TRIAD_NATS_UNREACHABLE, TRIAD_NATS_UNAUTHORIZED, TRIAD_NATS_MAX_PAYLOAD
 */
export async function connectNats(
  address: string,
  options: NatsConnectOptions,
): Promise<NatsConnection> {
  const { servers, ...fromAddress } = parseNatsAddress(address);
  const {
    name,
    timeoutMs,
    credentials,
    creds,
    noEcho = false,
    search = new ServerSearch(),
  } = options;
  const { connectOnce, credsAuthenticator } = await import("./nats-client.ts");
  const shown = servers.join(", ");
  const prefix = inboxPrefix(credentials?.user ?? fromAddress.user);
  const connection = await connectOnce(shown, {
    servers: [...servers],
    reconnectToServer: search.picker(),
    ...fromAddress,
    ...credentials,
    ...(creds === undefined ? {} : { authenticator: credsAuthenticator(creds) }),
    name,
    noEcho,
    inboxPrefix: prefix,
    timeout: timeoutMs,
    maxReconnectAttempts: -1,
    reconnectTimeWait: RECONNECT_MS,
    reconnectJitter: RECONNECT_JITTER_MS,
    pingInterval: PING_MS,
    maxPingOut: PINGS_UNANSWERED_MAX,
    ignoreAuthErrorAbort: true,
    // Otherwise each request creates two errors with stack traces in case it fails.
    noAsyncTraces: true,
  });
  prefixes.set(connection, prefix);
  await search.add(connection);
  if (takesFrames(connection.info)) return connection;
  await connection.close();
  throw maxPayloadError(shown, connection.info?.max_payload);
}
