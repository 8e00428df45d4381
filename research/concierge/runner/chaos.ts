/**
 * Kills leaders and workers and pauses one worker while conversations run, and records the number
 * of running tasks at each fault. Signals go to single pids only.
 */
import { setTimeout as pause } from "node:timers/promises";
import type { ClusterView, TriadClient } from "@triad/client";

export interface ChaosReport {
  leaderKills: number;
  workerKills: number;
  pauses: number;
  /** Number of unfinished tasks at each fault. */
  readonly inFlightAtFaults: number[];
}

export interface ChaosOptions {
  readonly client: TriadClient;
  readonly inFlight: () => number;
  readonly say: (text: string) => void;
  /** Number of workers that the cluster was started with. */
  readonly workers: number;
  /** Returns true when no conversation is left. */
  readonly over: () => boolean;
}

const KILLS_WANTED = 3;
/** Longer than a silent worker keeps its steps, so that its late results meet a fence. */
const PAUSE_MS = 17_000;
/**
 * Pause between faults, long enough for work to resume, so that each fault hits a working cluster.
 */
const QUIET_MS = 1_500;
const HEAL_MS = 30_000;
const POLL_MS = 100;

function strike(pid: number | null, signal: NodeJS.Signals): boolean {
  // 0 and negative numbers would signal process groups, including our own.
  if (pid === null || pid <= 0) return false;
  try {
    process.kill(pid, signal);
    return true;
  } catch {
    // The process has ended meanwhile.
    return false;
  }
}

export class Chaos {
  readonly report: ChaosReport = {
    leaderKills: 0,
    workerKills: 0,
    pauses: 0,
    inFlightAtFaults: [],
  };
  private readonly options: ChaosOptions;
  private turn = 0;

  constructor(options: ChaosOptions) {
    this.options = options;
  }

  get done(): boolean {
    const { leaderKills, workerKills, pauses } = this.report;
    return leaderKills >= KILLS_WANTED && workerKills >= KILLS_WANTED && pauses >= 1;
  }

  /** Causes faults in turn until there were enough under load. */
  async run(): Promise<void> {
    while (!this.done && !this.options.over()) {
      await pause(QUIET_MS);
      // A fault without running tasks would prove nothing.
      if (this.options.inFlight() === 0) continue;
      const view = await this.healthy();
      if (view === undefined) continue;
      if (this.report.leaderKills <= this.report.workerKills) await this.killLeader(view);
      else if (this.report.pauses === 0 && this.report.workerKills === 1)
        await this.pauseWorker(view);
      else this.killWorker(view);
    }
    await this.healthy();
  }

  /** The cluster's view once everything runs again; undefined if that takes too long. */
  private async healthy(): Promise<ClusterView | undefined> {
    const end = Date.now() + HEAL_MS;
    while (Date.now() < end) {
      const view = await this.options.client.cluster().catch(() => undefined);
      const whole =
        view?.leader != null &&
        view.coordinators.every((coordinator) => coordinator.role !== "down") &&
        // Not all workers in the list: a worker that has left stays there for a while.
        view.workers.filter((worker) => worker.state === "up").length >= this.options.workers;
      if (whole) return view;
      await pause(POLL_MS);
    }
    return undefined;
  }

  private fault(what: string, pid: number | null, signal: NodeJS.Signals): boolean {
    const inFlight = this.options.inFlight();
    if (!strike(pid, signal)) return false;
    this.report.inFlightAtFaults.push(inFlight);
    this.options.say(`${what} (pid ${pid}) ${signal}, ${inFlight} tasks in flight`);
    return true;
  }

  private async killLeader(view: ClusterView): Promise<void> {
    const leader = view.coordinators.find((coordinator) => coordinator.id === view.leader);
    if (leader === undefined || !this.fault(`leader ${leader.id}`, leader.pid, "SIGKILL")) return;
    this.report.leaderKills++;
    const end = Date.now() + HEAL_MS;
    while (Date.now() < end) {
      const now = await this.options.client.cluster().catch(() => undefined);
      if (now !== undefined && now.term > view.term && now.leader !== null) return;
      await pause(POLL_MS);
    }
  }

  private killWorker(view: ClusterView): void {
    const up = view.workers.filter((each) => each.state === "up");
    const worker = up[this.turn++ % up.length];
    if (worker !== undefined && this.fault(`worker ${worker.id}`, worker.pid, "SIGKILL"))
      this.report.workerKills++;
  }

  private async pauseWorker(view: ClusterView): Promise<void> {
    const up = view.workers.filter((each) => each.state === "up");
    const worker = up[this.turn++ % up.length];
    if (worker === undefined || !this.fault(`worker ${worker.id}`, worker.pid, "SIGSTOP")) return;
    try {
      await pause(PAUSE_MS);
    } finally {
      strike(worker.pid, "SIGCONT");
    }
    this.report.pauses++;
  }
}
