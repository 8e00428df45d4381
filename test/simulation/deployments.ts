/** What stories/deployments.ts starts as real processes, as simulated ones. */
import { setTimeout as sleep } from "node:timers/promises";
import { eventually } from "@triad/testkit";
import pino from "pino";
import { TriadClient } from "triad/client";
import type { RunningWorker } from "../../packages/agent-worker/src/worker.ts";
import type { CoordinatorPeer } from "../../packages/coordinator/src/config.ts";
import type { CoordinatorNode } from "../../packages/coordinator/src/node.ts";
import { type Deployment, type Environment, OWNER_TOKEN } from "../stories/deployments.ts";
import type { Disruption } from "../stories/script/story.ts";
import { SimulatedBus } from "./machines/bus.ts";
import { startCoordinator } from "./machines/coordinator.ts";
import { DATA_FOLDER, Storage } from "./machines/storage.ts";
import { createLogDestination, startWorker } from "./machines/worker.ts";
import type { SimulatedProcess, Surroundings } from "./runtime/simulated-process.ts";

const CLUSTER = "simulated";
const FIRST_PORT = 7_070;
const START = { withinMs: 180_000, everyMs: 250 };
/** Each new file is filled with zeros, which would take a tenth of the time with the usual size. */
const LOG_SEGMENT_BYTES = 256 * 1024;
/** At a deployment, short steps finish, others are handed over, and slow calls are cut. */
const DRAIN = { drainMs: 1_000, handOverMs: 200 };
/** The time in which a killed process stays down. */
const DOWN_MS_MAX = 3_000;

const listPeers = (count: number): readonly CoordinatorPeer[] =>
  Array.from({ length: count }, (_, n) => ({
    id: `c${n + 1}`,
    raftId: n + 1,
    node: `00000000-0000-4000-a000-00000000000${n + 1}`,
    http: `http://127.0.0.1:${FIRST_PORT + n}`,
  }));

interface Host {
  readonly peer: CoordinatorPeer;
  readonly storage: Storage;
}

export abstract class SimulatedDeployment implements Deployment {
  readonly urls: readonly string[];
  /** The latest process with each name. */
  readonly processes = new Map<string, SimulatedProcess>();
  protected readonly simulation: Surroundings;
  protected readonly hosts: readonly Host[];
  protected version = 1;
  private readonly env: Environment;

  constructor(simulation: Surroundings, env: Environment, coordinators: number) {
    this.simulation = simulation;
    this.env = env;
    this.hosts = listPeers(coordinators).map((peer) => ({
      peer,
      storage: new Storage(simulation),
    }));
    this.urls = this.hosts.map(({ peer }) => peer.http);
  }

  abstract start(): Promise<void>;
  abstract disrupt(how: Disruption): Promise<void>;

  readLog(): string {
    return this.simulation.log.join("");
  }

  /** The simulation kills all processes at its end. */
  stop(): Promise<void> {
    return Promise.resolve();
  }

  protected spawn(name: string): SimulatedProcess {
    const process = this.simulation.spawn(name);
    this.processes.set(name, process);
    return process;
  }

  protected runCoordinator(
    process: SimulatedProcess,
    { peer, storage }: Host,
    bus: SimulatedBus,
  ): Promise<CoordinatorNode> {
    const crash = (error: unknown): void => this.simulation.crash(process, error);
    storage.mount(process);
    return process.run(() =>
      startCoordinator(
        {
          ...peer,
          cluster: CLUSTER,
          peers: this.hosts.map((host) => host.peer),
          dataDir: `${DATA_FOLDER}/${peer.id}`,
          nats: "",
          host: "127.0.0.1",
          port: Number(new URL(peer.http).port),
          bootstrap: true,
          logSegmentBytes: LOG_SEGMENT_BYTES,
          token: OWNER_TOKEN,
        },
        {
          log: pino({ level: "warn", base: { id: peer.id } }, createLogDestination()),
          onFatal: crash,
          onRemoved: () => crash("it was removed from the cluster"),
          bus,
        },
      ),
    );
  }

  protected runWorker(
    process: SimulatedProcess,
    id: string,
    bus: SimulatedBus,
    share?: number,
  ): Promise<RunningWorker> {
    return process.run(async () => {
      const threads = this.simulation.random.integer(1, 2);
      const worker = await startWorker(
        {
          id,
          connection: bus.connect(),
          cluster: CLUSTER,
          threads,
          skipModelCheck: true,
          ...DRAIN,
          ...(share !== undefined && { share }),
        },
        { ...this.env, VERSION: `${this.version}` },
      );
      void worker.done.then((code) => {
        if (code !== 0) this.simulation.crash(process, worker.failure());
      });
      return worker;
    });
  }

  protected connectAsOwner(): Promise<TriadClient> {
    return TriadClient.connect({ urls: this.urls, token: OWNER_TOKEN });
  }

  protected async waitForWorker({ pid }: SimulatedProcess): Promise<void> {
    let owner: TriadClient | undefined;
    const isUp = async (): Promise<boolean> => {
      owner ??= await this.connectAsOwner();
      const { workers } = await owner.cluster();
      return workers.some((worker) => worker.pid === pid && worker.state === "up");
    };
    await eventually("the worker is up", isUp, START);
  }

  protected async kill(process: SimulatedProcess): Promise<void> {
    process.kill();
    await sleep(this.simulation.random.between(0, DOWN_MS_MAX));
  }
}

/** One process with a coordinator and a worker, like `triad start`. */
export class SimulatedServer extends SimulatedDeployment {
  private running:
    | { process: SimulatedProcess; coordinator: CoordinatorNode; worker: RunningWorker }
    | undefined;

  constructor(simulation: Surroundings, env: Environment) {
    super(simulation, env, 1);
  }

  async start(): Promise<void> {
    const process = this.spawn("the server");
    const bus = new SimulatedBus(process);
    const coordinator = await this.runCoordinator(process, this.hosts[0]!, bus);
    this.running = { process, coordinator, worker: await this.runWorker(process, "w1", bus) };
    await this.waitForWorker(process);
  }

  async disrupt(how: Disruption): Promise<void> {
    const { process, coordinator, worker } = this.running!;
    if (how === "deploy") {
      await process.run(() => worker.stop().then(() => coordinator.stop()));
      this.version++;
    }
    await this.kill(process);
    await this.start();
  }
}

const WORKERS = ["w1", "w2"];

/** Three coordinators and two workers, each in a process of its own. */
export class SimulatedCluster extends SimulatedDeployment {
  private readonly bus: SimulatedBus;
  private readonly workers = new Map<string, RunningWorker>();

  constructor(simulation: Surroundings, env: Environment, lossRate: number) {
    super(simulation, env, 3);
    this.bus = new SimulatedBus(simulation.spawn("the bus"), { lossRate });
  }

  async start(): Promise<void> {
    await Promise.all(
      [...this.hosts.map(({ peer }) => peer.id), ...WORKERS].map((id) => this.startProcess(id)),
    );
  }

  async disrupt(how: Disruption): Promise<void> {
    if (how === "deploy") return this.replaceWorkers();
    const victims =
      how === "kill"
        ? [...this.processes.keys()]
        : [await eventually(how, () => this.findVictim(how), START)];
    await Promise.all(
      victims.map(async (id) => {
        await this.kill(this.processes.get(id)!);
        await this.startProcess(id);
      }),
    );
  }

  /** A further worker brings the next version, which gets half of the new conversations. */
  async startCanary(): Promise<void> {
    const process = this.spawn("the canary");
    this.version++;
    await this.runWorker(process, "canary", this.bus, 0.5);
    await this.waitForWorker(process);
  }

  private async startProcess(id: string): Promise<void> {
    const process = this.spawn(id);
    const host = this.hosts.find(({ peer }) => peer.id === id);
    if (host === undefined) {
      this.workers.set(id, await this.runWorker(process, id, this.bus));
      await this.waitForWorker(process);
    } else {
      await this.runCoordinator(process, host, this.bus);
      const isReady = async (): Promise<boolean> => (await fetch(`${host.peer.http}/readyz`)).ok;
      await eventually(`${id} is ready`, isReady, START);
    }
  }

  /** The leader, or the busiest worker. */
  private async findVictim(how: Disruption): Promise<string | undefined> {
    const { leader, workers } = await (await this.connectAsOwner()).cluster();
    const [busiest] = workers.toSorted((a, b) => b.inFlight - a.inFlight);
    return (how === "killLeader" ? leader : busiest?.id) || undefined;
  }

  /** A rolling deployment: one worker after the other drains, and comes back with the new version. */
  private async replaceWorkers(): Promise<void> {
    this.version++;
    for (const id of WORKERS) {
      const process = this.processes.get(id)!;
      await process.run(() => this.workers.get(id)!.stop());
      await this.kill(process);
      await this.startProcess(id);
    }
  }
}
