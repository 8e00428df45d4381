/**
 * Tests that `tls://` enforces TLS: every process refuses a server without it before it sends a
 * password, and a whole cluster works with a server that has it.
 */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TriadClient } from "@triad/client";
import { connectNats } from "@triad/protocol/nats";
import { NatsServer, TestCluster } from "@triad/testkit";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { probeNats } from "../../packages/cli/src/nats/nats-probe.ts";
import { START_MS, teamFile } from "./support/orders-cluster.ts";

/**
 * By default, the server gives a client only 2 s for the handshake, and as long for its password.
 */
const PATIENCE = "timeout: 60";
const USER = `authorization { user: "anna", password: "hunter2", ${PATIENCE} }`;

let folder = "";
let certificate = "";
let secure: NatsServer;
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "triad tls "));
  certificate = join(folder, "certificate.pem");
  const key = join(folder, "key.pem");
  const kind = [
    "-x509",
    "-newkey",
    "ec",
    "-pkeyopt",
    "ec_paramgen_curve:prime256v1",
    "-nodes",
    "-days",
    "2",
  ];
  const name = ["-subj", "/CN=triad test", "-addext", "subjectAltName=DNS:localhost"];
  execFileSync("openssl", ["req", ...kind, ...name, "-keyout", key, "-out", certificate], {
    stdio: "ignore",
  });
  secure = await NatsServer.start({
    config: `${USER}\ntls { cert_file: "${certificate}", key_file: "${key}", ${PATIENCE} }`,
  });
});
afterAll(async () => {
  await secure?.[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true, force: true });
});

const addressOf = (server: NatsServer): string => `tls://anna:hunter2@localhost:${server.port}`;

const connections: readonly { who: string; connect: (url: string) => Promise<unknown> }[] = [
  {
    who: "a worker or coordinator",
    connect: (address) => connectNats(address, { name: "w1", timeoutMs: 5_000 }),
  },
  {
    who: "the client",
    connect: (servers) => TriadClient.connect({ servers, unreachableMs: 5_000 }),
  },
  { who: "triad up", connect: probeNats },
];

describe("an address of nats-server with tls://", () => {
  it.each(connections)(
    "makes $who refuse a server without TLS before any credentials are sent",
    async ({ connect }) => {
      await using plain = await NatsServer.start({ config: `${USER}\ntrace: true` });
      const error: unknown = await connect(addressOf(plain)).catch((reason: unknown) => reason);
      expect(error).toMatchObject({
        code: expect.stringMatching(/^TRIAD_(NATS|CLUSTER)_UNREACHABLE$/),
      });
      expect(String(error)).toContain("does not support TLS, which tls:// requires");
      expect(String(error)).not.toContain("hunter2");
      expect(plain.log).not.toContain("CONNECT");
      // A server that receives a password does log it, so the check above proves something.
      await probeNats(`nats://anna:hunter2@127.0.0.1:${plain.port}`);
      expect(plain.log).toContain("CONNECT");
    },
  );

  it.each(connections)(
    "makes $who refuse an untrusted certificate and name the setting for trusted ones",
    async ({ connect }) => {
      await expect(connect(addressOf(secure))).rejects.toThrow(
        /certificate of .* is not trusted .*NODE_EXTRA_CA_CERTS/,
      );
    },
  );

  it(
    "connects a whole cluster and its command line to a server with TLS",
    async () => {
      const env = { NODE_EXTRA_CA_CERTS: certificate };
      await using cluster = await TestCluster.start({
        team: teamFile("talks"),
        coordinators: 1,
        workers: 1,
        nats: addressOf(secure),
        env,
      });
      const { code, stdout } = await cluster.cli(["submit", "hello", "--nats", addressOf(secure)]);
      expect([code, stdout]).toEqual([0, "said\n"]);
    },
    START_MS,
  );
});
