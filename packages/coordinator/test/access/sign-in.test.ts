/**
 * People sign in with tokens of a provider that this test plays: it changes its keys, is down for a
 * while, and signs what it should not.
 */
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { type CryptoKey, exportJWK, generateKeyPair, type JWK, SignJWT } from "jose";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { SignIn, type SignInOptions } from "../../src/api/access/sign-in.ts";

const NOW = Date.parse("2026-01-01T12:00:00Z");
const HOUR = 3600;

interface Key {
  readonly id: string;
  readonly secret: CryptoKey;
  readonly open: JWK;
}

async function makeKey(id: string): Promise<Key> {
  const { privateKey, publicKey } = await generateKeyPair("ES256");
  return {
    id,
    secret: privateKey,
    open: { ...(await exportJWK(publicKey)), kid: id, alg: "ES256" },
  };
}

let server: Server;
let issuer: string;
let first: Key;
let second: Key;
const provider = { keys: [] as readonly Key[], isDown: false, name: "", asked: 0 };

beforeAll(async () => {
  [first, second] = await Promise.all([makeKey("first"), makeKey("second")]);
  server = createServer(({ url }, response) => {
    provider.asked++;
    if (provider.isDown) return void response.writeHead(503).end();
    const found = {
      issuer: provider.name,
      authorization_endpoint: `${issuer}/auth`,
      token_endpoint: `${issuer}/token`,
      jwks_uri: `${issuer}/keys`,
    };
    response.end(
      JSON.stringify(url === "/keys" ? { keys: provider.keys.map(({ open }) => open) } : found),
    );
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  issuer = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
});
afterAll(() => server.close());
beforeEach(() => Object.assign(provider, { keys: [first], isDown: false, name: issuer, asked: 0 }));

const clock = { now: NOW, wallMs: () => clock.now };
beforeEach(() => Object.assign(clock, { now: NOW }));

function signIn(more: Partial<SignInOptions> = {}, hasTenants = () => false) {
  const warnings: string[] = [];
  const options = { issuer, clientId: "triad", scope: "openid", rightsClaim: "roles", ...more };
  return {
    people: new SignIn(options, clock, (message) => warnings.push(message), hasTenants),
    warnings,
  };
}

function token(claims: Readonly<Record<string, unknown>> = {}, key = first): Promise<string> {
  const all = {
    iss: issuer,
    aud: "triad",
    sub: "7",
    exp: NOW / 1000 + HOUR,
    roles: ["read"],
    ...claims,
  };
  return new SignJWT(all).setProtectedHeader({ alg: "ES256", kid: key.id }).sign(key.secret);
}

describe("a token for the MCP server", () => {
  const [local, mcpUrl] = ["http://127.0.0.1:7070/mcp", "https://triad.example.com/mcp"];
  it.each([
    [local, {}, [local], true],
    [local, {}, undefined, false],
    [mcpUrl, {}, [local], false],
    [mcpUrl, { mcpUrl }, [local], true],
    [mcpUrl, { mcpUrl }, undefined, false],
    [local, { mcpUrl }, [local], false],
    ["triad", { mcpUrl }, [local], false],
  ])("that another client got for %s, with %j, at %j: %s", async (aud, options, at, isValid) => {
    const caller = signIn(options).people.callerOf(await token({ aud, azp: "connector" }), at);
    expect(await caller.catch(({ code }) => ({ code }))).toMatchObject(
      isValid ? { who: "sub:7" } : { code: "TRIAD_UNAUTHORIZED" },
    );
  });

  it.each([
    ["triad", false, [local], true],
    ["triad", true, [local], false],
    ["triad", true, undefined, true],
    [local, true, [local], true],
  ])(
    "that the dashboard got for %s, if strict is %s, at %j: %s",
    async (aud, mcpStrict, at, isValid) => {
      const caller = signIn({ mcpStrict }).people.callerOf(await token({ aud, azp: "triad" }), at);
      expect(await caller.catch(({ code }) => ({ code }))).toMatchObject(
        isValid ? { who: "sub:7" } : { code: "TRIAD_UNAUTHORIZED" },
      );
    },
  );
});

describe("a person's token", () => {
  it.each([
    ["an e-mail address", { email: "anna@example.com", email_verified: true }, "anna@example.com"],
    ["an address of which nothing is said", { email: "anna@example.com" }, "sub:7"],
    [
      "an address that is unchecked by a text",
      { email: "anna@example.com", email_verified: "false" },
      "sub:7",
    ],
    [
      "further audiences, but issued to this client",
      { aud: ["triad", "account"], azp: "triad" },
      "sub:7",
    ],
    [
      "an address that nobody checked",
      { email: "anna@example.com", email_verified: false },
      "sub:7",
    ],
    ["the name of a key as its address", { email: "web@acme", email_verified: true }, "sub:7"],
    ["the owner's name as its subject", { sub: "owner\u001b[2J" }, "sub:owner?[2J"],
  ])("with %s names them", async (_what, claims, who) => {
    expect(await signIn().people.callerOf(await token(claims))).toEqual({
      who,
      can: ["read"],
      space: "",
      name: "sub" in claims ? claims.sub : "7",
      subject: "sub" in claims ? claims.sub : "7",
      until: NOW + HOUR * 1000,
    });
  });

  it.each([
    [
      "a list with words of other programs",
      { roles: ["admin", "answer", "triad-submit"] },
      {},
      { can: ["submit", "answer"] },
    ],
    ["a text", { rights: "read operate" }, { rightsClaim: "rights" }, { can: ["read", "operate"] }],
    [
      "a claim inside others",
      { resource_access: { triad: { roles: ["read"] } }, roles: [] },
      { rightsClaim: "resource_access.triad.roles" },
      { can: ["read"] },
    ],
    [
      "a claim with dots in its name",
      { "https://example.com/can": ["read"], roles: [] },
      { rightsClaim: "https://example.com/can" },
      { can: ["read"] },
    ],
    [
      "the role that the operator has named",
      { roles: ["customer"] },
      { chatRole: "customer" },
      { can: ["chat"] },
    ],
    ["a space", { org: "acme" }, { spaceClaim: "org" }, { space: "acme" }],
    ["all spaces", { org: "*" }, { spaceClaim: "org" }, { space: "" }],
  ])("may name rights and a space by %s", async (_what, claims, options, expected) => {
    expect(await signIn(options).people.callerOf(await token(claims))).toMatchObject(expected);
  });

  it("reaches no tenant, unless a claim or the setting grants it", async () => {
    let hasTenants = false;
    const { people } = signIn({ chatRole: "customer" }, () => hasTenants);
    const reader = await token();
    expect(await people.callerOf(reader)).toMatchObject({ can: ["read"], space: "" });

    hasTenants = true;
    await expect(people.callerOf(reader)).rejects.toMatchObject({
      code: "TRIAD_FORBIDDEN",
      message: expect.stringContaining("TRIAD_OIDC_SPACE_CLAIM"),
    });
    const customer = await people.callerOf(await token({ roles: ["read", "customer"] }));
    expect(customer.can).toEqual(["chat"]);
    const granted = signIn({ spaceClaim: "*" }, () => hasTenants).people;
    expect(await granted.callerOf(reader)).toMatchObject({ can: ["read"], space: "" });
  });

  it.each([
    ["email", { email: "anna@example.com", email_verified: true }, "anna@example.com"],
    ["email", { email: "anna@example.com" }, undefined],
    ["account.id", { account: { id: "a-7" } }, "a-7"],
    ["account", { account: ["a-7"] }, undefined],
    ["sub", { sub: "x".repeat(65) }, undefined],
  ])("whose user is in %s of %j names %s", async (userClaim, claims, name) => {
    expect((await signIn({ userClaim }).people.callerOf(await token(claims))).name).toBe(name);
  });

  it.each([
    [
      "no rights",
      { roles: ["admin"] },
      {},
      /claim "roles" .* none of the permissions read, submit, answer, operate/,
    ],
    [
      "a role that is only called chat",
      { roles: ["chat", "triad-chat"] },
      {},
      /no role of TRIAD_OIDC_CHAT_ROLE/,
    ],
    ["no claim at all", { roles: undefined }, {}, /claim "roles"/],
    [
      "no space although spaces are set",
      {},
      { spaceClaim: "org" },
      /claim "org" .* must name one tenant/,
    ],
    ["two spaces", { org: ["acme", "beta"] }, { spaceClaim: "org" }, /must name one tenant/],
    [
      "an inherited property as its claim",
      {},
      { rightsClaim: "constructor.name" },
      /none of the permissions/,
    ],
  ])("with %s allows nothing", async (_what, claims, options, message) => {
    await expect(signIn(options).people.callerOf(await token(claims))).rejects.toMatchObject({
      code: "TRIAD_FORBIDDEN",
      message: expect.stringMatching(message),
    });
  });

  it.each([
    ["of another issuer", { iss: "https://example.com" }, /"iss"/],
    ["for another client", { aud: "shop" }, /"aud"/],
    [
      "that another client got",
      { aud: ["triad", "account"], azp: "wiki" },
      /not issued to the client "triad"/,
    ],
    ["that another client got for this one alone", { client_id: "wiki" }, /not issued/],
    ["for several clients", { aud: ["triad", "wiki"] }, /not issued/],
    ["without an end", { exp: undefined }, /"exp"/],
    ["that has ended", { exp: NOW / 1000 - 61 }, /Sign in again/],
    ["that begins later", { nbf: NOW / 1000 + 61 }, /"nbf"/],
  ])("%s is refused", async (_what, claims, message) => {
    await expect(signIn().people.callerOf(await token(claims))).rejects.toMatchObject({
      code: "TRIAD_UNAUTHORIZED",
      message: expect.stringMatching(message),
    });
  });

  it("is accepted if clocks differ by less than a minute", async () => {
    const { people } = signIn();
    await people.callerOf(await token({ exp: NOW / 1000 - 59 }));
    await people.callerOf(await token({ nbf: NOW / 1000 + 59 }));
  });

  it("is refused if its signature is another key's, or a shared secret's", async () => {
    const { people } = signIn();
    const forged = await token({}, { ...second, id: "first" });
    await expect(people.callerOf(forged)).rejects.toMatchObject({ code: "TRIAD_UNAUTHORIZED" });
    const shared = await new SignJWT({ roles: ["operate"] })
      .setProtectedHeader({ alg: "HS256" })
      .sign(new TextEncoder().encode(JSON.stringify(first.open)));
    await expect(people.callerOf(shared)).rejects.toMatchObject({ code: "TRIAD_UNAUTHORIZED" });
  });
});

describe("a provider", () => {
  it("may change its keys, and a withdrawn one is refused after ten minutes", async () => {
    const { people } = signIn();
    const old = await token();
    await people.callerOf(old);
    provider.keys = [second];
    await people.callerOf(old);
    clock.now += 600_001;
    await people.callerOf(old);
    await expect
      .poll(() => people.callerOf(old).catch(({ code }) => code))
      .toBe("TRIAD_UNAUTHORIZED");
    await people.callerOf(await token({}, second));
  });

  it("that is down locks out nobody whose key is known", async () => {
    const { people, warnings } = signIn();
    const known = await token();
    await people.callerOf(known);
    provider.isDown = true;
    clock.now += 600_001;
    for (let i = 0; i < 3; i++) await people.callerOf(known);
    await expect.poll(() => warnings.length).toBe(1);
    clock.now += HOUR * 500;
    expect(await people.callerOf(known)).toMatchObject({ who: "sub:7" });
  });

  it("that is down from the start, or has another name, gives an error that says so, until it is right", async () => {
    const { people } = signIn();
    provider.isDown = true;
    await expect(people.callerOf(await token())).rejects.toMatchObject({
      code: "TRIAD_SIGN_IN_UNAVAILABLE",
      message: expect.stringContaining("answered 503"),
    });
    Object.assign(provider, { isDown: false, name: "https://example.com" });
    await expect(people.provider()).rejects.toMatchObject({
      message: expect.stringContaining("it calls itself https://example.com"),
    });
    provider.name = issuer;
    expect(await people.provider()).toMatchObject({
      clientId: "triad",
      tokenUrl: `${issuer}/token`,
    });
    await people.callerOf(await token());
  });
});

it.each([
  [{ acme: { id: "42" } }, "acme"],
  [["/acme"], "acme"],
  [["/acme/sales"], undefined],
  [{ acme: {}, globex: {} }, undefined],
  [{ "*": {} }, undefined],
  [["/*"], undefined],
])("the claim %j names the space %s", async (organization, space) => {
  const caller = signIn({ spaceClaim: "organization" }).people.callerOf(
    await token({ organization }),
  );
  expect(await caller.catch(({ code }) => ({ code }))).toMatchObject(
    space === undefined ? { code: "TRIAD_FORBIDDEN" } : { space },
  );
});

it("a coordinator that has seen no token yet accepts one while the provider is down", async () => {
  const { people } = signIn();
  await people.prepare();
  provider.isDown = true;
  expect(await people.callerOf(await token())).toMatchObject({ who: "sub:7" });
});
