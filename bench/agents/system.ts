/** A system under measurement: its processes, what they use, and how a customer talks to it. */
import { type ChildProcess, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { eventually, Hopeless, marked, strike } from "@triad/testkit";
import { anonymousMib, cpuUs, peakRssMib, rssMib } from "../shared/processes.ts";

export interface Place {
  /** An empty folder for the system's data. */
  readonly folder: string;
  /** The first of `SYSTEM_PORTS` free ports. */
  readonly port: number;
  readonly modelUrl: string;
  /** The folder that has the peers' programs and packages. */
  readonly peers: string;
  /** A project in which Triad is installed. Default: this checkout runs. */
  readonly project?: string | undefined;
  /** If it is set, each Node process writes a CPU profile into this folder. */
  readonly profile?: string | undefined;
}

export const SYSTEM_PORTS = 4;

export interface Message {
  readonly to: string;
  readonly conversation: string;
  readonly input: string;
}

export interface Answer {
  /** All text that arrived while the agent worked. */
  readonly streamed: string;
  /** When its first piece arrived, by `performance.now()`. */
  readonly firstTextMs?: number | undefined;
  /** The final answer. Triad needs a further request for it. */
  output(): Promise<string>;
}

export interface Usage {
  readonly cpuMs: number;
  readonly rssMib: number;
  readonly peakMib: number;
  readonly anonymousMib: number;
}

const SYSTEM_MARK = "BENCH_SYSTEM";
const READY_MS_MAX = 60_000;
const TAIL_CHARACTERS = 600;

export abstract class System {
  protected readonly place: Place;
  readonly #mark = randomUUID();
  #children: ChildProcess[] = [];
  #tail = "";

  constructor(place: Place) {
    this.place = place;
  }

  /** Resolves when the system takes messages. After `kill`, it starts with the same data. */
  abstract start(): Promise<void>;

  /**
   * Sends a message. Returns whether the whole answer arrived as a stream. Throws if the answer is
   * not the expected one.
   */
  async ask(message: Message, expected: string): Promise<boolean> {
    const answer = await this.send(message);
    if (answer.streamed.endsWith(expected)) return true;
    const output = await answer.output();
    if (output !== expected) throw new Error(`the answer is wrong: "${output.slice(0, 200)}"`);
    return false;
  }

  /**
   * Sends a message, approves what the agent asks for, and waits for the answer. Throws if the
   * agent fails.
   */
  abstract send(message: Message): Promise<Answer>;

  /** Runs a task that makes `count` effects, one after the other. Returns how many it has made. */
  abstract runEffects(count: number): Promise<number>;

  /** Adds 1 to the counter of the actor with this key, and returns the sum. */
  callActor(_key: string): Promise<number> {
    throw new Error("this system has no actors");
  }

  /** Also the processes that the system has started itself. */
  pids(): readonly number[] {
    return marked(this.#mark, SYSTEM_MARK);
  }

  /** The sums over all processes. Processor time counts from their start. */
  usage(): Usage {
    this.#requireRunning();
    const pids = this.pids();
    const sum = (read: (pid: number) => number): number =>
      pids.reduce((total, pid) => total + read(pid), 0);
    return {
      cpuMs: sum(cpuUs) / 1_000,
      rssMib: sum(rssMib),
      peakMib: sum(peakRssMib),
      anonymousMib: sum(anonymousMib),
    };
  }

  async kill(): Promise<void> {
    const isOver = (): boolean =>
      this.pids().filter((pid) => strike(pid, "SIGKILL")).length === 0 &&
      this.#children.every(hasEnded);
    await eventually("the processes end", isOver);
    this.#children = [];
  }

  /** Node writes a profile only when a process ends by itself. */
  async stop(): Promise<void> {
    if (this.place.profile !== undefined) {
      for (const child of this.#children) child.kill("SIGTERM");
      await eventually("the processes write their profiles", () => this.#children.every(hasEnded));
    }
    await this.kill();
  }

  protected url(offset = 0): string {
    return `http://127.0.0.1:${this.place.port + offset}`;
  }

  protected run(
    command: string,
    args: readonly string[],
    more: Readonly<Record<string, string>> = {},
    owner?: { readonly uid: number; readonly gid: number },
  ): ChildProcess {
    const { folder, modelUrl, profile } = this.place;
    const profiling = profile !== undefined && {
      NODE_OPTIONS: `--cpu-prof --cpu-prof-dir=${JSON.stringify(profile)}`,
    };
    const env = {
      ...process.env,
      ...profiling,
      ...more,
      BENCH_MODEL_URL: modelUrl,
      [SYSTEM_MARK]: this.#mark,
    };
    const child = spawn(command, args, {
      cwd: folder,
      env,
      ...owner,
      stdio: ["ignore", "pipe", "pipe"],
    });
    const keep = (text: Buffer | Error): void => {
      this.#tail = (this.#tail + String(text)).slice(-TAIL_CHARACTERS);
    };
    child.on("error", keep).stderr.on("data", keep);
    child.stdout.resume();
    this.#children.push(child);
    return child;
  }

  /** Waits until `look` returns anything but false, and does not throw. */
  protected async ready(look: () => Promise<unknown>): Promise<void> {
    const lookIfRunning = (): Promise<unknown> => {
      this.#requireRunning();
      return look();
    };
    await eventually("the system is ready", lookIfRunning, { withinMs: READY_MS_MAX, everyMs: 20 });
  }

  #requireRunning(): void {
    const ended = this.#children.find(hasEnded);
    if (ended !== undefined)
      throw new Hopeless(
        `a process ended with ${ended.exitCode ?? ended.signalCode}: ${this.#tail.trim()}`,
      );
  }
}

function hasEnded({ exitCode, signalCode }: ChildProcess): boolean {
  return exitCode !== null || signalCode !== null;
}
