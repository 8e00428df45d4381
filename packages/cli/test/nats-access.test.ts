/**
 * Tests who can log in to the nats-server that `up` starts, and how commands find the credentials.
 */
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { natsChild } from "../src/cluster/cluster-children.ts";
import { ClusterFiles, mintIdentity } from "../src/cluster/cluster-files.ts";
import { type ClusterPlan, natsUrlFor } from "../src/cluster/plan.ts";
import { mintPasswords } from "../src/nats/nats-access.ts";
import { withOwnCredentials } from "../src/nats/own-credentials.ts";

let files: ClusterFiles;
beforeEach(() => {
  files = new ClusterFiles(mkdtempSync(join(tmpdir(), "triad access ")));
});
afterEach(() => rmSync(files.dataDir, { recursive: true, force: true }));

it("the passwords of the cluster's nats-server are in files that only the owner can read", () => {
  const passwords = mintPasswords();
  files.writeNats("triad-1", 27_123, passwords);
  expect(new Set(Object.values(passwords)).size).toBe(4);
  expect(files.readNats()).toEqual({ port: 27_123, passwords });
  for (const file of [files.natsFile, files.natsConfigFile])
    expect([file, statSync(file).mode & 0o777]).toEqual([file, 0o600]);
  expect(JSON.parse(readFileSync(files.natsFile, "utf8"))).toMatchObject({
    url: `nats://owner:${passwords.owner}@127.0.0.1:27123`,
  });
  expect(readFileSync(files.natsConfigFile, "utf8")).toContain("triad.triad-1.coordinator.*.api");
});

it("credentials are added only to the address of the cluster's own nats-server", async () => {
  const passwords = mintPasswords();
  files.writeNats("triad-1", 27_123, passwords);
  const add = (address: string): Promise<string> =>
    withOwnCredentials(address, "worker", files.dataDir);
  expect(await add("nats://127.0.0.1:27123")).toBe(
    `nats://worker:${passwords.worker}@127.0.0.1:27123`,
  );
  expect(await add("localhost:27123")).toBe(`nats://worker:${passwords.worker}@127.0.0.1:27123`);
  for (const other of [
    ...[
      "nats://127.0.0.1:4222",
      "nats://10.0.0.5:27123",
      "nats://me:mine@127.0.0.1:27123",
      "nats://token@127.0.0.1:27123",
    ],
    ...["tls://127.0.0.1:27123", "nats://127.0.0.1:27123,nats://127.0.0.1:27124"],
  ])
    expect(await add(other)).toBe(other);
});

it("a cluster of version 0.1, whose nats-server has no passwords, still works", async () => {
  writeFileSync(files.natsFile, '{"port":27123}\n');
  expect(files.readNats()).toEqual({ port: 27_123 });
  expect(await withOwnCredentials("nats://127.0.0.1:27123", "client", files.dataDir)).toBe(
    "nats://127.0.0.1:27123",
  );
  const plan: ClusterPlan = {
    version: 1,
    identity: mintIdentity(["http://127.0.0.1:7070"]),
    natsUrl: "nats://127.0.0.1:27123",
    host: "127.0.0.1",
    natsServer: { binary: "nats-server", port: 27_123 },
    ports: [7070],
    workers: 1,
    team: "/team.ts",
  };
  expect(natsUrlFor(plan, "worker")).toBe(plan.natsUrl);
  expect(natsChild(plan, files)?.args(undefined)).not.toContain("--config");
});
