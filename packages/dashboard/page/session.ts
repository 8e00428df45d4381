/**
 * The token that the dashboard sends with its requests. It is kept in this tab only. The user types
 * it, or signs in at a provider (authorization code with PKCE).
 *
 * S1: The authorization code is removed from the URL at once, and is accepted only in the tab that
 * asked for it.
 */
import type { SignInProvider } from "@triad/protocol/words";

const TOKEN_KEY = "triad-token";
const SESSION_KEY = "triad-session";
const ATTEMPT_KEY = "triad-sign-in";

interface Session {
  readonly provider: SignInProvider;
  /**
   * The refresh token, which gets a new token when this one expires. Not every provider gives one.
   */
  readonly refresh: string | undefined;
}

interface Attempt {
  readonly state: string;
  readonly verifier: string;
  readonly provider: SignInProvider;
  /** Where the reader was. */
  readonly hash: string;
}

function readStored<T>(key: string): T | undefined {
  const text = sessionStorage.getItem(key);
  return text === null ? undefined : (JSON.parse(text) as T);
}

export const token = (): string | undefined => sessionStorage.getItem(TOKEN_KEY) ?? undefined;
export const hasSignedIn = (): boolean => sessionStorage.getItem(SESSION_KEY) !== null;

/** Stores a typed token, and reloads the page so that no data of an earlier user remains. */
export function enter(typed: string): void {
  sessionStorage.removeItem(SESSION_KEY);
  sessionStorage.setItem(TOKEN_KEY, typed);
  location.reload();
}

/** The redirect URI that the provider knows. It has no hash, so one URI serves all views. */
const getRedirectUri = (): string => new URL(".", location.href).href;

const toBase64Url = (bytes: Uint8Array): string =>
  btoa(String.fromCharCode(...bytes))
    .replaceAll("+", "-")
    .replaceAll("/", "_")
    .replaceAll("=", "");
const createSecret = (): string => toBase64Url(crypto.getRandomValues(new Uint8Array(32)));

/** Leaves the page for the provider's, which leads back to where the reader was. */
export async function signIn(provider: SignInProvider): Promise<void> {
  // Browsers offer `crypto.subtle` only in a secure context.
  if (!isSecureContext) throw new Error("Signing in needs an https:// address of this page.");
  const attempt: Attempt = {
    state: createSecret(),
    verifier: createSecret(),
    provider,
    hash: location.hash,
  };
  const challenge = toBase64Url(
    new Uint8Array(
      await crypto.subtle.digest("SHA-256", new TextEncoder().encode(attempt.verifier)),
    ),
  );
  sessionStorage.setItem(ATTEMPT_KEY, JSON.stringify(attempt));
  redirectTo(provider.authorizationUrl, {
    response_type: "code",
    client_id: provider.clientId,
    scope: provider.scope,
    redirect_uri: getRedirectUri(),
    state: attempt.state,
    code_challenge: challenge,
    code_challenge_method: "S256",
  });
}

function redirectTo(url: string, parameters: Readonly<Record<string, string>>): void {
  const target = new URL(url);
  for (const [name, value] of Object.entries(parameters)) target.searchParams.set(name, value);
  location.assign(target);
}

/**
 * Handles the OAuth callback, if this page load is one. The check of `state` prevents login CSRF.
 * @throws Error that says why the user is not signed in
 */
export async function completeSignIn(): Promise<void> {
  const callbackParams = new URLSearchParams(location.search);
  const state = callbackParams.get("state");
  if (state === null) return;
  const attempt = readStored<Attempt>(ATTEMPT_KEY);
  sessionStorage.removeItem(ATTEMPT_KEY);
  history.replaceState(null, "", `${location.pathname}${attempt?.hash ?? ""}`); // Follows S1.
  if (attempt?.state !== state) throw new Error("This tab did not ask to sign in. Try again.");
  const code = callbackParams.get("code");
  if (code === null)
    throw new Error(
      `The provider refused: ${callbackParams.get("error_description") ?? callbackParams.get("error") ?? "no reason given"}`,
    );
  await requestTokens(attempt.provider, {
    grant_type: "authorization_code",
    code,
    redirect_uri: getRedirectUri(),
    code_verifier: attempt.verifier,
  });
}

async function requestTokens(
  provider: SignInProvider,
  grant: Readonly<Record<string, string>>,
): Promise<void> {
  const body = new URLSearchParams({ ...grant, client_id: provider.clientId });
  const response = await fetch(provider.tokenUrl, { method: "POST", body }).catch(() => undefined);
  if (response === undefined)
    throw new Error(
      `${provider.tokenUrl} does not answer this page. The provider must allow its origin.`,
    );
  const tokens = (await response.json()) as {
    id_token?: string;
    refresh_token?: string;
    error?: string;
    error_description?: string;
  };
  if (tokens.id_token === undefined)
    throw new Error(
      `The provider gave no ID token: ${tokens.error_description ?? tokens.error ?? response.status}`,
    );
  const session: Session = { provider, refresh: tokens.refresh_token ?? grant["refresh_token"] };
  sessionStorage.setItem(TOKEN_KEY, tokens.id_token);
  sessionStorage.setItem(SESSION_KEY, JSON.stringify(session));
}

let renewing: Promise<boolean> | undefined;

/**
 * Refreshes the token after a 401, and returns whether there is now a newer one. Concurrent callers
 * share one refresh.
 */
export async function renewed(rejectedToken: string | undefined): Promise<boolean> {
  if (rejectedToken !== token()) return true;
  const session = readStored<Session>(SESSION_KEY);
  if (session?.refresh === undefined) return false;
  renewing ??= requestTokens(session.provider, {
    grant_type: "refresh_token",
    refresh_token: session.refresh,
  })
    .then(
      () => true,
      () => false, // The session has ended at the provider too. The reader signs in again.
    )
    .finally(() => {
      renewing = undefined;
    });
  return renewing;
}

/** Forgets the token, and ends the session at the provider, if there is one. */
export function signOut(): void {
  const signOutUrl = readStored<Session>(SESSION_KEY)?.provider.signOutUrl;
  const hint = token() ?? "";
  sessionStorage.clear();
  if (signOutUrl === undefined) location.reload();
  else redirectTo(signOutUrl, { id_token_hint: hint, post_logout_redirect_uri: getRedirectUri() });
}
