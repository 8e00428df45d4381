/**
 * Keeps one process running until it is stopped.
 *
 * - C1: At most one process of a child runs at a time. The next one starts only after the last
 *   one's exit was seen.
 * - C2: After `stop()`, no process is started again. The promise resolves when the last one has
 *   ended.
 * - C3: If `mayFinish` is set and the process exits with code 0, the child counts as stopped and is
 *   not started again.
 * - C4: A child that reached `giveUpAfter` failures stays in the state file as given up. Only
 *   `revive()` starts it again.
 * - C5: After `letGo()`, the child runs until it ends by itself, in whatever way, and is not
 *   started again.
 */

import { type ChildProcess, spawn } from "node:child_process";
import { closeSync } from "node:fs";
import { identityOf, isAlive, type ProcessIdentity } from "@triad/coordinator/process-identity";
import { signal } from "../processes/cluster-processes.ts";
import { type BackOffTiming, deathsInARow, restartDelayMs } from "./back-off.ts";
import type { ChildSpec, Death } from "./child-spec.ts";
import { deathOf } from "./death.ts";
import { openLog } from "./log-file.ts";
import type { ChildState } from "./state-file.ts";

const ADOPTED_POLL_MS = 200;

type Phase =
  | {
      readonly kind: "running";
      readonly process: { kill(name: NodeJS.Signals): unknown };
      readonly identity: ProcessIdentity | undefined;
      readonly startedAt: number;
    }
  | { readonly kind: "waiting"; readonly timer: NodeJS.Timeout }
  | { readonly kind: "gaveUp" }
  | { readonly kind: "ended" };

export interface ChildDependencies {
  /** Called when the child's state has changed. */
  readonly changed: () => void;
  /** Called when the child has finished its work, and is not started again (C3). */
  readonly finished: () => void;
  readonly log: (line: string) => void;
}

export class SupervisedChild {
  readonly spec: ChildSpec;
  readonly #timing: BackOffTiming;
  readonly #changed: () => void;
  readonly #log: (line: string) => void;
  readonly #finished: () => void;
  #phase: Phase = { kind: "ended" };
  /** Set by `stop()`, or when the child has finished. No process starts after that (C2, C3). */
  #stopping = false;
  /** Set by `letGo()` (C5). */
  #leaving = false;
  /** The child leaves because its pool was scaled down, so it needs no replacement. */
  #surplus = false;
  #starts = 0;
  #deaths = 0;
  /** Deaths in a row that a restart does not fix. A transient one (`mendable`) resets the count. */
  #permanentFailures = 0;
  #lastDeath: Death | undefined;
  readonly #ended = Promise.withResolvers<void>();

  constructor(spec: ChildSpec, timing: BackOffTiming, dependencies: ChildDependencies) {
    this.spec = spec;
    this.#timing = timing;
    this.#changed = dependencies.changed;
    this.#log = dependencies.log;
    this.#finished = dependencies.finished;
  }

  get stopping(): boolean {
    return this.#stopping;
  }

  start(): void {
    if (this.#stopping || this.#phase.kind === "running") return;
    this.#starts++;
    const startedAt = performance.now();
    let process: ChildProcess;
    try {
      const log = openLog(this.spec.logFile);
      try {
        process = spawn(this.spec.command, this.spec.args(this.#lastDeath), {
          env: this.spec.env,
          stdio: ["ignore", log, log],
        });
      } finally {
        closeSync(log); // the child has its own descriptor
      }
    } catch (error) {
      this.#handleDeath({ how: `could not start: ${String(error)}`, kind: "mendable" }, 0);
      return;
    }
    let settled = false;
    const reportDeathOnce = (death: Death): void => {
      if (settled) return;
      settled = true;
      this.#handleDeath(death, performance.now() - startedAt);
    };
    process.once("exit", (code, name) => {
      if ((code === 0 || this.#leaving) && this.spec.mayFinish && !this.#stopping) this.#finish();
      else reportDeathOnce(deathOf(code, name));
    });
    process.once("error", (error) => {
      // Some errors don't end a process, such as a signal that could not be sent. Without a pid, it
      // never ran.
      if (process.pid === undefined)
        reportDeathOnce({ how: `could not start: ${error.message}`, kind: "mendable" });
    });
    const identity = process.pid === undefined ? undefined : identityOf(process.pid);
    this.#phase = { kind: "running", process, identity, startedAt };
    this.#log(`${this.spec.name} started as ${process.pid ?? "nothing"}`);
    this.#changed();
  }

  /** Takes over the process of an earlier supervisor. Nobody reports its end, so it is polled. */
  adopt(identity: ProcessIdentity): void {
    const startedAt = performance.now();
    const process = { kill: (name: NodeJS.Signals) => signal(identity, name) };
    this.#starts++;
    this.#phase = { kind: "running", process, identity, startedAt };
    const polling = setInterval(() => {
      if (isAlive(identity)) return;
      clearInterval(polling);
      if (this.spec.mayFinish && !this.#stopping) this.#finish();
      else
        this.#handleDeath(
          { how: "exit code unknown", kind: "mendable" },
          performance.now() - startedAt,
        );
    }, ADOPTED_POLL_MS);
    this.#log(`${this.spec.name} was taken over as ${identity.pid}`);
    this.#changed();
  }

  #handleDeath(death: Death, livedMs: number): void {
    const { how } = death;
    this.#lastDeath = death;
    if (this.#stopping) {
      this.#log(`${this.spec.name} ended (${how})`);
      this.#phase = { kind: "ended" };
      this.#ended.resolve();
      this.#changed();
      return;
    }
    this.#deaths = deathsInARow(this.#deaths, livedMs, this.#timing);
    this.#permanentFailures =
      death.kind === "mendable" ? 0 : deathsInARow(this.#permanentFailures, livedMs, this.#timing);
    if (this.#permanentFailures >= (this.spec.giveUpAfter ?? Number.POSITIVE_INFINITY)) {
      this.#log(
        `${this.spec.name} died (${how}) after ${Math.round(livedMs)} ms, ${this.#permanentFailures} times in a row, and restarting does not help; ` +
          `it stays down until the next \`triad up\` or SIGHUP (log: ${this.spec.logFile})`,
      );
      this.#phase = { kind: "gaveUp" };
      this.#changed();
      return;
    }
    const delayMs = restartDelayMs(this.#deaths, this.#timing);
    this.#log(
      `${this.spec.name} died (${how}) after ${Math.round(livedMs)} ms; restarting in ${delayMs} ms`,
    );
    this.#phase = { kind: "waiting", timer: setTimeout(() => this.#restart(), delayMs) };
    this.#changed();
  }

  /** Lets the child run until it ends by itself, and does not restart it (C5). */
  letGo(isSurplus: boolean = false): void {
    if (this.#leaving || this.#stopping) return;
    this.#leaving = true;
    this.#surplus = isSurplus;
    if (this.#phase.kind === "waiting") clearTimeout(this.#phase.timer);
    if (this.#phase.kind === "running") this.#changed();
    else this.#finish();
  }

  get leaving(): boolean {
    return this.#leaving;
  }

  /** Counts the child as stopped, because it has finished its work (C3). */
  #finish(): void {
    this.#stopping = true;
    this.#handleDeath({ how: "exit 0", kind: "mendable" }, 0);
    this.#finished();
  }

  #restart(): void {
    this.#phase = { kind: "ended" };
    this.start();
  }

  /** C4: call this when the cause may have been fixed. */
  revive(): void {
    if (this.#phase.kind !== "gaveUp") return;
    this.#permanentFailures = 0;
    this.#restart();
  }

  /**
   * C2. Sends SIGTERM, then SIGCONT in case the process is suspended, and SIGKILL after `stopMs`.
   */
  stop(): Promise<void> {
    if (this.#stopping) return this.#ended.promise;
    this.#stopping = true;
    if (this.#phase.kind !== "running") {
      if (this.#phase.kind === "waiting") clearTimeout(this.#phase.timer);
      this.#phase = { kind: "ended" };
      this.#ended.resolve();
    } else {
      const { process } = this.#phase;
      process.kill("SIGTERM");
      process.kill("SIGCONT");
      const timer = setTimeout(() => {
        this.#log(`${this.spec.name} did not end in ${this.spec.stopMs} ms: killed`);
        process.kill("SIGKILL");
      }, this.spec.stopMs);
      void this.#ended.promise.then(() => clearTimeout(timer));
    }
    this.#changed();
    return this.#ended.promise;
  }

  /** Kills the process at once, if there is no time for a clean stop. */
  kill(): void {
    if (this.#phase.kind === "running" && this.#phase.identity !== undefined)
      signal(this.#phase.identity, "SIGKILL");
  }

  get state(): ChildState {
    const identity = this.#phase.kind === "running" ? this.#phase.identity : undefined;
    return {
      name: this.spec.name,
      kind: this.spec.kind,
      ...(this.spec.group === undefined ? {} : { group: this.spec.group }),
      ...(this.spec.pool === undefined ? {} : { pool: this.spec.pool }),
      ...(identity === undefined ? {} : { process: identity }),
      stopping: this.#stopping,
      ...(this.#surplus ? { surplus: true as const } : {}),
      starts: this.#starts,
      deaths: this.#deaths,
      ...(this.#lastDeath === undefined
        ? {}
        : { lastExit: this.#lastDeath.how, lastDeath: this.#lastDeath.kind }),
      ...(this.#phase.kind === "gaveUp" ? { gaveUp: true } : {}),
      logFile: this.spec.logFile,
    };
  }
}
