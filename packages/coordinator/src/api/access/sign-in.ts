/**
 * Signs people in with an OpenID Connect provider. It verifies the tokens of one issuer, and reads
 * from their claims who the person is, and their permissions and tenant (`space`).
 *
 * - I1: The provider is asked only for its endpoints and its signing keys. While it is down, the
 *   known keys stay in use, so that signed-in people can keep working.
 * - I2: Whatever the claims do not grant is forbidden. If a tenant claim is configured, a token
 *   without it is rejected. If none is, and the cluster has tenants, a person can only `chat`, which
 *   reaches nothing but their own data. Otherwise a forgotten claim would expose all tenants.
 * - I3: A token must have been issued to this client. Providers also put this client into the `aud`
 *   of other applications' tokens, and those applications must not act as their users here.
 * - I4: Any client may present a token whose audience is the MCP server's URL. Such a token is
 *   valid only there. A strict MCP server accepts no other token, as the MCP specification
 *   requires.
 */

import { isSpace, limits, RIGHTS, type SignInProvider, TriadError } from "@triad/protocol";
import { createRemoteJWKSet, errors, type JWTPayload, type JWTVerifyGetKey, jwtVerify } from "jose";
import { z } from "zod";
import type { Clock } from "../../ports.ts";
import type { Caller } from "./guard.ts";
import type { AnyRight } from "./rights.ts";

export interface SignInOptions {
  readonly issuer: string;
  /** Tokens must be meant for this client. */
  readonly clientId: string;
  /** The OAuth scope that the dashboard requests. */
  readonly scope: string;
  readonly rightsClaim: string;
  /** The claim that names the person's tenant. `*` lets everybody see all tenants. */
  readonly spaceClaim?: string;
  /** The claim with the person's name as a `user`. Default: `sub`. */
  readonly userClaim?: string;
  /**
   * The role that gives the permission `chat`. If absent, none does: a provider may have a role of
   * that name for another purpose.
   */
  readonly chatRole?: string;
  /** The MCP server's URL as its clients know it. If absent, only its loopback URLs count. */
  readonly mcpUrl?: string;
  /** The MCP server rejects tokens that are only meant for `clientId`. */
  readonly mcpStrict?: boolean | undefined;
}

/** Clocks of the provider and of this machine may differ by this much. */
const SKEW_SECONDS = 60;
const PROVIDER_TIMEOUT_MS = 5_000;
/**
 * A key that the provider has withdrawn is rejected after this time, or later if the provider does
 * not answer.
 */
const JWKS_REFRESH_MS = 600_000;
/**
 * Tokens with unknown keys make this coordinator read the keys again, but not more often than this.
 */
const JWKS_COOLDOWN_MS = 1_000;
/** The value of the tenant claim that stands for all tenants. */
const ALL_SPACES = "*";

/** The latest time that a date can have. */
const TIME_MAX = 8.64e15;
/**
 * The claims that name the client which got a token: in OpenID Connect, in RFC 9068, at Okta and at
 * Entra ID.
 */
const CLIENT_CLAIMS = ["azp", "client_id", "cid", "appid"];

const address = z.url({ protocol: /^https?$/ });
const configuration = z.object({
  issuer: z.string(),
  authorization_endpoint: address,
  token_endpoint: address,
  jwks_uri: address,
  end_session_endpoint: address.optional(),
});

interface Discovery {
  readonly provider: SignInProvider;
  readonly keys: ReturnType<typeof createRemoteJWKSet>;
}

export class SignIn {
  private readonly options: SignInOptions;
  private readonly clock: Pick<Clock, "wallMs">;
  private readonly warn: (message: string) => void;
  private readonly hasTenants: () => boolean;
  private discovery: Promise<Discovery> | undefined;
  private keysReadAt = 0;
  /** Origins that the dashboard sends requests to when somebody signs in. */
  origins: readonly string[];

  constructor(
    options: SignInOptions,
    clock: Pick<Clock, "wallMs">,
    warn: (message: string) => void,
    hasTenants: () => boolean,
  ) {
    this.hasTenants = hasTenants;
    this.options = options;
    this.clock = clock;
    this.warn = warn;
    this.origins = [new URL(options.issuer).origin];
  }

  /** @throws TriadError TRIAD_SIGN_IN_UNAVAILABLE */
  async provider(): Promise<SignInProvider> {
    return (await this.discoverOnce()).provider;
  }

  /**
   * Fetches the provider's keys ahead of time, because the provider may be down when the first
   * token needs them.
   * @throws TriadError TRIAD_SIGN_IN_UNAVAILABLE
   */
  async prepare(): Promise<void> {
    const { keys } = await this.discoverOnce();
    await keys.reload().catch((error: unknown) => Promise.reject(this.unavailable(error)));
  }

  /**
   * @param local the MCP server's addresses on loopback, if the request goes to that server
   * @throws TriadError TRIAD_UNAUTHORIZED, TRIAD_FORBIDDEN, TRIAD_SIGN_IN_UNAVAILABLE
   */
  async callerOf(token: string, local?: readonly string[]): Promise<Caller> {
    const { keys } = await this.discoverOnce();
    const now = this.clock.wallMs();
    if (now - this.keysReadAt > JWKS_REFRESH_MS) {
      this.keysReadAt = now;
      void keys
        .reload()
        .catch((error: unknown) =>
          this.warn(`the keys of ${this.options.issuer} can't be read: ${describeError(error)}`),
        ); // Follows I1.
    }
    const { issuer, clientId, mcpUrl, mcpStrict } = this.options;
    const mcpAudiences = local === undefined || mcpUrl === undefined ? (local ?? []) : [mcpUrl];
    const audience =
      local !== undefined && mcpStrict === true ? [...mcpAudiences] : [clientId, ...mcpAudiences];
    const getKey: JWTVerifyGetKey = (header, input) =>
      keys(header, input).catch((error: unknown) => Promise.reject(this.mapProviderError(error)));
    const rules = {
      issuer,
      audience,
      clockTolerance: SKEW_SECONDS,
      currentDate: new Date(now),
      requiredClaims: ["exp", "sub"],
    };
    const { payload } = await jwtVerify(token, getKey, rules).catch((error: unknown) =>
      Promise.reject(toAuthError(error)),
    );
    // Follows I4.
    const isForServer = [payload.aud ?? []].flat().some((one) => mcpAudiences.includes(one));
    if (!isForServer && !wasIssuedTo(clientId, payload))
      throw new TriadError(
        "TRIAD_UNAUTHORIZED",
        `This token is not valid here: it was not issued to the client "${clientId}".`,
      );
    const { sub: subject = "", exp = 0 } = payload;
    const name = readUserName(payload, this.options.userClaim ?? "sub");
    return {
      ...this.buildCaller(payload),
      ...(name === undefined ? {} : { name }),
      subject,
      until: Math.min(Math.floor(exp * 1_000), TIME_MAX),
    };
  }

  /** Runs the provider's discovery once. After a failure, the next request tries again. */
  private discoverOnce(): Promise<Discovery> {
    this.discovery ??= this.discover().catch((error: unknown) => {
      this.discovery = undefined;
      throw this.unavailable(error);
    });
    return this.discovery;
  }

  private async discover(): Promise<Discovery> {
    const { issuer, clientId, scope } = this.options;
    const url = `${issuer.replace(/\/$/, "")}/.well-known/openid-configuration`;
    const response = await fetch(url, {
      signal: AbortSignal.timeout(PROVIDER_TIMEOUT_MS),
      redirect: "error",
    });
    if (!response.ok) throw new Error(`${url} answered ${response.status}`);
    const parsed = configuration.safeParse(await response.json());
    if (!parsed.success) throw new Error(`${url} is not the configuration of a provider`);
    const { authorization_endpoint, token_endpoint, jwks_uri, end_session_endpoint } = parsed.data;
    if (parsed.data.issuer.includes("{tenantid}"))
      throw new Error("it serves many tenants, so TRIAD_OIDC_ISSUER must name one of them");
    if (parsed.data.issuer !== issuer)
      throw new Error(`it calls itself ${parsed.data.issuer}, so TRIAD_OIDC_ISSUER must be that`);
    this.origins = [...new Set([...this.origins, new URL(token_endpoint).origin])];
    this.keysReadAt = this.clock.wallMs();
    return {
      provider: {
        issuer,
        clientId,
        scope,
        authorizationUrl: authorization_endpoint,
        tokenUrl: token_endpoint,
        ...(end_session_endpoint === undefined ? {} : { signOutUrl: end_session_endpoint }),
      },
      keys: createRemoteJWKSet(new URL(jwks_uri), {
        timeoutDuration: PROVIDER_TIMEOUT_MS,
        cooldownDuration: JWKS_COOLDOWN_MS,
        cacheMaxAge: Number.POSITIVE_INFINITY, // Follows I1.
      }),
    };
  }

  private buildCaller(claims: JWTPayload): Caller {
    const { rightsClaim, spaceClaim, chatRole } = this.options;
    const who = readAuditName(claims);
    const roles = splitClaim(readClaim(claims, rightsClaim));
    const can: AnyRight[] = RIGHTS.filter(
      (right) => roles.includes(right) || roles.includes(`triad-${right}`),
    );
    if (chatRole !== undefined && roles.includes(chatRole)) can.push("chat");
    // This permission needs the prefix `triad-`, because a provider may have had a group named
    // `signal` before the permission existed.
    if (roles.includes("triad-signal")) can.push("signal");
    const refuse = (why: string): TriadError =>
      new TriadError("TRIAD_FORBIDDEN", `${who} has no access: ${why}`);
    if (can.length === 0)
      throw refuse(
        `the claim "${rightsClaim}" of the token has none of the permissions ${RIGHTS.join(", ")}, and no role of TRIAD_OIDC_CHAT_ROLE.`,
      );
    if (spaceClaim === ALL_SPACES) return { who, can, space: "" };
    if (spaceClaim === undefined) {
      if (!this.hasTenants()) return { who, can, space: "" };
      // Follows I2.
      if (can.includes("chat")) return { who, can: ["chat"], space: "" };
      throw refuse(
        "this cluster has tenants, so TRIAD_OIDC_SPACE_CLAIM must name the claim with a person's tenant, or be * to show all tenants to everybody.",
      );
    }
    const [space = "", ...more] = readTenants(claims, spaceClaim);
    if (space === ALL_SPACES && more.length === 0) return { who, can, space: "" };
    if (more.length > 0 || !isSpace(space))
      throw refuse(`the claim "${spaceClaim}" of the token must name one tenant.`); // Follows I2.
    return { who, can, space };
  }

  /**
   * Converts a failure of the provider to TRIAD_SIGN_IN_UNAVAILABLE. Other errors, such as a token
   * with an unknown key, are returned unchanged.
   */
  private mapProviderError(error: unknown): unknown {
    const isProviderFailure =
      !(error instanceof errors.JOSEError) || PROVIDER_FAILED.has(error.code);
    return isProviderFailure ? this.unavailable(error) : error;
  }

  private unavailable(cause: unknown): TriadError {
    const message = `The sign-in provider ${this.options.issuer} can't be used: ${describeError(cause)}`;
    return new TriadError("TRIAD_SIGN_IN_UNAVAILABLE", message, undefined, { cause });
  }
}

const PROVIDER_FAILED: ReadonlySet<string> = new Set([
  errors.JOSEError.code,
  errors.JWKSTimeout.code,
  errors.JWKSInvalid.code,
]);

/** The reason of a failed `fetch` is in its cause. */
function describeError(error: unknown): string {
  const { message, cause } = error instanceof Error ? error : new Error(String(error));
  return cause instanceof Error && cause.message !== "" ? `${message} (${cause.message})` : message;
}

function toAuthError(error: unknown): unknown {
  if (error instanceof errors.JWTExpired)
    return new TriadError("TRIAD_UNAUTHORIZED", "Your session has ended. Sign in again.");
  return error instanceof errors.JOSEError
    ? new TriadError("TRIAD_UNAUTHORIZED", `This token is not valid here: ${error.message}.`)
    : error;
}

/**
 * Rule I3. If no claim names the client that got the token, this client must be its only audience.
 */
function wasIssuedTo(client: string, claims: JWTPayload): boolean {
  const clientIds = CLIENT_CLAIMS.map((claim) => claims[claim]).filter(
    (value) => value !== undefined,
  );
  return (clientIds.length > 0 ? clientIds : [claims.aud].flat()).every((one) => one === client);
}

/**
 * Requires a dot in the domain. The name of an API key may look like `web@acme`, so this keeps
 * people and keys apart.
 */
const EMAIL = /^[^\s\p{C}@]+@[^\s\p{C}@]+\.[^\s\p{C}@]+$/u;

/** Some providers send the flag as a string. */
const hasCheckedEmail = ({ email_verified: isVerified }: JWTPayload): boolean =>
  isVerified === true || isVerified === "true";

/**
 * Many providers let people enter any email address, so an unverified one is not used as a name.
 */
function readUserName(claims: JWTPayload, claim: string): string | undefined {
  const name = claim === "email" && !hasCheckedEmail(claims) ? undefined : readClaim(claims, claim);
  return typeof name === "string" &&
    name !== "" &&
    name.length <= limits.NAME_LENGTH_MAX &&
    name.isWellFormed()
    ? name
    : undefined;
}

/** The e-mail address if the provider says that it has checked it, else the subject. */
function readAuditName(claims: JWTPayload): string {
  const { email, sub = "" } = claims;
  const isKnown = typeof email === "string" && EMAIL.test(email) && hasCheckedEmail(claims);
  return (isKnown ? email : `sub:${sub.replaceAll(/[\s\p{C}]/gu, "?")}`).slice(
    0,
    limits.KEY_LENGTH_MAX,
  );
}

/** A claim inside others is named by its path: `resource_access.triad.roles`. */
function readClaim(claims: JWTPayload, name: string): unknown {
  const inner = (from: unknown, key: string): unknown =>
    typeof from === "object" && from !== null && Object.hasOwn(from, key)
      ? (from as Readonly<Record<string, unknown>>)[key]
      : undefined;
  return inner(claims, name) ?? name.split(".").reduce(inner, claims);
}

/** Keycloak names organisations by the keys of an object, and groups by their paths. */
function readTenants(claims: JWTPayload, name: string): readonly string[] {
  const value = readClaim(claims, name);
  const isObject = typeof value === "object" && value !== null && !Array.isArray(value);
  // Only a claim with the plain value `*` means all tenants. An organisation or group that is named
  // `*` does not.
  if (isObject) return Object.keys(value).map((key) => (key === ALL_SPACES ? "" : key));
  return splitClaim(value).map((word) =>
    word.startsWith("/") && isSpace(word.slice(1)) ? word.slice(1) : word,
  );
}

/** The words of a claim: a list, or a text with spaces between them. */
function splitClaim(value: unknown): readonly string[] {
  const words = typeof value === "string" ? value.split(" ") : Array.isArray(value) ? value : [];
  return words.filter((word): word is string => typeof word === "string" && word !== "");
}
