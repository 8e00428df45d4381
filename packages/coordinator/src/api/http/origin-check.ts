/**
 * Protects the API from other web pages in a browser. Without a token (loopback only), a request is
 * trusted just because it comes from this machine, but so do the requests of every web page that is
 * open on this machine.
 *
 * - O1: A request that changes something is rejected if its Origin is another site, even with a
 *   valid token.
 * - O2: Without a token, the Host header must be a name of this machine. This stops DNS rebinding,
 *   where a page points its own domain at 127.0.0.1: Origin and Host are then equal, and only the
 *   name reveals the attack.
 * - O3: At the MCP server, browser requests get the check of O2 even with a token. MCP requires
 *   this, because its clients' proxies add the token to whatever they receive.
 *
 * Origins that the operator lists, for example for a proxy, are treated like the coordinator's own.
 */
import { TriadError } from "@triad/protocol";
import { quoted } from "./problems.ts";

/** These methods change nothing, and a page from elsewhere can't read the answer. */
const SAFE: ReadonlySet<string> = new Set(["GET", "HEAD", "OPTIONS"]);
const LOOPBACK = /^(?:localhost|127(?:\.\d{1,3}){3}|\[::1\])$/;
export const ADVICE =
  "If this is intended, add its origin to TRIAD_HTTP_ORIGINS, or to `origins` of `startTriad`.";

export interface Caller {
  readonly method: string;
  readonly host: string | undefined;
  readonly origin: string | undefined;
  readonly isMcp?: boolean;
}

export interface OriginRules {
  /** Whether every request needs a token. O2 applies only if not. */
  readonly secured: boolean;
  /**
   * `https://triad.example.com`, …: pages that may send requests, and host names under which they
   * may do so. Must return the same array while nothing changes.
   */
  readonly trusted: () => readonly string[];
}

/** Returns a check that throws TRIAD_ORIGIN_REFUSED. */
export function originCheck({ secured, trusted }: OriginRules): (caller: Caller) => void {
  let cache:
    | {
        readonly list: readonly string[];
        readonly origins: ReadonlySet<string>;
        readonly hosts: ReadonlySet<string>;
      }
    | undefined;
  const getAllowlist = (): NonNullable<typeof cache> => {
    const list = trusted();
    if (cache?.list === list) return cache;
    const urls = list.map((origin) => new URL(origin));
    cache = {
      list,
      origins: new Set(urls.map(({ origin }) => origin)),
      hosts: new Set(urls.map(({ host }) => host)),
    };
    return cache;
  };
  return ({ method, host, origin, isMcp = false }) => {
    const { origins, hosts } = getAllowlist();
    // Follows O3.
    const checksHost = !secured || (isMcp && origin !== undefined && !origins.has(origin));
    if (checksHost && host !== undefined && !isLocal(host) && !hosts.has(host.toLowerCase())) {
      throw new TriadError(
        "TRIAD_ORIGIN_REFUSED",
        `The Host header names ${quoted(host)}, which is not this machine. ${ADVICE}`,
      ); // Follows O2.
    }
    if (
      SAFE.has(method) ||
      origin === undefined ||
      origins.has(origin) ||
      isSameOrigin(origin, host)
    )
      return; // Follows O1.
    throw new TriadError(
      "TRIAD_ORIGIN_REFUSED",
      `A page from ${quoted(origin)} must not change anything here. ${ADVICE}`,
    );
  };
}

/** Whether the host is a loopback name (O2). */
function isLocal(host: string): boolean {
  const url = `http://${host}`;
  return URL.canParse(url) && LOOPBACK.test(new URL(url).hostname);
}

/**
 * Whether the page has the same host and port as the request, by the page's own scheme, because a
 * proxy may add TLS. The origin `null` of a sandboxed page never matches.
 */
function isSameOrigin(origin: string, host: string | undefined): boolean {
  if (host === undefined || !URL.canParse(origin)) return false;
  const { protocol, host: pageHost } = new URL(origin);
  const requestUrl = `${protocol}//${host}`;
  return pageHost !== "" && URL.canParse(requestUrl) && new URL(requestUrl).host === pageHost;
}
