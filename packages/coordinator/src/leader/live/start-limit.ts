/**
 * An adaptive concurrency limit that keeps the leader from starting more tasks than it can serve.
 * A new task starts only while fewer steps run than the limit. Tasks that have begun are not
 * limited, because their model calls are already paid for.
 *
 * While the leader is behind, the limit falls with the number of running steps. Once it has caught
 * up, the limit grows gradually. Starting all queued tasks at once would overload it again.
 */

/** If commands of running work wait longer than this, the leader is behind. */
export const COMMAND_WAIT_MS_MAX = 250;
/** The leader is remembered as behind for a second. This many steps keep it busy in that time. */
export const START_LIMIT_MIN = 32;
/** With 20 updates a second, the limit grows sevenfold in a second. It ends at infinity. */
const GROWTH = 1.1;

export interface StartLimitPorts {
  /** How long commands of running work have lately waited. */
  readonly queueMs: () => number;
  /** The steps that are assigned to workers, or about to be. */
  readonly countSteps: () => number;
}

export class StartLimit {
  private readonly ports: StartLimitPorts;
  private limit = Number.POSITIVE_INFINITY;

  constructor(ports: StartLimitPorts) {
    this.ports = ports;
  }

  /** @param plannedSteps the steps that the entry being planned will start */
  hasRoom(plannedSteps: number): boolean {
    const limit = this.isBehind() ? START_LIMIT_MIN : this.limit;
    return this.ports.countSteps() + plannedSteps < limit;
  }

  /** Call this at regular intervals. */
  update(): void {
    this.limit = this.isBehind()
      ? Math.max(START_LIMIT_MIN, Math.min(this.limit, this.ports.countSteps()))
      : this.limit * GROWTH;
  }

  private isBehind(): boolean {
    return this.ports.queueMs() > COMMAND_WAIT_MS_MAX;
  }
}
