/**
 * Runs the processes of deploy/ without containers: the image's entry with the variables of
 * compose.yaml, on loopback. Each process is stopped by its pid, however the test ends.
 */
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { freePorts, markedEnvironment, NatsServer } from "@triad/testkit";

const root = resolve(import.meta.dirname, "../../..");
const ENTRY = join(root, "deploy/docker/entry");
const STOP_MS = 20_000;

/** A process with its log and its exit status. */
export class Running {
  readonly #child: ChildProcess;
  readonly #logFile: string;
  readonly ended: Promise<number | NodeJS.Signals>;

  constructor(
    command: string,
    args: readonly string[],
    env: Readonly<Record<string, string>>,
    logFile: string,
  ) {
    const log = openSync(logFile, "a");
    this.#logFile = logFile;
    this.#child = spawn(command, args, { env, stdio: ["ignore", log, log], cwd: dirname(logFile) });
    closeSync(log);
    this.ended = new Promise((settle) => {
      this.#child.once("error", () => settle(-1));
      this.#child.once("exit", (code, signal) => settle(code ?? signal ?? -1));
    });
  }

  get log(): string {
    return readFileSync(this.#logFile, "utf8");
  }

  kill(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }

  /** Sends SIGTERM, and SIGKILL after a timeout. */
  async stop(): Promise<number | NodeJS.Signals> {
    this.#child.kill("SIGTERM");
    const late = setTimeout(() => this.#child.kill("SIGKILL"), STOP_MS);
    const how = await this.ended;
    clearTimeout(late);
    return how;
  }
}

export interface Container {
  readonly name: string;
  readonly url: string;
  readonly process: Running;
}

export class ContainerProcesses implements AsyncDisposable {
  readonly folder: string = mkdtempSync(join(tmpdir(), "triad containers "));
  readonly tokenFile: string = join(this.folder, "secrets/api-token");
  readonly #env: Record<string, string> = markedEnvironment(randomUUID());
  readonly #running: Running[] = [];
  #nats: NatsServer | undefined;
  coordinators: readonly Container[] = [];
  worker: Container | undefined;

  get token(): string {
    return readFileSync(this.tokenFile, "utf8");
  }

  static async start(team: string): Promise<ContainerProcesses> {
    const all = new ContainerProcesses();
    try {
      await all.#start(team);
      return all;
    } catch (error) {
      await all[Symbol.asyncDispose]();
      throw error;
    }
  }

  async #start(team: string): Promise<void> {
    this.prepare();
    const env = readFileSync(join(this.folder, ".env"), "utf8");
    const variable = (name: string): string =>
      new RegExp(`^${name}=(.+)$`, "m").exec(env)?.[1] ?? "";
    // The permissions come from the containers' configuration.
    const [authorization = ""] =
      /^authorization \{.*?^\}/ms.exec(
        readFileSync(join(root, "deploy/nats/container.conf"), "utf8"),
      ) ?? [];
    this.#nats = await NatsServer.start({
      config: authorization.replaceAll(/\$(\w+)/g, (_, name: string) => variable(name)),
    });
    const natsUrl = (user: string, password: string): string =>
      `nats://${user}:${variable(password)}@127.0.0.1:${this.#nats?.port}`;
    const base = await freePorts(4);
    // Replaces the ports of compose.yaml by free ones.
    const clusterFile = join(this.folder, "secrets/cluster.json");
    writeFileSync(
      clusterFile,
      readFileSync(clusterFile, "utf8").replace(
        /:707(\d)/g,
        (_, i: string) => `:${base + Number(i)}`,
      ),
    );
    this.coordinators = [0, 1, 2].map((i) =>
      this.#container("coordinator", `triad-coordinator-${i}`, base + i, {
        TRIAD_NATS_URL: natsUrl("triad", "TRIAD_NATS_PASSWORD"),

        TRIAD_HTTP_PORT: String(base + i),
        TRIAD_HOST: "127.0.0.1",
        TRIAD_METRICS_STRICT: "1",
        TRIAD_BOOTSTRAP: "1",
        TRIAD_STORE: join(this.folder, `store-${i}`),
        TRIAD_CLUSTER_FILE: clusterFile,
        TRIAD_API_TOKEN_FILE: this.tokenFile,
      }),
    );
    this.worker = this.#container("worker", "triad-worker-abc", base + 3, {
      TRIAD_NATS_URL: natsUrl("worker", "TRIAD_NATS_WORKER_PASSWORD"),
      TRIAD_WORKER_PORT: String(base + 3),
      TRIAD_WORKER_HOST: "127.0.0.1",
      TRIAD_TEAM: team,
      TRIAD_THREADS: "2",
      TRIAD_API_TOKEN_FILE: this.tokenFile,
    });
  }

  /** Runs deploy/prepare.ts as an operator would. */
  prepare(): void {
    const made = spawnSync(
      process.execPath,
      [join(root, "deploy/prepare.ts"), "compose", "--out", this.folder],
      { encoding: "utf8" },
    );
    if (made.status !== 0) throw new Error(made.stderr);
  }

  #container(
    role: string,
    name: string,
    port: number,
    env: Readonly<Record<string, string>>,
  ): Container {
    const process = this.run(ENTRY, [role], { HOSTNAME: name, ...env }, name);
    return { name, url: `http://127.0.0.1:${port}`, process };
  }

  /** Starts another process, which is stopped with the others. */
  run(
    command: string,
    args: readonly string[],
    env: Readonly<Record<string, string>>,
    name: string,
  ): Running {
    const running = new Running(
      command,
      args,
      { ...this.#env, ...env },
      join(this.folder, `${name}.log`),
    );
    this.#running.push(running);
    return running;
  }

  /** The exit code of the image's health check for one of the processes. */
  healthy(port: string): number | null {
    return spawnSync(ENTRY, ["healthy"], { env: { ...this.#env, TRIAD_HTTP_PORT: port } }).status;
  }

  ask(url: string, init: RequestInit = {}): Promise<Response> {
    const headers = { authorization: `Bearer ${this.token}`, "content-type": "application/json" };
    return fetch(url, { ...init, headers, signal: AbortSignal.timeout(10_000) });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#running.map((one) => one.stop()));
    await this.#nats?.[Symbol.asyncDispose]();
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 5 });
  }
}
