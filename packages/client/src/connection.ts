/** How a client reaches its cluster: over HTTP or over NATS. */
import { TriadError } from "@triad/protocol/words";
import { httpTransport } from "./http-transport.ts";
import type { Fetch, Transport } from "./transport.ts";

export interface ConnectOptions {
  /**
   * The address of a coordinator, such as `http://127.0.0.1:7070`. Without it, set `urls`. In a
   * browser, allow the page's origin with `TRIAD_HTTP_ORIGINS`.
   */
  readonly url?: string;
  /**
   * The addresses of several coordinators. They take turns with chats, and one that fails is
   * skipped. Default: only `url`.
   */
  readonly urls?: readonly string[];
  /**
   * Connects over NATS instead of HTTP: addresses of the cluster's nats-servers,
   * `nats://host:port`, with credentials as `nats://user:password@host` or `nats://token@host`. Not
   * available in browsers, or if `triad` is part of a bundle. The connection keeps the process
   * running until `close()`. After `triad up`, it is the `url` in `.triad/nats.json`. On your own
   * server, allow the client to publish `triad.discover` and `triad.<cluster>.coordinator.*.api`,
   * and to subscribe to `_INBOX.>`. Default: HTTP.
   */
  readonly servers?: string | readonly string[];
  /** With `servers`: the content of a .creds file. Default: none. */
  readonly creds?: string;
  /**
   * With `servers`: the cluster's name, if several clusters answer there. Default: the only one.
   */
  readonly cluster?: string;
  /**
   * Bearer token. Needed if the cluster listens beyond loopback. With `servers`, only an API key
   * is sent, and it limits the client to its permissions. Default: none.
   */
  readonly token?: string;
  /** Sends the requests. Default: the global `fetch`. */
  readonly fetch?: Fetch;
  /**
   * Throw TRIAD_CLUSTER_UNREACHABLE after this time without any answer. A request is first sent to
   * every address, and at least three times. Default: 10 s.
   */
  readonly unreachableMs?: number;
  /** How long to repeat a request that was rejected with a retryable error. Default: 30 s. */
  readonly retryMs?: number;
  /** The timeout for one try at one coordinator. Default: 10 s. */
  readonly tryMs?: number;
}

export async function openTransport(
  options: ConnectOptions,
  unreachableMs: number,
  signal: AbortSignal | undefined,
): Promise<Transport> {
  const { url, urls = [], servers, creds, cluster, fetch } = options;
  if (servers === undefined)
    return httpTransport([...(url === undefined ? [] : [url]), ...urls], fetch);
  if (url !== undefined || urls.length > 0)
    throw new TriadError("TRIAD_BAD_REQUEST", "Pass `url` or `servers` to connect(), not both.");
  // In an application's bundle, this name stands for nats/in-bundles.ts.
  const { openNatsTransport } = await import("#nats");
  if (openNatsTransport === undefined)
    throw new TriadError(
      "TRIAD_NOT_AVAILABLE",
      'A bundle does not contain the NATS client. Use `url` with a coordinator\'s http:// address. On a server, you can instead keep the package `triad` out of the bundle. In next.config: serverExternalPackages: ["triad"]',
    );
  return openNatsTransport({
    servers: [servers].flat().join(","),
    ...(creds === undefined ? {} : { creds }),
    ...(cluster === undefined ? {} : { cluster }),
    unreachableMs,
    ...(signal === undefined ? {} : { signal }),
  });
}
