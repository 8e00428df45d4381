/** Two clusters on one NATS, behind nginx with the block of the manual. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { TriadClient } from "@triad/client";
import { eventually, freePorts, NatsServer, TestCluster } from "@triad/testkit";
import { expect, it } from "vitest";
import { findProgram } from "../../scripts/suite/debian-package.ts";

const TOKEN = "the-token-of-the-owner-of-this-test";

function settingsOf(port: number, cells: readonly TestCluster[]): string {
  const manual = readFileSync(
    join(import.meta.dirname, "..", "..", "docs/production/clusters.md"),
    "utf8",
  );
  const [, block = ""] = /## Cells\n.*?```nginx\n(.*?)```/s.exec(manual) ?? [];
  const hosts = cells.map(({ info }) => new URL(info.http[0] ?? "").host);
  const own = block.replaceAll(
    /(upstream \w+) \{[^}]*\}/g,
    (_, name) => `${name} { server ${hosts.shift()}; }`,
  );
  const temporary = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"]
    .map((name) => `${name}_temp_path ${name};`)
    .join(" ");
  const http = `access_log off; ${temporary} ${own.replace("listen 8080", `listen 127.0.0.1:${port}`)}`;
  return `daemon off; master_process off; pid nginx.pid; events {} http { ${http} }`;
}

it("each space reaches its own cell, which goes on while the other one is down", {
  timeout: 240_000,
}, async () => {
  await using nats = await NatsServer.start();
  const team = join(import.meta.dirname, "teams", "hoarder.ts");
  const options = {
    team,
    nats: `nats://127.0.0.1:${nats.port}`,
    coordinators: 1,
    workers: 1,
    env: { TRIAD_API_TOKEN: TOKEN },
  };
  await using a = await TestCluster.start(options);
  await using b = await TestCluster.start(options);
  const port = await freePorts(1);
  writeFileSync(join(a.folder, "nginx.conf"), settingsOf(port, [a, b]));
  const nginx = spawn(
    findProgram("nginx") ?? "nginx",
    ["-p", a.folder, "-c", "nginx.conf", "-e", "error.log"],
    { stdio: "inherit" },
  );
  await using _nginx = {
    [Symbol.asyncDispose]: async () => void (nginx.kill("SIGKILL") && (await once(nginx, "exit"))),
  };

  const urlOf = (space: string): string => `http://127.0.0.1:${port}/spaces/${space}`;
  const customer = async (space: string) => {
    const owner = await eventually("nginx answers", () =>
      TriadClient.connect({ url: urlOf(space), token: TOKEN }),
    );
    const { secret } = await owner.addKey({ name: space, space, can: ["submit", "read"] });
    const client = await TriadClient.connect({ url: urlOf(space), token: secret });
    const say = async () =>
      (
        await (
          await client.submit({ input: "Keep it.", to: "keeper", conversation: "same" })
        ).result()
      ).output;
    return { owner, secret, say };
  };
  const [acme, globex] = [await customer("acme"), await customer("globex")];
  expect(await Promise.all([acme.say(), globex.say(), globex.say()])).toEqual([
    "Kept.",
    "Kept.",
    "Kept.",
  ]);
  expect([await acme.owner.cluster(), await globex.owner.cluster()]).toMatchObject([
    {
      cluster: a.info.cluster,
      workers: [{ pid: a.info.pids.workers[0] }],
      tasks: { completed: 1 },
    },
    {
      cluster: b.info.cluster,
      workers: [{ pid: b.info.pids.workers[0] }],
      tasks: { completed: 2 },
    },
  ]);
  expect(
    (
      await fetch(`${urlOf("globex")}/v1/tasks`, {
        headers: { authorization: `Bearer ${acme.secret}` },
      })
    ).status,
  ).toBe(401);

  await a.down();
  expect([(await fetch(`${urlOf("acme")}/healthz`)).status, await globex.say()]).toEqual([
    502,
    "Kept.",
  ]);
});
