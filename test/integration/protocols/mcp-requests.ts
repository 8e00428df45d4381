/** The MCP server at the level of HTTP: incomplete requests, cancellation and signing in. */
import { once } from "node:events";
import { existsSync, writeFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import {
  Client,
  discoverOAuthProtectedResourceMetadata,
  StreamableHTTPClientTransport,
} from "@modelcontextprotocol/client";
import { StdioClientTransport } from "@modelcontextprotocol/client/stdio";
import { createTestServer, eventually } from "@triad/testkit";
import { exportJWK, generateKeyPair, SignJWT } from "jose";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import type { House } from "./house.ts";

const ME = { name: "test", version: "1" };
const NEWEST = "2026-07-28";
const VERSION = "io.modelcontextprotocol/protocolVersion";
const ask = { name: "ask", arguments: { message: "Hi", agent: "greeter" } };
const claim = { _meta: { [VERSION]: NEWEST, "io.modelcontextprotocol/clientCapabilities": {} } };

/** Each lacks something, and has this in its answer. */
const INCOMPLETE: readonly (readonly [
  method: string,
  params: object | undefined,
  headers: object,
  answer: string,
])[] = [
  ["initialize", undefined, {}, '"protocolVersion":"2025-11-25"'],
  [
    "initialize",
    { protocolVersion: "2025-03-26" },
    { "mcp-protocol-version": NEWEST },
    '"protocolVersion":"2025-03-26"',
  ],
  ["ping", claim, {}, '"result":{'],
  ["server/discover", undefined, {}, NEWEST],
  ["tools/list", undefined, {}, "Agent greeter: Says hello."],
  ["tools/list", undefined, { "mcp-protocol-version": NEWEST }, '"resultType":"complete"'],
  ["tools/list", { _meta: { [VERSION]: "2025-11-25" } }, {}, '"tools"'],
  ["tools/call", ask, {}, "Hello."],
  ["tools/call", { ...ask, ...claim }, { "mcp-protocol-version": NEWEST }, "Hello."],
];

function post(
  house: House,
  method: string,
  params?: object,
  headers: object = {},
  key = house.keys.full,
): Promise<Response> {
  const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method, params });
  return house.fetchWith(key)(`${house.url}/mcp`, {
    method: "POST",
    headers: { "content-type": "application/json", ...headers },
    body,
  });
}

function transportOf(
  house: House,
  way: string,
): StreamableHTTPClientTransport | StdioClientTransport {
  if (way === "HTTP")
    return new StreamableHTTPClientTransport(new URL(`${house.url}/mcp`), {
      fetch: house.fetchWith(house.keys.full),
    });
  const args = [
    join(import.meta.dirname, "../../../packages/cli/src/main.ts"),
    "mcp",
    "--url",
    house.url,
  ];
  return new StdioClientTransport({
    command: process.execPath,
    args,
    env: { TRIAD_API_TOKEN: house.keys.full },
  });
}

export function requestSuite(house: House): void {
  it.each(INCOMPLETE)(
    "%s with %j and the headers %j is served",
    async (method, params, headers, answer) => {
      const response = await post(house, method, params, headers);
      expect([response.status, await response.text()]).toEqual([
        200,
        expect.stringContaining(answer),
      ]);
      expect(response.headers.get("content-type")).toContain(
        method === "tools/call" ? "text/event-stream" : "application/json",
      );
    },
  );

  it.each([
    ["tools/call", ask, { "mcp-name": "get" }, 400, -32_020],
    ["tools/list", {}, { "mcp-protocol-version": "1999-01-01" }, 400, -32_022],
    ["dance", claim, {}, 404, -32_601],
    ["dance", {}, {}, 200, -32_601],
    ["tools/call", { name: "ü" }, {}, 200, -32_602],
  ])("%s with %j and the headers %j is refused", async (method, params, headers, status, code) => {
    const response = await post(house, method, params, headers);
    expect([response.status, await response.json()]).toMatchObject([
      status,
      { id: 1, error: { code } },
    ]);
  });

  it.each(["HTTP", "stdio"])(
    "cancels its own task over %s, and not that of another client with the same key and id",
    async (way) => {
      const begin = async () => {
        const [client, message, stop] = [new Client(ME), house.input(), new AbortController()];
        await client.connect(transportOf(house, way));
        onTestFinished(() => client.close());
        const call = { name: "ask", arguments: { message, agent: "sleeper" } };
        const result = client.callTool(call, { signal: stop.signal });
        await eventually("its tool has run", () => existsSync(`${message}.begun`));
        return { client, message, stop, call, result };
      };
      const [own, other] = [await begin(), await begin()];
      own.stop.abort();
      await expect(own.result).rejects.toThrow();
      await eventually(
        "the task is cancelled",
        async () => (await house.statuses(own.message))[0] === "cancelled",
      );
      for (const { message } of [own, other]) writeFileSync(message, "");
      expect((await other.result).structuredContent).toMatchObject({ text: "Awake." });
      expect((await own.client.callTool(own.call)).structuredContent).toMatchObject({
        notice: expect.stringContaining("not undone"),
      });
    },
  );

  it("names its user in a header", async () => {
    const call = { name: "ask", arguments: { message: "Hi", agent: "witness" } };
    expect(
      await (await post(house, "tools/call", call, { "triad-user": "Zo%C3%AB" })).text(),
    ).toContain("Zoë");
  });

  it("finds no place to sign in, if people can't", async () => {
    expect((await fetch(`${house.url}/.well-known/oauth-protected-resource/mcp`)).status).toBe(404);
  });
}

const signing = generateKeyPair("ES256");
const signIn = { issuer: "", clientId: "triad", scope: "openid email", rightsClaim: "roles" };

/** Starts a simulated OpenID Connect provider. Call it before the house is made. */
export function provider(
  more: { readonly spaceClaim?: string; readonly chatRole?: string } = {},
): typeof signIn {
  Object.assign(signIn, more);
  const server = createTestServer(async (_request, response) => {
    const { issuer } = signIn;
    const keys = [await exportJWK((await signing).publicKey)];
    response.end(
      JSON.stringify({
        issuer,
        authorization_endpoint: issuer,
        token_endpoint: issuer,
        jwks_uri: issuer,
        keys,
      }),
    );
  });
  beforeAll(async () => {
    await once(server.listen(0, "127.0.0.1"), "listening");
    signIn.issuer = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  });
  afterAll(() => void server.close());
  return signIn;
}

/** A token of that provider. */
export async function signedToken(claims: object): Promise<string> {
  return new SignJWT({ iss: signIn.issuer, aud: "triad", ...claims })
    .setExpirationTime("1h")
    .setProtectedHeader({ alg: "ES256" })
    .sign((await signing).privateKey);
}

export function strictSuite(house: House): void {
  it.each(INCOMPLETE)("refuses %s with %j and the headers %j", async (method, params, headers) => {
    expect(await (await post(house, method, params, headers)).json()).toHaveProperty("error");
  });

  it("serves `triad mcp` in the newest version, and tells the team's description", async () => {
    const client = new Client(ME, { versionNegotiation: { mode: { pin: NEWEST } } });
    await client.connect(transportOf(house, "stdio"));
    onTestFinished(() => client.close());
    expect((await client.callTool(ask)).structuredContent).toMatchObject({ text: "Hello." });
    expect((await client.listTools()).tools[0]?.description).toContain("Paints and pays.");
  });

  it("says where people sign in, and takes a token for its own address nowhere else", async () => {
    const [resource, accept] = [`${house.url}/mcp`, "application/json, text/event-stream"];
    const refused = await post(house, "tools/list", {}, {}, "wrong");
    expect(refused.headers.get("www-authenticate")).toBe(
      `Bearer resource_metadata="${house.url}/.well-known/oauth-protected-resource/mcp"`,
    );
    expect(await discoverOAuthProtectedResourceMetadata(resource)).toMatchObject({
      resource,
      authorization_servers: [signIn.issuer],
    });
    const tokenFor = (aud: string): Promise<string> =>
      signedToken({
        aud,
        sub: "7",
        azp: aud === "triad" ? aud : "connector",
        roles: ["submit", "read"],
      });
    const [own, foreign] = [await tokenFor(resource), await tokenFor("https://other.example/mcp")];
    const answers = [
      await post(house, "tools/list", {}, { accept }, own),
      await house.fetchWith(own)(`${house.url}/v1/tasks`),
      await post(
        house,
        "tools/list",
        {},
        { accept, "x-forwarded-host": "other.example", "x-forwarded-proto": "https" },
        foreign,
      ),
      await post(house, "tools/list", {}, { accept }, await tokenFor("triad")),
    ];
    expect(answers.map(({ status }) => status)).toEqual([200, 401, 401, 401]);
  });
}
