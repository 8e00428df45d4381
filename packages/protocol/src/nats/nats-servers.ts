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
  #visit: number | undefined;
  #missedMs: number | undefined;
  /** Whether the server on this machine is in the NATS cluster, according to the connected one. */
  #ownIsThere = false;

  /**
   * Returns the `reconnectToServer` option for one connection. If that function returns null, the
   * NATS client tries one server after another.
   */
  picker(): PickServer {
    let tried = "";
    return (servers, info) => {
      const own = servers.find(
        ({ listen, hostname, reconnects }) =>
          hostname === info?.client_ip && reconnects === 0 && listen !== tried,
      );
      const picked = this.#visit === undefined ? own : visited(servers, this.#visit);
      tried = (picked ?? servers[0])?.listen ?? "";
      return picked ?? null;
    };
  }

  /**
   * Takes care of a new connection. Resolves when it has moved to the server on this machine, if
   * there is one (S1).
   */
  async add(connection: NatsConnection): Promise<void> {
    this.#connections.push(connection);
    const isOwn = ownServers(connection);
    this.#ownIsThere = connection.getServers().some(({ listen }) => isOwn(listen));
    if (!this.#ownIsThere || isOwn(connection.getServer())) return;
    const moved = (async () => {
      for await (const { type } of connection.status())
        if (type === "reconnect" || type === "close") return;
    })();
    await connection.reconnect();
    await moved;
  }

  /**
   * Call this regularly. `isReached`: whether the process reaches its Triad cluster.
   * @returns once, when a search begins: the server through which the cluster was not reached
   */
  turn(isReached: boolean, nowMs: number): string | undefined {
    const [connection] = this.#connections;
    if (connection === undefined) return undefined;
    if (isReached) {
      this.#missedMs = undefined;
      this.#visit = undefined;
      this.#goHome(connection);
      return undefined;
    }
    this.#missedMs ??= nowMs;
    const servers = connection.getServers();
    const { length } = meetingOrder(servers);
    const isAtFirst = this.#visit !== undefined && this.#visit % length === 0;
    if (length < 2 || nowMs - this.#missedMs < WAIT_MS_MAX * (isAtFirst ? length : 1))
      return undefined;
    this.#missedMs = nowMs;
    const begins = this.#visit === undefined;
    this.#visit = this.#visit === undefined ? 0 : this.#visit + 1;
    const left = connection.getServer();
    if (left !== visited(servers, this.#visit)?.listen) this.#move();
    return begins ? left : undefined;
  }

  #goHome(connection: NatsConnection): void {
    const isOwn = ownServers(connection);
    const isThere = (connection.info?.connect_urls ?? []).some(isOwn);
    const isBack = isThere && !this.#ownIsThere;
    this.#ownIsThere = isThere;
    if (isBack && !isOwn(connection.getServer())) this.#move();
  }

  #move(): void {
    for (const connection of this.#connections) void connection.reconnect();
  }
}

function visited(servers: readonly Server[], visit: number): Server | undefined {
  const order = meetingOrder(servers);
  return order[visit % order.length];
}

/**
 * The order of the visits (S2). It has the configured servers, which all processes share. If only
 * one is configured, it has all known servers.
 */
function meetingOrder(servers: readonly Server[]): readonly Server[] {
  const given = servers.filter(({ gossiped }) => !gossiped);
  return (given.length > 1 ? given : servers).toSorted((a, b) => (a.listen < b.listen ? -1 : 1));
}

/**
 * Returns a test of whether a `host:port` is on this machine. The connected server reports this
 * machine's address as `client_ip`.
 */
function ownServers({ info }: NatsConnection): (server: string) => boolean {
  return (server) => {
    const host = server.slice(0, server.lastIndexOf(":")).replace(/^\[(.*)\]$/, "$1");
    return host === info?.client_ip || LOOPBACK.has(host);
  };
}
