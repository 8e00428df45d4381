/**
 * Detects that the nats-server keeps rejecting this process's credentials. The NATS client retries
 * for ever, but only a restart reads a new password. So the process must fail its liveness probe.
 */

/** A rolling change of the servers' passwords may reject a process for a moment. */
const REFUSED_MS_MAX = 20_000;
/**
 * The client retries several times a second. If no rejection comes for this long, the server is
 * merely down.
 */
const QUIET_MS = 5_000;

const REFUSALS: ReadonlySet<string | undefined> = new Set([
  "AuthorizationError",
  "UserAuthenticationExpiredError",
]);

export const REFUSAL_MESSAGE: string = `the nats-server refuses the credentials of this process; restart it with new ones. After ${REFUSED_MS_MAX / 1_000} s, /healthz fails`;

export class RefusalWatch {
  readonly #nowMs: () => number;
  #refused: { readonly firstMs: number; readonly lastMs: number } | undefined;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** Call this with each status event. Returns true for the first rejection after a connect. */
  note({ type, error }: { readonly type: string; readonly error?: Error }): boolean {
    if (type === "reconnect") this.#refused = undefined;
    if (type !== "error" || !REFUSALS.has(error?.name)) return false;
    const isFirst = this.#refused === undefined;
    const lastMs = this.#nowMs();
    this.#refused = { firstMs: this.#refused?.firstMs ?? lastMs, lastMs };
    return isFirst;
  }

  get isLasting(): boolean {
    if (this.#refused === undefined) return false;
    const { firstMs, lastMs } = this.#refused;
    return lastMs - firstMs >= REFUSED_MS_MAX && this.#nowMs() - lastMs < QUIET_MS;
  }
}
