/**
 * Limits that only the HTTP server uses, each with its reason. Shared limits are in the protocol
 * package.
 */

/**
 * Size of a request body before parsing, on the routes that take no large values.
 */
export const BODY_BYTES_MAX: number = 1024 * 1024;
/**
 * A request must arrive within this time. Fastify's default would let a client send a few bytes at
 * a time forever.
 */
export const REQUEST_TIMEOUT_MS = 30_000;
/**
 * Longer than load balancers keep a connection for the next request. Google's keep it for 600 s,
 * and would answer 502 if it was just closed here.
 */
export const IDLE_CONNECTION_MS = 620_000;
/**
 * After a 413 the connection stays open for this long, so that the client sees the answer and not a
 * reset.
 */
export const LINGER_MS = 2_000;
/**
 * Most upload bytes read and dropped in that time. Dropped chunks still use memory until they are
 * garbage-collected.
 */
export const LINGER_BYTES_MAX: number = 4 * 1024 * 1024;
/**
 * The URL and all headers together. Node's default of 16 KiB is too small, because percent-encoding
 * can triple the 8 KiB of a `runtimeContext`. The manual's nginx configuration allows the same size.
 */
export const HEADERS_BYTES_MAX: number = 64 * 1024;
/** Path segments up to this length reach the route and are checked as ids there. */
export const PARAM_LENGTH_MAX: number = 16 * 1024;
/**
 * Held requests (`?wait`) and open event streams per coordinator. Each costs a socket and a
 * listener.
 */
export const HELD_REQUESTS_MAX = 8_192;
/**
 * Connections that the system keeps until they are accepted. With Node's 511, it resets some of a
 * burst. Linux cuts this to `net.core.somaxconn`.
 */
export const BACKLOG = 16_384;
/** A held request ends this long after its key was revoked, or its session has ended. */
export const RECHECK_MS = 10_000;
/**
 * A comment is sent on an event stream after this much silence, because proxies close connections
 * that are silent for longer.
 */
export const KEEP_ALIVE_MS = 15_000;
/**
 * If a reader reads nothing for this long, its stream is closed. It can reconnect with
 * Last-Event-ID and misses no committed event.
 */
export const STALLED_READER_MS = 30_000;
/** The value of `Retry-After`, in seconds. Overload and elections pass quickly. */
export const RETRY_AFTER_SECONDS = 1;
/** Most problems listed in one answer. A body can be wrong in a hundred thousand places. */
export const PROBLEMS_MAX = 64;
/** Longest piece of user input that an error message quotes. */
export const QUOTED_LENGTH_MAX = 100;
/** Retention keeps ended tasks for this long. A longer deadline is probably a mistake of units. */
export const DEADLINE_MS_MAX: number = 7 * 24 * 3_600_000;
