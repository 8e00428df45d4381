/**
 * A real OpenID Connect provider on loopback. People sign in there by a click on their name, and
 * their claims are in the ID token.
 */
import type { IncomingMessage, ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { createTestServer } from "@triad/testkit";
import { Provider } from "oidc-provider";

export interface SignInProvider extends AsyncDisposable {
  readonly issuer: string;
  /** Until then the provider is down. @param page the address that it leads back to */
  open(page: string): void;
}

type Claims = Readonly<Record<string, unknown>>;

/** @param people claims by subject */
export async function startProvider(
  people: Readonly<Record<string, Claims>>,
): Promise<SignInProvider> {
  let answer = (_request: IncomingMessage, response: ServerResponse): void =>
    void response.writeHead(503).end();
  const server = createTestServer((request, response) => answer(request, response));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const issuer = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return {
    issuer,
    open: (page) => {
      const provider = providerFor(issuer, page, people);
      const usual = provider.callback();
      answer = (request, response) => {
        const [, name] = /^\/people\/\w*\/(\w+)/.exec(request.url ?? "") ?? [];
        if (name !== undefined)
          void provider.interactionFinished(request, response, { login: { accountId: name } });
        else if (request.url?.startsWith("/people/") === true)
          response.setHeader("content-type", "text/html").end(doors(request.url, people));
        else void usual(request, response);
      };
    },
    [Symbol.asyncDispose]: () =>
      new Promise<void>((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}

/** The page where people choose who they are. */
const doors = (url: string, people: object): string =>
  Object.keys(people)
    .map((name) => `<p><a href="${url}/${name}">${name}</a></p>`)
    .join("");

function providerFor(
  issuer: string,
  page: string,
  people: Readonly<Record<string, Claims>>,
): Provider {
  return new Provider(issuer, {
    clients: [
      {
        client_id: "triad",
        token_endpoint_auth_method: "none",
        redirect_uris: [page],
        post_logout_redirect_uris: [page],
        grant_types: ["authorization_code", "refresh_token"],
      },
    ],
    clientBasedCORS: () => true,
    claims: { openid: ["sub", "roles", "org"], email: ["email", "email_verified"] },
    conformIdTokenClaims: false,
    cookies: { keys: ["only for tests"] },
    ttl: {
      AccessToken: 60,
      Grant: 600,
      IdToken: 60,
      Interaction: 600,
      RefreshToken: 600,
      Session: 600,
    },
    issueRefreshToken: () => true,
    findAccount: (_context, id) => ({
      accountId: id,
      claims: () => ({ sub: id, email_verified: true, ...people[id] }),
    }),
    interactions: { url: (_context, { uid }) => `/people/${uid.replaceAll(/\W/g, "")}` },
    // Nobody is asked whether the client may know what it asks for.
    loadExistingGrant: async ({ oidc }) => {
      const grant = new oidc.provider.Grant({
        clientId: oidc.client?.clientId ?? "",
        accountId: oidc.session?.accountId ?? "",
      });
      grant.addOIDCScope("openid email");
      await grant.save();
      return grant;
    },
    features: {
      devInteractions: { enabled: false },
      rpInitiatedLogout: {
        logoutSource: (context, form) => {
          context.body = `${form}<button form="op.logoutForm" name="logout" value="yes">Leave</button>`;
        },
      },
    },
  });
}
