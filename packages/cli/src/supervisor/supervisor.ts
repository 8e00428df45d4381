/**
 * Keeps a set of processes running, and lists them in a state file.
 *
 * - S1: The state file is updated before the current turn of the event loop ends. If it can't be
 *   written (a full disk), the processes keep running and the write is retried until it succeeds.
 * - S2: `stop()` stops one kind after another, in STOP_ORDER. After the call no child is added, and
 *   a child that was stopped is not started again. A coordinator that dies while workers still
 *   drain is restarted, because they need it.
 */

import type { ProcessIdentity } from "@triad/coordinator/process-identity";
import { identityOf } from "@triad/coordinator/process-identity";
import { messageOf } from "@triad/protocol/words";
import { BACK_OFF_DEFAULT, type BackOffTiming } from "./back-off.ts";
import { type ChildSpec, STOP_ORDER } from "./child-spec.ts";
import { rotateLog } from "./log-file.ts";
import { type SupervisorState, writeState } from "./state-file.ts";
import { SupervisedChild } from "./supervised-child.ts";

const WRITE_AGAIN_MS = 1_000;

export interface SupervisorOptions {
  readonly stateFile: string;
  readonly timing?: BackOffTiming;
  /** Called after a child finished by itself. It has already been removed. */
  readonly finished?: (spec: ChildSpec, wasSurplus: boolean) => void;
  readonly log: (line: string) => void;
}

export class Supervisor {
  readonly #options: SupervisorOptions;
  readonly #children = new Map<string, SupervisedChild>();
  #stopped: Promise<void> | undefined;
  /** S1: set while the file is out of date. */
  #writeAgain: NodeJS.Timeout | undefined;

  /** Throws if the state file can't be written. No process runs yet, so none can get lost. */
  constructor(options: SupervisorOptions) {
    this.#options = options;
    writeState(options.stateFile, this.state);
  }

  /**
   * Starts a child; its name must be free.
   * @param running its process, if an earlier supervisor has started it
   */
  add(spec: ChildSpec, running?: ProcessIdentity): void {
    if (this.#stopped !== undefined) return; // S2
    if (this.#children.has(spec.name)) throw new Error(`a child named ${spec.name} already exists`);
    const child = new SupervisedChild(spec, this.#options.timing ?? BACK_OFF_DEFAULT, {
      changed: () => this.#write(),
      finished: () => this.#forget(spec),
      log: this.#options.log,
    });
    this.#children.set(spec.name, child);
    if (running === undefined) child.start();
    else child.adopt(running);
  }

  /** Lets a child finish its work and does not replace it. */
  letGo(name: string, isSurplus: boolean = false): void {
    this.#children.get(name)?.letGo(isSurplus);
  }

  /** Stops a child for good and removes it. */
  async remove(name: string): Promise<void> {
    const child = this.#children.get(name);
    if (child === undefined) return;
    await child.stop();
    this.#children.delete(name);
    this.#write();
  }

  #forget(spec: ChildSpec): void {
    const wasSurplus = this.#children.get(spec.name)?.state.surplus === true;
    this.#children.delete(spec.name);
    this.#write();
    this.#options.finished?.(spec, wasSurplus);
  }

  /** Names in use, including those of children that are still ending. */
  get names(): ReadonlySet<string> {
    return new Set(this.#children.keys());
  }

  /**
   * The children of a kind that are not stopping or leaving, in the order in which they were added.
   */
  active(kind: ChildSpec["kind"]): readonly ChildSpec[] {
    return [...this.#children.values()]
      .filter((child) => child.spec.kind === kind && !child.stopping && !child.leaving)
      .map((child) => child.spec);
  }

  /** Starts the children again that were given up. */
  revive(): void {
    if (this.#stopped !== undefined) return;
    for (const child of this.#children.values()) child.revive();
  }

  /** Rotates every log that has grown too long, while its process keeps writing. */
  rotateLogs(): void {
    for (const { spec } of this.#children.values()) rotateLog(spec.logFile);
  }

  /** Stops all children, one kind after another (S2). */
  stop(): Promise<void> {
    this.#stopped ??= this.#stopAll();
    return this.#stopped;
  }

  async #stopAll(): Promise<void> {
    for (const kind of STOP_ORDER) {
      await Promise.all(
        [...this.#children.values()]
          .filter((child) => child.spec.kind === kind)
          .map((child) => child.stop()),
      );
    }
    clearTimeout(this.#writeAgain); // nothing runs any more, so the file need not be updated
  }

  /** Kills all processes at once. */
  kill(): void {
    for (const child of this.#children.values()) child.kill();
  }

  get state(): SupervisorState {
    const supervisor = identityOf(process.pid) ?? { pid: process.pid, start: "" };
    return {
      version: 1,
      supervisor,
      stopping: this.#stopped !== undefined,
      variables: Object.keys(process.env).filter((name) => process.env[name] !== ""),
      children: [...this.#children.values()].map((child) => child.state),
    };
  }

  /** Writes the state file, and retries if that fails (S1). */
  #write(): void {
    try {
      writeState(this.#options.stateFile, this.state);
      clearTimeout(this.#writeAgain);
      this.#writeAgain = undefined;
    } catch (error) {
      if (this.#writeAgain === undefined)
        this.#options.log(`can't write the state file, retrying: ${messageOf(error)}`);
      clearTimeout(this.#writeAgain);
      this.#writeAgain = setTimeout(() => this.#write(), WRITE_AGAIN_MS);
    }
  }
}
