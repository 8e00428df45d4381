/**
 * Chooses to which server of a NATS cluster a process connects. Two rules hold:
 *
 * - S1: A process prefers the server on its own machine, if there is one, so that the loss of
 *   another machine does not disturb it. After that server was down, the process returns to it once
 *   the other servers report that it is back.
 * - S2: A server may accept connections but be cut off from the other servers. So a process that
 *   can't reach its Triad cluster for WAIT_MS_MAX visits the servers one after another, in an order
 *   that is the same for all processes. It stays at the first server for more than half of the
 *   time. At some moment, more than half of the processes are therefore at that server together,
 *   whenever each of them began, and a majority of the coordinators can elect a leader.
 */
import type { ConnectionOptions, NatsConnection } from "@nats-io/transport-node";

type PickServer = NonNullable<ConnectionOptions["reconnectToServer"]>;
type Server = Parameters<PickServer>[0][number];

/** Longer than an election, so that a change of leader makes no process switch servers. */
const WAIT_MS_MAX = 1_500;
const LOOPBACK: ReadonlySet<string> = new Set(["127.0.0.1", "::1", "localhost"]);

/** Chooses the server for all connections of one process. */
export class ServerSearch {
  readonly #connections: NatsConnection[] = [];
  /** The number of the visit (S2), or undefined while the cluster is reached. */
  #visitIndex: number | undefined;
  /**
   * When the cluster became unreachable, or the current visit began. Undefined while it is reached.
   */
  #waitStartedAt: number | undefined;
  /** Whether the server on this machine is in the NATS cluster, according to the connected one. */
  #isLocalServerUp = false;

  /**
   * Returns the `reconnectToServer` option for one connection. If that function returns null, the
   * NATS client tries one server after another.
   */
  picker(): PickServer {
    let lastTried = "";
    return (servers, info) => {
      const localServer = servers.find(
        ({ listen, hostname, reconnects }) =>
          hostname === info?.client_ip && reconnects === 0 && listen !== lastTried,
      );
      const picked =
        this.#visitIndex === undefined ? localServer : getServerToVisit(servers, this.#visitIndex);
      lastTried = (picked ?? servers[0])?.listen ?? "";
      return picked ?? null;
    };
  }

  /**
   * Takes care of a new connection. Resolves when it has moved to the server on this machine, if
   * there is one (S1).
   */
  async add(connection: NatsConnection): Promise<void> {
    this.#connections.push(connection);
    const isLocal = createLocalCheck(connection);
    this.#isLocalServerUp = connection.getServers().some(({ listen }) => isLocal(listen));
    if (!this.#isLocalServerUp || isLocal(connection.getServer())) return;
    const reconnected = (async () => {
      for await (const { type } of connection.status())
        if (type === "reconnect" || type === "close") return;
    })();
    await connection.reconnect();
    await reconnected;
  }

  /**
   * The periodic tick, which switches to another server when that is due.
   * @param isReached whether the process reaches its Triad cluster
   * @returns once, when a search begins: the server through which the cluster was not reached
   */
  turn(isReached: boolean, nowMs: number): string | undefined {
    const [connection] = this.#connections;
    if (connection === undefined) return undefined;
    if (isReached) {
      this.#waitStartedAt = undefined;
      this.#visitIndex = undefined;
      this.#returnToLocalServer(connection);
      return undefined;
    }
    this.#waitStartedAt ??= nowMs;
    const servers = connection.getServers();
    const { length } = getVisitOrder(servers);
    const isAtFirst = this.#visitIndex !== undefined && this.#visitIndex % length === 0;
    if (length < 2 || nowMs - this.#waitStartedAt < WAIT_MS_MAX * (isAtFirst ? length : 1))
      return undefined;
    this.#waitStartedAt = nowMs;
    const isNewSearch = this.#visitIndex === undefined;
    this.#visitIndex = this.#visitIndex === undefined ? 0 : this.#visitIndex + 1;
    const currentServer = connection.getServer();
    if (currentServer !== getServerToVisit(servers, this.#visitIndex)?.listen) this.#reconnectAll();
    return isNewSearch ? currentServer : undefined;
  }

  #returnToLocalServer(connection: NatsConnection): void {
    const isLocal = createLocalCheck(connection);
    const isUp = (connection.info?.connect_urls ?? []).some(isLocal);
    const isBack = isUp && !this.#isLocalServerUp;
    this.#isLocalServerUp = isUp;
    if (isBack && !isLocal(connection.getServer())) this.#reconnectAll();
  }

  #reconnectAll(): void {
    for (const connection of this.#connections) void connection.reconnect();
  }
}

function getServerToVisit(servers: readonly Server[], visit: number): Server | undefined {
  const order = getVisitOrder(servers);
  return order[visit % order.length];
}

/**
 * The order of the visits (S2). It has the configured servers, which all processes share. If only
 * one is configured, it has all known servers.
 */
function getVisitOrder(servers: readonly Server[]): readonly Server[] {
  const configured = servers.filter(({ gossiped }) => !gossiped);
  return (configured.length > 1 ? configured : servers).toSorted((a, b) =>
    a.listen < b.listen ? -1 : 1,
  );
}

/**
 * Returns a test of whether a `host:port` is on this machine. The connected server reports this
 * machine's address as `client_ip`.
 */
function createLocalCheck({ info }: NatsConnection): (server: string) => boolean {
  return (server) => {
    const host = server.slice(0, server.lastIndexOf(":")).replace(/^\[(.*)\]$/, "$1");
    return host === info?.client_ip || LOOPBACK.has(host);
  };
}
