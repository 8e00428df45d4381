/**
 * Authenticates a request. The caller is the cluster's owner (TRIAD_API_TOKEN), the holder of an
 * API key, or a person who has signed in.
 *
 * - G1: Every request is checked against this coordinator's own state, without asking others. A
 *   revoked key therefore stays valid until this coordinator has applied the revocation. A
 *   coordinator that is cut off from the others might never apply it, so it accepts no keys while
 *   it knows no leader.
 * - G2: Without TRIAD_API_TOKEN (loopback only), a caller without a key is the owner. A bearer
 *   token that looks like a key must still be a valid key.
 */

import { createHash, timingSafeEqual } from "node:crypto";
import { KEY_PREFIX, limits, type Right, spaceOf, TriadError } from "@triad/protocol";
import type { Clock } from "../../ports.ts";
import { OWNER, UNCHECKED } from "../../rules/state/store/audit.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { type AnyRight, decodeRights } from "./rights.ts";

/** What the operator allows callers with the permission `chat`. */
export interface ChatRules {
  /** The agents that they may ask by name. */
  readonly agents: readonly string[];
  /** The rate limit for each user. */
  readonly tasksPerMinute: number;
}

const CHAT_RULES_DEFAULT: ChatRules = {
  agents: [],
  tasksPerMinute: limits.CHAT_TASKS_PER_MINUTE_DEFAULT,
};

export interface Caller {
  /** Its name in the audit log. */
  readonly who: string;
  readonly can: readonly AnyRight[];
  /** The only tenant that the caller may use. Empty means all tenants. */
  readonly space: string;
  /**
   * For a signed-in person: their id at the identity provider. Unlike an email address, it never
   * changes and is never given to somebody else.
   */
  readonly subject?: string;
  /** For a signed-in person: their name as a `user`, if their token has one. */
  readonly name?: string;
  /**
   * The end user for whom the caller acts in this request, with the permission `chat`. The caller
   * then reaches only what that user owns (owners.ts).
   */
  readonly user?: string;
  /** Set with `user`. */
  readonly chat?: ChatRules;
  /** For the holder of an API key: the digest of the key's secret. */
  readonly key?: string;
  /** When the key or the token expires, in milliseconds since the epoch. */
  readonly until?: number;
  /** The request's `traceparent` header. Set for requests to protocol adapters. */
  readonly traceparent?: string;
}

export const THE_OWNER: Caller = { who: OWNER, can: ["operate"], space: "" };
/** The caller if the cluster has no token, and so authenticates nobody. */
const ANYBODY: Caller = { ...THE_OWNER, who: UNCHECKED };

/** The permissions that a route can require. */
export type RouteRight = Right | "signal";

export function allows({ can }: Caller, right: RouteRight): boolean {
  return can.includes(right) || can.includes("operate");
}

/**
 * For a field that needs another permission than its route.
 * @throws TriadError TRIAD_FORBIDDEN
 */
export function requirePermission(caller: Caller, right: RouteRight, field: string): void {
  if (allows(caller, right)) return;
  const message = `${field} needs the permission "${right}", which ${caller.who} lacks.`;
  throw new TriadError("TRIAD_FORBIDDEN", message, { right });
}

const BEARER = /^Bearer +(\S+) *$/i;
/** The token of somebody who has signed in: a JWT. */
const JWT_PATTERN = /^ey[\w-]*\.[\w-]+\.[\w-]+$/;

export const digestOfSecret = (secret: string): string =>
  createHash("sha256").update(secret).digest("hex");

export interface GuardOptions {
  /** TRIAD_API_TOKEN */
  readonly token?: string | undefined;
  /** TRIAD_API_TOKEN_NEXT, a second valid token during rotation. It is ignored without `token`. */
  readonly nextToken?: string | undefined;
  readonly state: Pick<StateReader, "accessKey" | "level">;
  readonly clock: Pick<Clock, "wallMs">;
  readonly hasLeader: () => boolean;
  readonly chat?: ChatRules | undefined;
  /** Checks the tokens of people. Absent if they can't sign in. */
  readonly signIn?:
    | { callerOf(token: string, local?: readonly string[]): Promise<Caller> }
    | undefined;
}

export class Guard {
  private readonly options: GuardOptions;
  private readonly tokenDigests: readonly Buffer[];

  constructor(options: GuardOptions) {
    this.options = options;
    const tokens =
      options.token === undefined ? [] : [options.token, options.nextToken ?? []].flat();
    this.tokenDigests = tokens.map((token) => Buffer.from(digestOfSecret(token)));
  }

  /** Whether every request must have the cluster's token or an API key. */
  get needsKey(): boolean {
    return this.tokenDigests.length > 0;
  }

  /**
   * Authenticates the value of an `Authorization` header.
   * @param mcpLoopbackUrls for a request to the MCP server: URLs that may be a token's audience
   * @throws TriadError TRIAD_UNAUTHORIZED, and those of `SignIn.callerOf`
   */
  async callerOf(
    authorization: string | undefined,
    mcpLoopbackUrls?: readonly string[],
  ): Promise<Caller> {
    const secret = BEARER.exec(authorization ?? "")?.[1];
    const digest = secret === undefined ? undefined : digestOfSecret(secret);
    // Digests have a fixed length, so the time of the comparison reveals neither the token nor its
    // length.
    if (
      digest !== undefined &&
      this.tokenDigests.some((known) => timingSafeEqual(Buffer.from(digest), known))
    )
      return THE_OWNER;
    if (secret?.startsWith(KEY_PREFIX) === true && digest !== undefined)
      return this.authenticateKey(digest);
    const { signIn } = this.options;
    if (signIn !== undefined && secret !== undefined && JWT_PATTERN.test(secret))
      return signIn.callerOf(secret, mcpLoopbackUrls);
    if (!this.needsKey) return ANYBODY; // Follows G2.
    throw new TriadError("TRIAD_UNAUTHORIZED");
  }

  /**
   * The caller as it acts for one person: the one who has signed in, or the one that the holder of
   * a key names.
   * @throws TriadError TRIAD_USER_MISSING, TRIAD_FORBIDDEN, TRIAD_NOT_AVAILABLE
   */
  forUser(caller: Caller, requestedUser: string | undefined): Caller & { readonly user: string } {
    const { chat = CHAT_RULES_DEFAULT } = this.options;
    const user = caller.subject === undefined ? requestedUser : caller.name;
    if (user !== undefined) return { ...caller, user, chat };
    if (caller.subject === undefined)
      throw new TriadError(
        "TRIAD_USER_MISSING",
        `${caller.who} acts for one person. Name that person in the header Triad-User, or in the client's option \`user\`.`,
      );
    throw new TriadError(
      "TRIAD_FORBIDDEN",
      `The token of ${caller.who} has no valid name in the claim of TRIAD_OIDC_USER_CLAIM.`,
    );
  }

  private authenticateKey(digest: string): Caller {
    const { state, clock, hasLeader } = this.options;
    if (!hasLeader())
      throw new TriadError(
        "TRIAD_NO_LEADER",
        "Keys can't be checked while this coordinator knows no leader.",
      ); // Follows G1.
    const key = state.accessKey(digest);
    if (key === undefined)
      throw new TriadError("TRIAD_UNAUTHORIZED", "This key is unknown. It may have been revoked.");
    if (key.expiresAt !== null && key.expiresAt <= clock.wallMs()) {
      throw new TriadError(
        "TRIAD_UNAUTHORIZED",
        `The key ${key.id} expired at ${new Date(key.expiresAt).toISOString()}.`,
      );
    }
    return {
      who: key.id,
      can: decodeRights(key),
      space: spaceOf(key.id),
      key: digest,
      ...(key.expiresAt === null ? {} : { until: key.expiresAt }),
    };
  }
}
