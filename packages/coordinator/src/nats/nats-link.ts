/**
 * A NATS connection that knows whether it is connected. Nothing is published while it is not,
 * because the NATS client would buffer the messages and send a burst of stale votes and appends
 * after the reconnect.
 */

import type { NatsConnection, Status } from "@nats-io/transport-node";
import { maxPayloadError, parseNatsAddress, TriadError, takesFrames } from "@triad/protocol";
import { REFUSAL_MESSAGE, RefusalWatch } from "@triad/protocol/internal";
import { connectNats, ServerSearch } from "@triad/protocol/nats";

export interface NatsLink {
  readonly connection: NatsConnection;
  readonly connected: boolean;
  /** Absent for a connection within this process. */
  readonly refusal?: RefusalWatch;
  close(): Promise<void>;
}

/** `unfit`: why the server can't be used. */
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
  const refusal = new RefusalWatch(() => performance.now());
  void watch(connection, (status) => {
    if (refusal.note(status))
      onStatus(false, new TriadError("TRIAD_NATS_UNAUTHORIZED", REFUSAL_MESSAGE));
    const connected = CONNECTED[status.type] ?? state.connected;
    if (connected === state.connected && status.type !== "reconnect") return;
    state.connected = connected;
    onStatus(connected, connected ? tooSmall() : undefined);
  });
  return {
    connection,
    refusal,
    get connected() {
      // A server that came back with a smaller max_payload can't be used, because publishing would
      // throw.
      return state.connected && takesFrames(connection.info);
    },
    close: () => connection.close(),
  };
}

const CONNECTED: Readonly<Partial<Record<Status["type"], boolean>>> = {
  reconnect: true,
  disconnect: false,
  staleConnection: false,
  close: false,
};

async function watch(connection: NatsConnection, note: (status: Status) => void): Promise<void> {
  for await (const status of connection.status()) note(status);
}
