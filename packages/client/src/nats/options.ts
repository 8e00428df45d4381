/** Options for a connection over NATS. See ConnectOptions. */
export interface NatsOptions {
  /**
   * `nats://host:port`, several separated by commas. Credentials as `nats://user:password@host` or
   * `nats://token@host`.
   */
  readonly servers: string;
  /** The content of a .creds file. */
  readonly creds?: string;
  /** Name of the cluster, if several answer on these servers. */
  readonly cluster?: string;
  /** Throw TRIAD_CLUSTER_UNREACHABLE after this time without any coordinator. */
  readonly unreachableMs: number;
  readonly signal?: AbortSignal;
}
