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

function kept<T>(key: string): T | undefined {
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
const home = (): string => new URL(".", location.href).href;

const encoded = (bytes: Uint8Array): string =>
  btoa(String.fromCharCode(...bytes))
    .replaceAll("+", "-")
    .replaceAll("/", "_")
    .replaceAll("=", "");
const secret = (): string => encoded(crypto.getRandomValues(new Uint8Array(32)));

/** Leaves the page for the provider's, which leads back to where the reader was. */
export async function signIn(provider: SignInProvider): Promise<void> {
  // Browsers offer `crypto.subtle` only in a secure context.
  if (!isSecureContext) throw new Error("Signing in needs an https:// address of this page.");
  const attempt: Attempt = { state: secret(), verifier: secret(), provider, hash: location.hash };
  const challenge = encoded(
    new Uint8Array(
      await crypto.subtle.digest("SHA-256", new TextEncoder().encode(attempt.verifier)),
    ),
  );
  sessionStorage.setItem(ATTEMPT_KEY, JSON.stringify(attempt));
  leaveFor(provider.authorizationUrl, {
    response_type: "code",
    client_id: provider.clientId,
    scope: provider.scope,
    redirect_uri: home(),
    state: attempt.state,
    code_challenge: challenge,
    code_challenge_method: "S256",
  });
}

function leaveFor(url: string, parameters: Readonly<Record<string, string>>): void {
  const target = new URL(url);
  for (const [name, value] of Object.entries(parameters)) target.searchParams.set(name, value);
  location.assign(target);
}

/**
 * Takes the answer of the provider, if the reader has just come back from it.
 * @throws Error that says why the reader is not signed in
 */
export async function comeBack(): Promise<void> {
  const answer = new URLSearchParams(location.search);
  const state = answer.get("state");
  if (state === null) return;
  const attempt = kept<Attempt>(ATTEMPT_KEY);
  sessionStorage.removeItem(ATTEMPT_KEY);
  history.replaceState(null, "", `${location.pathname}${attempt?.hash ?? ""}`); // Follows S1.
  if (attempt?.state !== state) throw new Error("This tab did not ask to sign in. Try again.");
  const code = answer.get("code");
  if (code === null)
    throw new Error(
      `The provider refused: ${answer.get("error_description") ?? answer.get("error") ?? "no reason given"}`,
    );
  await exchange(attempt.provider, {
    grant_type: "authorization_code",
    code,
    redirect_uri: home(),
    code_verifier: attempt.verifier,
  });
}

async function exchange(
  provider: SignInProvider,
  grant: Readonly<Record<string, string>>,
): Promise<void> {
  const body = new URLSearchParams({ ...grant, client_id: provider.clientId });
  const answer = await fetch(provider.tokenUrl, { method: "POST", body }).catch(() => undefined);
  if (answer === undefined)
    throw new Error(
      `${provider.tokenUrl} does not answer this page. The provider must allow its origin.`,
    );
  const given = (await answer.json()) as {
    id_token?: string;
    refresh_token?: string;
    error?: string;
    error_description?: string;
  };
  if (given.id_token === undefined)
    throw new Error(
      `The provider gave no ID token: ${given.error_description ?? given.error ?? answer.status}`,
    );
  const session: Session = { provider, refresh: given.refresh_token ?? grant["refresh_token"] };
  sessionStorage.setItem(TOKEN_KEY, given.id_token);
  sessionStorage.setItem(SESSION_KEY, JSON.stringify(session));
}

let renewing: Promise<boolean> | undefined;

/**
 * Whether there is a newer token than the rejected one. Requests that are rejected together wait
 * for the same new token.
 */
export async function renewed(refused: string | undefined): Promise<boolean> {
  if (refused !== token()) return true;
  const session = kept<Session>(SESSION_KEY);
  if (session?.refresh === undefined) return false;
  renewing ??= exchange(session.provider, {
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
  const signOutUrl = kept<Session>(SESSION_KEY)?.provider.signOutUrl;
  const hint = token() ?? "";
  sessionStorage.clear();
  if (signOutUrl === undefined) location.reload();
  else leaveFor(signOutUrl, { id_token_hint: hint, post_logout_redirect_uri: home() });
}
