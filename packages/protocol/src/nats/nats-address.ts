/**
 * Parses the addresses of nats-servers: one or several, separated by commas, with credentials in
 * the URL (`nats://user:password@host:port`). All processes use this parser, which also keeps
 * secrets out of messages. It does not use URL, because some runtimes of this package lack it.
 */
import { TriadError } from "../errors.ts";
import { FRAME_BYTES_MAX } from "../limits.ts";

export interface NatsAddress {
  /** `host:port`, in the given order. At least one. */
  readonly servers: readonly string[];
  readonly user?: string;
  readonly pass?: string;
  readonly token?: string;
  /**
   * Present if TLS is requested, in the form that NATS clients expect. They then reject a server
   * without TLS before they send credentials.
   */
  readonly tls?: Readonly<Record<string, never>>;
}

const SERVERS_MAX = 32;
const PORT_DEFAULT = 4222;
const ADDRESS =
  /^(?:(nats|tls):\/\/)?(?:([^@/\s]*)@)?(\[[0-9a-fA-F:]+\]|[^:/@\s]+)(?::(\d{1,5}))?\/?$/;

/**
 * Throws TRIAD_NATS_UNREACHABLE for an invalid address. The first credentials found are used for
 * all servers. So a single `tls://` requires TLS for all of them.
 */
export function parseNatsAddress(text: string): NatsAddress {
  const parts = text
    .split(",")
    .map((part) => part.trim())
    .filter((part) => part !== "");
  if (parts.length === 0 || parts.length > SERVERS_MAX) throw notAnAddress();
  const servers: string[] = [];
  let credentials: Omit<NatsAddress, "servers"> = {};
  let isTls = false;
  for (const part of parts) {
    const [, scheme, secret, host, port] = ADDRESS.exec(part) ?? [];
    const number = port === undefined ? PORT_DEFAULT : Number(port);
    if (host === undefined || number < 1 || number > 65_535) throw notAnAddress();
    servers.push(`${host}:${number}`);
    isTls ||= scheme === "tls";
    if (
      secret !== undefined &&
      secret !== "" &&
      credentials.user === undefined &&
      credentials.token === undefined
    ) {
      credentials = parseCredentials(secret);
    }
  }
  return { servers, ...credentials, ...(isTls ? { tls: {} } : {}) };
}

/**
 * Explains a failed connection if TLS is the reason. Otherwise undefined. `shown` is the address
 * without secrets.
 */
export function tlsProblem(shown: string, cause: unknown): string | undefined {
  if (!(cause instanceof Error)) return undefined;
  if (cause.message.includes("does not support 'tls'")) return withoutTls(shown);
  const isCertificate = "code" in cause && /CERT|VERIFY/.test(String(cause.code));
  return isCertificate
    ? `the certificate of ${shown} is not trusted (${cause.message}); set NODE_EXTRA_CA_CERTS to the file of its certificate authority`
    : undefined;
}

export function withoutTls(shown: string): string {
  return `${shown} does not support TLS, which tls:// requires; no credentials were sent`;
}

/**
 * Whether the server accepts messages of the maximum size. The NATS client throws when a larger one
 * is published.
 */
export function takesFrames(info: { readonly max_payload?: number } | undefined): boolean {
  return (info?.max_payload ?? FRAME_BYTES_MAX) >= FRAME_BYTES_MAX;
}

/** The error for a server with too low a limit. `shown` is its address without secrets. */
export function maxPayloadError(shown: string, bytesMax: number | undefined): TriadError {
  const message = `the nats-server at ${shown} accepts messages up to ${bytesMax} bytes, but Triad sends up to ${FRAME_BYTES_MAX}; set max_payload: 1MB in its configuration`;
  return new TriadError("TRIAD_NATS_MAX_PAYLOAD", message, { bytesMax });
}

/** The message leaves out the address, because it may contain a password. */
function notAnAddress(): TriadError {
  return new TriadError(
    "TRIAD_NATS_UNREACHABLE",
    "not the address of a nats-server (nats://HOST:PORT, several separated by commas)",
  );
}

function parseCredentials(secret: string): Omit<NatsAddress, "servers"> {
  const colon = secret.indexOf(":");
  if (colon < 0) return { token: percentDecode(secret) };
  return {
    user: percentDecode(secret.slice(0, colon)),
    pass: percentDecode(secret.slice(colon + 1)),
  };
}

function percentDecode(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    // A percent sign that encodes nothing is kept.
    return text;
  }
}
