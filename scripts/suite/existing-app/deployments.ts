/**
 * Runs the commands of the files of `triad generate` as plain processes, with the files' own
 * variables, secrets and volumes. Only hosts, ports and the roots of paths are replaced.
 */
import assert from "node:assert/strict";
import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseEnv } from "node:util";
import { TriadClient } from "@triad/client";
import { freePorts, NatsServer } from "@triad/testkit";
import type { Checks } from "../checks.ts";
import { type Cluster, readCompose, readKubernetes } from "./containers.ts";
import { Image } from "./image.ts";
import type { Machine, Server, Variables } from "./machine.ts";
import type { Postgres } from "./postgres.ts";

const SECRETS = {
  docker: "deploy/docker/secrets",
  systemd: "deploy/systemd/secrets",
  compose: "deploy/compose/secrets",
  kubernetes: "deploy/kubernetes/cluster/secrets",
};

const toUrl = (port: number): string => `http://127.0.0.1:${port}`;
const readVariables = (...files: readonly string[]): Variables =>
  Object.assign({}, ...files.map((file) => parseEnv(readFileSync(file, "utf8"))));

/** The users of a nats.conf and the blocks that they name, without its addresses and routes. */
function extractUsers({ config, env }: Cluster["nats"]): string {
  const blocks = config.match(/^(?:authorization|[A-Z_]+:) \{.*?^\}/gms);
  assert(blocks !== null, "nats.conf has no users");
  // nats-server resolves the file's own variables, and refuses an unknown one.
  return blocks.join("\n").replaceAll(/\$(\w+)/g, (variable, name) => env[name] ?? variable);
}

export async function checkDeployments(
  machine: Machine,
  postgres: Postgres,
  checks: Checks,
): Promise<void> {
  const all = new Deployments(machine, postgres);
  if (!(await checks.check("triad generate, and the image's first stage", () => all.build())))
    return;
  await checks.check("docker", () => all.runContainer());
  await checks.check("systemd", () => all.runUnit());
  await checks.check("compose", () => all.runCluster(SECRETS.compose, readCompose));
  await checks.check("kubernetes", () => all.runCluster(SECRETS.kubernetes, readKubernetes));
}

class Deployments {
  private readonly machine: Machine;
  private readonly postgres: Postgres;
  private readonly image: Image;

  constructor(machine: Machine, postgres: Postgres) {
    this.machine = machine;
    this.postgres = postgres;
    this.image = new Image(machine);
  }

  async build(): Promise<void> {
    for (const [target, secrets] of Object.entries(SECRETS)) {
      await this.machine.run(`node_modules/.bin/triad generate ${target} probe-team.ts`);
      appendFileSync(
        join(this.machine.app, secrets, "team.env"),
        `DATABASE_URL=${this.postgres.url}\n`,
      );
    }
    await this.image.build();
  }

  async runContainer(): Promise<void> {
    const port = await freePorts(2);
    const secrets = join(this.machine.app, SECRETS.docker);
    const env = readVariables(join(secrets, "triad.env"), join(secrets, "team.env"));
    const args = this.image.command.map((word) => word.replace("7070", String(port)));
    const server = this.image.start(
      { args, env, mounts: {} },
      { TRIAD_WORKER_PORT: String(port + 1) },
    );
    await this.probe([server, server], port, env["TRIAD_API_TOKEN"]);
  }

  async runUnit(): Promise<void> {
    const file = join(this.machine.app, "deploy/systemd/shop-triad.service");
    await this.machine.run(`systemd-analyze verify ${file}`);
    const list = (key: string): readonly string[] =>
      readFileSync(file, "utf8").match(new RegExp(`(?<=^${key}=).*`, "gm")) ?? [];
    const own = parseEnv(
      list("Environment").join("\n").replaceAll("/var/lib", this.machine.folder),
    );
    const secrets = readVariables(...list("EnvironmentFile"));
    const port = await freePorts(2);
    const env = {
      ...own,
      ...secrets,
      TRIAD_HTTP: String(port),
      TRIAD_WORKER_PORT: String(port + 1),
    };
    const server = this.machine.start(
      list("ExecStart").join(),
      list("WorkingDirectory").join(),
      env,
    );
    await this.probe([server, server], port, secrets["TRIAD_API_TOKEN"]);
  }

  async runCluster(secrets: string, read: (machine: Machine) => Promise<Cluster>): Promise<void> {
    const port = await freePorts(4);
    const identity = join(this.machine.app, secrets, "cluster.json");
    let next = port;
    writeFileSync(
      identity,
      readFileSync(identity, "utf8").replaceAll(/http:[^"]+/g, () => toUrl(next++)),
    );
    const { containers, nats } = await read(this.machine);
    await using bus = await NatsServer.start({ config: extractUsers(nats) });
    const servers = containers.map((container, n) =>
      this.image.start(container, {
        TRIAD_NATS_URL:
          container.env["TRIAD_NATS_URL"]?.replace(/@.*/, `@127.0.0.1:${bus.port}`) ?? "",
        TRIAD_HTTP_PORT: String(port + n),
        TRIAD_WORKER_PORT: String(port + n),
        TRIAD_HTTP_ADVERTISE: container.env["TRIAD_HTTP_ADVERTISE"] ? toUrl(port + n) : "",
      }),
    );
    await this.probe(
      servers,
      port,
      readFileSync(join(this.machine.app, secrets, "api-token"), "utf8"),
    );
  }

  /** @param servers one for each port from `port` on. The last is the worker */
  private async probe(servers: readonly Server[], port: number, token = ""): Promise<void> {
    for (const [n, server] of servers.entries()) await server.waitFor(`${toUrl(port + n)}/readyz`);
    assert.equal((await fetch(`${toUrl(port)}/v1/tasks`)).status, 401);
    const rows = (await this.postgres.listRefunds()).length;
    for (let n = 0; n < servers.length - 1; n++) {
      const client = await TriadClient.connect({ url: toUrl(port + n), token });
      const file = await client.files.upload(`upload ${n}`, "note.txt");
      const task = await client.submit({ input: "Look", files: [file], runtimeContext: { n } });
      const { output } = await task.result({ signal: AbortSignal.timeout(60_000) });
      await client.close();
      assert.deepEqual(JSON.parse(output), [`upload ${n}`, { n }, rows]);
    }
    for (const server of servers.toReversed()) assert.equal(await server.stop(), 0);
  }
}
