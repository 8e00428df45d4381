/**
 * Chooses among the nats-servers of one NATS cluster.
 *
 * - S1: A process prefers the server on its own machine, if there is one. So the loss of another
 *   machine disturbs nobody else. It returns there when the other servers say that its own one is
 *   back.
 * - S2: A server may answer, and yet lead to nobody, because the routes between the servers are
 *   cut. A process that misses its cluster for PATIENCE_MS then visits the servers one after
 *   another, in an order that is the same for all. It stays at the first one for more than half of
 *   the time. So at some moment more than half of the processes are there together, whenever each
 *   of them began, and a majority of the coordinators elects a leader.
 */
import type { ConnectionOptions, NatsConnection } from "@nats-io/transport-node";

type PickServer = NonNullable<ConnectionOptions["reconnectToServer"]>;
type Server = Parameters<PickServer>[0][number];

/** Longer than an election, so that a change of leader moves nobody. */
const PATIENCE_MS = 1_500;
const LOOPBACK: ReadonlySet<string> = new Set(["127.0.0.1", "::1", "localhost"]);

/** The choices of one process, which may have several connections. */
export class ServerSearch {
  readonly #connections: NatsConnection[] = [];
  /** The number of the visit (S2), or undefined while the cluster is reached. */
  #visit: number | undefined;
  #missedMs: number | undefined;
  /** Whether the server on this machine is in the NATS cluster, according to the connected one. */
  #ownIsThere = false;

  /**
   * For the options of one connection. Null leaves the choice to the NATS client, which takes one
   * server after another.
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
   * Call this regularly. `isReached`: whether the process reaches its cluster.
   * @returns the server that leads to nobody, once when the search begins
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
    if (length < 2 || nowMs - this.#missedMs < PATIENCE_MS * (isAtFirst ? length : 1))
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
 * The servers that people gave, which all processes share; or all that are known, if they gave only
 * one.
 */
function meetingOrder(servers: readonly Server[]): readonly Server[] {
  const given = servers.filter(({ gossiped }) => !gossiped);
  return (given.length > 1 ? given : servers).toSorted((a, b) => (a.listen < b.listen ? -1 : 1));
}

/** Tells which `host:port` is on this machine. The connected server told this machine's address. */
function ownServers({ info }: NatsConnection): (server: string) => boolean {
  return (server) => {
    const host = server.slice(0, server.lastIndexOf(":")).replace(/^\[(.*)\]$/, "$1");
    return host === info?.client_ip || LOOPBACK.has(host);
  };
}
