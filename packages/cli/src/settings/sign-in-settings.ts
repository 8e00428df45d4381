/**
 * The settings for signing in by an OpenID Connect provider. They are set through the environment
 * only, and are the same for all coordinators.
 */
import type { CoordinatorOptions } from "@triad/coordinator/main";
import { shownAddress, TriadError } from "@triad/protocol/words";
import { resolveSettings, type Setting } from "./configuration.ts";
import { isLoopback } from "./settings.ts";
import type { Parsed } from "./values.ts";

type Environment = Readonly<Record<string, string | undefined>>;

const defineEnvSetting = <F>(
  env: string,
  key: string,
  fallback: F,
  parse = parseAscii,
): Setting<string, F> => ({
  flag: env,
  env,
  key,
  fallback,
  parse,
});

const SETTINGS = {
  issuer: defineEnvSetting("TRIAD_OIDC_ISSUER", "oidcIssuer", undefined, parseIssuer),
  clientId: defineEnvSetting("TRIAD_OIDC_CLIENT_ID", "oidcClientId", undefined),
  scope: defineEnvSetting("TRIAD_OIDC_SCOPE", "oidcScope", "openid email"),
  rightsClaim: defineEnvSetting("TRIAD_OIDC_RIGHTS_CLAIM", "oidcRightsClaim", "roles"),
  spaceClaim: defineEnvSetting("TRIAD_OIDC_SPACE_CLAIM", "oidcSpaceClaim", undefined),
  userClaim: defineEnvSetting("TRIAD_OIDC_USER_CLAIM", "oidcUserClaim", undefined),
  chatRole: defineEnvSetting("TRIAD_OIDC_CHAT_ROLE", "oidcChatRole", undefined),
  mcpUrl: defineEnvSetting("TRIAD_OIDC_MCP_URL", "oidcMcpUrl", undefined, parseIssuer),
};

function parseAscii(text: string): Parsed<string> {
  return /^[\x20-\x7e]{1,1024}$/.test(text)
    ? { ok: true, value: text }
    : { ok: false, problem: "must be 1 to 1024 visible ASCII characters" };
}

/**
 * Whoever can change the provider's answers can sign in as anybody, so they must come by https, or
 * from this machine.
 */
function parseIssuer(text: string): Parsed<string> {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url?.username || url?.password)
    return {
      ok: false,
      problem: "must not contain a user or a password, because every browser gets it",
    };
  const isSafe =
    url?.protocol === "https:" || (url?.protocol === "http:" && isLoopback(url.hostname));
  return isSafe
    ? { ok: true, value: text }
    : { ok: false, problem: `must be an https:// address, not "${shownAddress(text)}"` };
}

/**
 * Undefined if people can't sign in.
 * @param token the owner's. Without one, whoever reaches the API may do everything, so that signing
 *   in would protect nothing
 */
export function signInOptions(
  token: string | undefined,
  env: Environment = process.env,
): CoordinatorOptions["signIn"] {
  const { issuer, clientId, scope, rightsClaim, ...others } = resolveSettings(SETTINGS, {
    flags: {},
    env,
    file: {},
  });
  if (issuer === undefined && clientId === undefined) return undefined;
  if (issuer === undefined || clientId === undefined)
    throw new TriadError(
      "TRIAD_CONFIG_INVALID",
      "TRIAD_OIDC_ISSUER and TRIAD_OIDC_CLIENT_ID must be set together",
    );
  if (token === undefined)
    throw new TriadError(
      "TRIAD_TOKEN_REQUIRED",
      "TRIAD_OIDC_ISSUER requires the owner's token in TRIAD_API_TOKEN; without it, nobody has to sign in",
    );
  return {
    issuer,
    clientId,
    scope,
    rightsClaim,
    ...Object.fromEntries(Object.entries(others).filter(([, value]) => value !== undefined)),
  };
}
