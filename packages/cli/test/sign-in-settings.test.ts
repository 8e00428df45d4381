/** The settings for signing in are complete and safe, or the command refuses them. */
import { expect, it } from "vitest";
import { signInOptions } from "../src/settings/sign-in-settings.ts";

const ENV = { TRIAD_OIDC_ISSUER: "https://login.example.com/", TRIAD_OIDC_CLIENT_ID: "triad" };

it("has defaults for everything but the provider and the client", () => {
  const defaults = {
    issuer: ENV.TRIAD_OIDC_ISSUER,
    clientId: "triad",
    scope: "openid email",
    rightsClaim: "roles",
  };
  expect(signInOptions("token", ENV)).toEqual(defaults);
  expect(signInOptions("token", { ...ENV, TRIAD_OIDC_SPACE_CLAIM: "org" })).toEqual({
    ...defaults,
    spaceClaim: "org",
  });
  expect(signInOptions(undefined, {})).toBeUndefined();
});

it.each([
  [
    { ...ENV, TRIAD_OIDC_CLIENT_ID: "" },
    "token",
    /^TRIAD_OIDC_ISSUER and TRIAD_OIDC_CLIENT_ID must be set together/,
  ],
  [
    { ...ENV, TRIAD_OIDC_ISSUER: "http://login.example.com" },
    "token",
    /^TRIAD_OIDC_ISSUER must be an https:\/\/ address/,
  ],
  [
    { ...ENV, TRIAD_OIDC_ISSUER: "login.example.com" },
    "token",
    /^TRIAD_OIDC_ISSUER must be an https:\/\/ address/,
  ],
  [{ ...ENV, TRIAD_OIDC_SCOPE: "öffnen" }, "token", /^TRIAD_OIDC_SCOPE must be/],
  [ENV, undefined, /requires the owner's token in TRIAD_API_TOKEN/],
])("refuses %j with the token %s", (env, token, message) => {
  expect(() => signInOptions(token, env)).toThrow(message);
});
