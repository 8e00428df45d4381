/**
 * Compares a worker's heartbeat with the state, and tells the worker what it has missed. Messages
 * may get lost, so a worker may not know that it was declared lost, that another process has its
 * name, or that it has a new step.
 *
 * A token is the number (`seq`) of the command that registered the worker, so a lower one is older.
 * `bootId` identifies its process. A fence identifies one assignment of a step.
 */

import { type Command, type Heartbeat, limits } from "@triad/protocol";
import type { WorkerRecord } from "../../rules/state/records/worker-records.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { getWorkerVersion } from "../../rules/state/store/version-lookup.ts";
import { isVersionFailing } from "../../rules/state/team/version-trial.ts";
import type { Dispatcher } from "../dispatch/dispatcher.ts";

/** The token in the heartbeats of a worker that is not registered yet. */
const NO_TOKEN = 0;

interface HeartbeatPorts {
  readonly state: StateReader;
  readonly dispatcher: Dispatcher;
  /** See outdated-workers.ts. */
  readonly isOutdated: (worker: string) => boolean;
  readonly noteAlive: (worker: string) => void;
  /** Proposes a command without waiting for its result. */
  readonly send: (command: Command) => void;
}

export class HeartbeatCheck {
  private readonly ports: HeartbeatPorts;

  constructor(ports: HeartbeatPorts) {
    this.ports = ports;
  }

  check(message: Heartbeat): void {
    const { state, dispatcher, noteAlive } = this.ports;
    const { worker: id, token, bootId } = message;
    const worker = state.worker(id);
    // The answer to its registration may be on its way.
    if (worker?.bootId === bootId && token < worker.token) noteAlive(id);
    if (token === NO_TOKEN) return;

    const isRegistered = worker !== undefined && worker.state !== "down";
    if (isRegistered && worker.bootId !== bootId) {
      if (token < worker.token) dispatcher.notifyWorker(id, { kind: "replaced", bootId });
      return;
    }
    if (!isRegistered || worker.token !== token) {
      // A higher token than ours belongs to an entry that is not yet applied here.
      if (token <= state.meta().seq) dispatcher.notifyWorker(id, { kind: "reregister", token });
      return;
    }
    this.updateWorker(worker, message);
  }

  /** For a worker whose registration is valid. */
  private updateWorker(worker: WorkerRecord, message: Heartbeat): void {
    const { state: tx, dispatcher } = this.ports;
    if (this.dismissIfOutdated(worker)) return;
    this.ports.noteAlive(worker.id);
    if (worker.state === "draining") dispatcher.notifyWorker(worker.id, { kind: "drain" });
    const isFailing = isVersionFailing(tx, getWorkerVersion(tx, worker));
    if ((message.isVersionFailing ?? false) !== isFailing)
      dispatcher.notifyWorker(worker.id, { kind: "versionVerdict", isFailing });
    const firstUnissuedFence = (tx.meta().seq + 1) * limits.FENCE_STRIDE;
    dispatcher.compare(message, firstUnissuedFence);
  }

  /** Its steps go to other workers, and it can't register again. */
  dismissIfOutdated({ id, token, state }: WorkerRecord): boolean {
    if (state === "down" || !this.ports.isOutdated(id)) return false;
    this.ports.send({ type: "WorkerLost", worker: id, token, reason: "left" });
    return true;
  }
}
