/**
 * How to reach the coordinators of a cluster: over HTTP (http-transport.ts) or NATS (nats/).
 * request-sender.ts decides how often and how long to try.
 */

/** The part of `fetch` that the client uses. Tests and other runtimes can provide their own. */
export type Fetch = (url: string, init: RequestInit) => Promise<Response>;

export interface Transport {
  /**
   * Base addresses without a trailing slash, at least one. Read before each try, because they may
   * change.
   */
  readonly addresses: readonly string[];
  /** Sends a request to one of the addresses. Rejects if there is no complete answer. */
  readonly fetch: Fetch;
  /**
   * Adds the addresses that the coordinators use themselves. Absent if the transport finds them by
   * itself.
   */
  learn?(addresses: readonly string[]): void;
  /** Searches for coordinators again, after all addresses have failed. */
  renew?(): Promise<void>;
  close(): Promise<void>;
}
