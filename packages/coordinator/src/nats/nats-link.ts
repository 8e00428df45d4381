/**
 * A NATS connection that knows whether it is connected. Nothing is published while it is not,
 * because the NATS client would buffer the messages and send a burst of stale votes and appends
 * after the reconnect.
 */
import type { NatsConnection } from "@nats-io/transport-node";
import { maxPayloadError, parseNatsAddress, type TriadError, takesFrames } from "@triad/protocol";
import { connectNats, ServerSearch } from "@triad/protocol/nats";

export interface NatsLink {
  readonly connection: NatsConnection;
  readonly connected: boolean;
  close(): Promise<void>;
}

/** `unfit`: why the connected server can't be used. */
type OnStatus = (connected: boolean, unfit?: TriadError) => void;

/** Short, because the supervisor restarts a coordinator that found no server. */
const CONNECT_TIMEOUT_MS = 2_000;

/** Wraps a connection within this process, which is always connected. */
export function linkOf(connection: NatsConnection): NatsLink {
  return { connection, connected: true, close: () => connection.close() };
}

/** @throws the errors of {@link connectNats} */
export async function openLink(
  address: string,
  name: string,
  onStatus: OnStatus,
  search: ServerSearch = new ServerSearch(),
): Promise<NatsLink> {
  const connection = await connectNats(address, {
    name,
    timeoutMs: CONNECT_TIMEOUT_MS,
    noEcho: true,
    search,
  });
  // After a reconnect, the server may accept only smaller messages than before.
  const tooSmall = (): TriadError | undefined =>
    takesFrames(connection.info)
      ? undefined
      : maxPayloadError(parseNatsAddress(address).servers.join(", "), connection.info?.max_payload);
  const state = { connected: true };
  void watch(connection, (connected) => {
    state.connected = connected;
    onStatus(connected, connected ? tooSmall() : undefined);
  });
  return {
    connection,
    get connected() {
      // A server that came back with a smaller max_payload can't be used, because publishing would
      // throw.
      return state.connected && takesFrames(connection.info);
    },
    close: () => connection.close(),
  };
}

async function watch(
  connection: NatsConnection,
  note: (connected: boolean) => void,
): Promise<void> {
  for await (const status of connection.status()) {
    if (
      status.type === "disconnect" ||
      status.type === "staleConnection" ||
      status.type === "close"
    )
      note(false);
    else if (status.type === "reconnect") note(true);
  }
}
