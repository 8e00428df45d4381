/**
 * Knows the workers whose version is more than one release older. They would run steps by other
 * rules, so they get none.
 */
import {
  BoundedMap,
  type Command,
  type CommandResult,
  type Heartbeat,
  SERVED_LEVEL_MIN,
} from "@triad/protocol";

/** Bounds the map, because worker ids come from outside. */
const WORKERS_KEPT = 4_096;
const REGISTRATIONS: ReadonlySet<Command["type"]> = new Set<Command["type"]>([
  "StageTeam",
  "RegisterTeam",
  "RegisterWorker",
]);

const describeOutdatedWorker = (worker: string): string =>
  `The worker ${worker} runs a version of Triad that is more than one release older than the coordinators'. It gets no steps. Restart it with their version.`;

export class OutdatedWorkers {
  private readonly outdated = new BoundedMap<boolean>(WORKERS_KEPT);
  private readonly warn: (message: string, details: object) => void;

  constructor(warn: (message: string, details: object) => void) {
    this.warn = warn;
  }

  /** A worker sends its first heartbeat before it registers. */
  hear({ worker, level = 0 }: Heartbeat): void {
    const isOutdated = level < SERVED_LEVEL_MIN;
    if (isOutdated === this.has(worker)) return;
    this.outdated.set(worker, isOutdated, 1);
    if (isOutdated) this.warn(describeOutdatedWorker(worker), { worker });
  }

  has(worker: string): boolean {
    return this.outdated.get(worker) === true;
  }

  /** The answer to a command that this worker must not give. The worker logs the message. */
  checkCommand(worker: string, { type }: Command): CommandResult | undefined {
    if (!REGISTRATIONS.has(type) || !this.has(worker)) return undefined;
    return {
      outcome: "refused",
      code: "TRIAD_LEVEL_TOO_LOW",
      message: describeOutdatedWorker(worker),
    };
  }
}
