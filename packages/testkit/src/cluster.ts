/**
 * A real cluster for tests. Its processes are started as a user would start them
 * (`triad up --detach --json`), in a folder with a space in its name.
 *
 *     await using cluster = await TestCluster.start({ team });
 *     const task = await cluster.submit({ input: "hello" });
 *     await cluster.killLeader();
 *     expect((await cluster.outcome(task.task)).status).toBe("completed");
 *
 * - All its processes carry a mark. Disposing the cluster kills them.
 * - If the test called `down`, disposing throws if that left a process behind, because that is a
 *   bug in the product.
 */
import { randomUUID } from "node:crypto";
import { existsSync, mkdtempSync, readFileSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { END_STATUSES } from "@triad/protocol";
import { type AskOptions, ask, askOnce, type HttpResponse } from "./ask.ts";
import { eventually, Hopeless } from "./eventually.ts";
import { freePorts } from "./free-ports.ts";
import { commandOf, isAlive, killMarked, marked, markedEnvironment, strike } from "./processes.ts";
import { type CliResult, runCli } from "./run-cli.ts";

export interface ClusterOptions {
  /** Path of a team file. Default: the default team. */
  readonly team?: string;
  readonly coordinators?: number;
  readonly workers?: number;
  /**
   * Threads of each worker. Default: 1, which starts fastest and still runs many steps at a time.
   */
  readonly threads?: number;
  /** Address of a running nats-server. Without it, the cluster starts its own. */
  readonly nats?: string;
  /** Additional environment variables for all processes. */
  readonly env?: Readonly<Record<string, string>>;
  /** Additional arguments of `triad up`. */
  readonly args?: readonly string[];
  /** Main file of another installation's command line. */
  readonly main?: string;
}

/** The output of `triad up --detach --json`. */
export interface ClusterInfo {
  readonly cluster: string;
  readonly nats: string;
  readonly http: readonly string[];
  readonly dataDir: string;
  readonly pids: {
    readonly supervisor: number;
    readonly nats: number;
    readonly coordinators: readonly number[];
    readonly workers: readonly number[];
  };
}

/** The parts of `GET /v1/cluster` that tests use. */
export interface ClusterView {
  /** Id of the leader, or null if none is known. */
  readonly leader: string | null;
  readonly term: number;
  readonly level?: number;
  readonly coordinators: readonly {
    readonly id: string;
    readonly pid: number;
    readonly role: string;
    readonly http: string;
    readonly appliedIndex: number;
    readonly commitIndex: number;
    readonly stateHash: string;
  }[];
  readonly workers: readonly {
    readonly id: string;
    readonly pid: number;
    readonly state: string;
    /** Number of agents that it hosts. */
    readonly agents: number;
    readonly inFlight: number;
  }[];
  /** Models for which calls are waiting. */
  readonly models?: readonly {
    readonly model: string;
    readonly calls: number;
    readonly waiting: number;
  }[];
}

export interface TaskView {
  readonly task: string;
  readonly conversation: string;
  readonly status: string;
  readonly output?: string;
  readonly facts?: Readonly<Record<string, unknown>>;
  readonly steps?: readonly {
    readonly n: number;
    readonly agent: string;
    readonly worker: string;
    readonly attempt: number;
  }[];
  readonly error?: { readonly code: string; readonly message: string };
}

const STARTS_MAX = 3;
const UP_MS = 120_000;
const DOWN_MS = 90_000;
const ENDED: ReadonlySet<string> = new Set(END_STATUSES);

export class TestCluster implements AsyncDisposable {
  readonly #mark = randomUUID();
  readonly #options: ClusterOptions;
  readonly #env: Readonly<Record<string, string>>;
  readonly #httpBase: number;
  /** Contains the data folder. Commands run here. */
  readonly folder: string;
  readonly dataDir: string;
  #info: ClusterInfo | undefined;
  #isDown = false;

  private constructor(options: ClusterOptions, httpBase: number) {
    this.#options = options;
    this.#httpBase = httpBase;
    this.#env = markedEnvironment(this.#mark, options.env);
    this.folder = realpathSync(mkdtempSync(join(tmpdir(), "triad cluster ")));
    this.dataDir = join(this.folder, "data");
  }

  /** Tries again with other ports if another program took one of them in the meantime. */
  static async start(options: ClusterOptions = {}): Promise<TestCluster> {
    for (let tries = 1; ; tries++) {
      const cluster = new TestCluster(options, await freePorts(options.coordinators ?? 3));
      try {
        await cluster.up();
        return cluster;
      } catch (error) {
        await cluster.#end();
        if (tries === STARTS_MAX || !String(error).includes("TRIAD_PORT_TAKEN")) throw error;
      }
    }
  }

  get info(): ClusterInfo {
    if (this.#info === undefined) throw new Error("the cluster is down");
    return this.#info;
  }

  /**
   * Starts the cluster. After `down`, it starts again with the same data.
   * @param env further variables for this start
   */
  async up(env: Readonly<Record<string, string>> = {}): Promise<ClusterInfo> {
    const { team, coordinators = 3, workers = 2, threads = 1, nats, args = [] } = this.#options;
    const flagValues: readonly (readonly [string, string | number | undefined])[] = [
      ["--coordinators", coordinators],
      ["--workers", workers],
      ["--http", this.#httpBase],
      ["--data-dir", this.dataDir],
      ["--team", team],
      ["--threads", threads],
      ["--nats", nats],
    ];
    this.#isDown = false;
    const flags = flagValues.flatMap(([flag, value]) =>
      value === undefined ? [] : [flag, String(value)],
    );
    const result = await this.cli(["up", "--detach", "--json", ...flags, ...args], UP_MS, env);
    if (result.code !== 0)
      throw new Error(`triad up ended with ${result.code}: ${result.stderr.slice(-1000)}`);
    this.#info = JSON.parse(result.stdout) as ClusterInfo;
    // Tests connect with the role of a coordinator. Use `natsOf` for other roles.
    this.#info = { ...this.#info, nats: this.natsOf("coordinator") };
    return this.#info;
  }

  /**
   * Address of the nats-server, with the credentials of a role if the cluster's own server requires
   * them.
   */
  natsOf(role: "coordinator" | "worker" | "client" | "owner"): string {
    const { nats } = this.info;
    const file = join(this.dataDir, "nats.json");
    if (this.#options.nats !== undefined || !existsSync(file)) return nats;
    const { passwords } = JSON.parse(readFileSync(file, "utf8")) as {
      readonly passwords?: Readonly<Record<string, string>>;
    };
    return passwords === undefined
      ? nats
      : nats.replace(/\/\/(?:.*@)?/, `//${role}:${passwords[role]}@`);
  }

  /** Reads the members from cluster.json after they have changed. Later requests go to these. */
  followMembers(): void {
    const { coordinators } = JSON.parse(
      readFileSync(join(this.dataDir, "cluster.json"), "utf8"),
    ) as {
      coordinators: readonly { readonly http: string }[];
    };
    this.#info = { ...this.info, http: coordinators.map(({ http }) => http) };
  }

  async down(): Promise<CliResult> {
    const result = await this.cli(["down", "--data-dir", this.dataDir], DOWN_MS);
    this.#info = undefined;
    this.#isDown = true;
    return result;
  }

  /** Runs a command of the command line in the cluster's folder. */
  cli(
    args: readonly string[],
    timeoutMs = 60_000,
    env: Readonly<Record<string, string>> = {},
  ): Promise<CliResult> {
    const { main } = this.#options;
    return runCli(args, {
      cwd: this.folder,
      env: { ...this.#env, ...env },
      timeoutMs,
      ...(main === undefined ? {} : { main }),
    });
  }

  /** Asks the coordinators in turn until one gives a final answer. */
  ask(method: string, path: string, options: AskOptions = {}): Promise<HttpResponse> {
    return ask(this.info.http, method, path, options);
  }

  /** The same at one coordinator. */
  askAt(
    url: string,
    method: string,
    path: string,
    options: AskOptions = {},
  ): Promise<HttpResponse> {
    return ask([url], method, path, options);
  }

  /** Submits a task with an idempotency key, so that a repeated request creates no second one. */
  async submit(
    body: object,
    withinMs = 90_000,
  ): Promise<{ readonly task: string; readonly conversation: string }> {
    const answer = await this.ask("POST", "/v1/tasks", {
      body: { idempotencyKey: randomUUID(), ...body },
      withinMs,
    });
    if (answer.status !== 202 && answer.status !== 200)
      throw new Error(`submit answered ${answer.status} ${answer.text.slice(0, 300)}`);
    return answer.json as { task: string; conversation: string };
  }

  /** Waits until the task has ended, with whatever status. */
  outcome(task: string, withinMs = 120_000): Promise<TaskView> {
    return eventually(
      `task ${task} ends`,
      async () => {
        const answer = await this.ask("GET", `/v1/tasks/${task}?wait=5s`, { tryMs: 15_000 });
        if (answer.status === 404)
          throw new Hopeless(`task ${task} was accepted, but is answered with 404 now`);
        const view = answer.json as TaskView;
        return answer.status === 200 && ENDED.has(view.status) ? view : undefined;
      },
      { withinMs },
    );
  }

  /**
   * The cluster as seen by one coordinator (an index of `info.http`), or by any that answers. Waits
   * until it has heard of all others: their pid is null before.
   */
  async view(node?: number): Promise<ClusterView> {
    const urls = node === undefined ? this.info.http : [this.info.http[node]];
    return eventually(
      "a coordinator shows the cluster",
      async () => {
        for (const url of urls) {
          const answer = await askOnce(`${url}/v1/cluster`, "GET", { tryMs: 3_000 }).catch(
            () => undefined,
          );
          const view = answer?.status === 200 ? (answer.json as ClusterView) : undefined;
          if (view?.coordinators.every(({ pid }) => (pid as number | null) !== null)) return view;
        }
        return undefined;
      },
      { withinMs: 60_000 },
    );
  }

  /**
   * Waits until all coordinators agree on a leader, and all coordinators and workers are running.
   */
  steady(withinMs = 90_000): Promise<ClusterView> {
    const workers = this.#options.workers ?? 2;
    return eventually(
      "one leader, every coordinator and worker up and alive",
      async () => {
        const views = await Promise.all(this.info.http.map((_, node) => this.view(node)));
        const [first] = views;
        if (first === undefined || first.leader === null) return undefined;
        const up = first.workers.filter((worker) => worker.state === "up");
        const all = [...first.coordinators, ...up];
        const agreed = views.every(
          (view) =>
            view.leader === first.leader && view.coordinators.length === this.info.http.length,
        );
        return agreed && up.length === workers && all.every(({ pid }) => isAlive(pid))
          ? first
          : undefined;
      },
      { withinMs, everyMs: 100 },
    );
  }

  /**
   * Kills the leader with SIGKILL and returns its pid. Views may be outdated, so it waits until the
   * reported leader is a running process.
   */
  killLeader(): Promise<number> {
    return this.#signalProcess(
      "the leader",
      "SIGKILL",
      (view) => view.coordinators.find(({ id }) => id === view.leader)?.pid,
    );
  }

  /** Kills the busiest worker, or the given one, with SIGKILL. Returns its pid. */
  killWorker(id?: string): Promise<number> {
    return this.#signalProcess("a worker", "SIGKILL", (view) => {
      const up = view.workers.filter(
        (worker) => worker.state === "up" && (id === undefined || worker.id === id),
      );
      return up.toSorted((a, b) => b.inFlight - a.inFlight)[0]?.pid;
    });
  }

  /**
   * Suspends a process of the cluster for a time, like a long garbage collection or a suspended
   * machine.
   */
  async pause(pid: number, ms: number): Promise<void> {
    if (!strike(pid, "SIGSTOP"))
      throw new Error(`process ${pid} does not exist, so it can't be paused`);
    await new Promise((resolve) => setTimeout(resolve, ms));
    strike(pid, "SIGCONT");
  }

  /**
   * Stops one coordinator with SIGTERM, runs `work`, and waits until it is back. The supervisor is
   * suspended meanwhile, so it can't restart it early.
   */
  async without(id: string, work: () => void | Promise<void>): Promise<void> {
    const pid = (await this.steady()).coordinators.find((one) => one.id === id)?.pid ?? 0;
    const { supervisor } = this.info.pids;
    if (!strike(supervisor, "SIGSTOP")) throw new Error("the supervisor is gone");
    try {
      if (!strike(pid, "SIGTERM")) throw new Error(`there is no coordinator ${id}`);
      await eventually(`${id} has ended`, () => !isAlive(pid));
      await work();
    } finally {
      strike(supervisor, "SIGCONT");
    }
    await this.steady();
  }

  #signalProcess(
    what: string,
    signal: NodeJS.Signals,
    pick: (view: ClusterView) => number | undefined,
  ): Promise<number> {
    return eventually(`killing ${what}`, async () => {
      const pid = pick(await this.view());
      return pid !== undefined && isAlive(pid) && strike(pid, signal) ? pid : undefined;
    });
  }

  /** Pids of the cluster's running processes, found by their mark. */
  processes(): readonly number[] {
    return marked(this.#mark);
  }

  /**
   * Kills what runs, which takes less time than `triad down`. Returns the processes that an earlier
   * `down` has left behind.
   */
  async #end(): Promise<readonly string[]> {
    const leftoverProcesses = this.#isDown
      ? this.processes().map((pid) => `${pid} ${commandOf(pid)}`)
      : [];
    await killMarked(this.#mark);
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 5 });
    return leftoverProcesses;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const leftoverProcesses = await this.#end();
    if (leftoverProcesses.length > 0)
      throw new Error(`triad down left processes behind: ${leftoverProcesses.join("; ")}`);
  }
}
