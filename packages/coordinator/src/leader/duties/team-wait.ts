/**
 * After a start or a restore, the team may come with a longer retention than the state has. So
 * nothing expires by the team's settings until a worker has registered, or for an hour.
 *
 * Each command first removes what is due at its time. So log time stands still until a tick has
 * told the state of the wait. Level 7 has no such tick, and its log time stands for the whole wait.
 */
import type { Command } from "@triad/protocol";
import type { Clock } from "../../ports.ts";
import { findOverdueKinds } from "../../rules/state/retention/overdue.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";

const WAIT_MS_MAX = 3_600_000;
/** Only level 8 gives an absent user a longer retention. The level may rise after a worker came. */
const LEVEL_WAIT_MS = 10_000;
const PROPOSE_AGAIN_MS = 1_000;

interface TeamWaitPorts {
  readonly state: StateReader;
  readonly clock: Clock;
  readonly send: (command: Command) => void;
  readonly warn: (message: string, details: object) => void;
}

export class TeamWait {
  private readonly ports: TeamWaitPorts;
  private beganMs: number | undefined;
  private workerSeenMs: number | undefined;
  private proposedMs = Number.NEGATIVE_INFINITY;
  private hasHeld = false;

  constructor(ports: TeamWaitPorts) {
    this.ports = ports;
  }

  /** A registered worker is alive, so the state has today's team. */
  noteWorker(): void {
    this.workerSeenMs ??= this.ports.clock.monotonicMs();
  }

  /** Whether an entry with the current time would remove something too early. */
  holdsLogTime(): boolean {
    const { state, clock } = this.ports;
    const hasTeam = this.workerSeenMs !== undefined;
    const sinceWorkerMs = clock.monotonicMs() - (this.workerSeenMs ?? 0);
    if (hasTeam && (sinceWorkerMs > LEVEL_WAIT_MS || state.level() >= 8)) {
      return false;
    }
    const at = clock.wallMs();
    if (this.getLeftMs() <= 0 || at < (state.meta().awaitsTeamUntil ?? 0)) {
      return false;
    }

    const overdue = findOverdueKinds(state, at);
    const holds = hasTeam ? overdue.has("memory") : overdue.size > 0;
    if (holds && !this.hasHeld) {
      this.hasHeld = true;
      this.ports.warn(
        "chats or memory are past the team's retention; they stay until a worker has registered, or for an hour",
        {},
      );
    }
    return holds;
  }

  /** Call this often while leading. It tells the state when the wait begins and ends. */
  pass(): void {
    const { state, clock, send } = this.ports;
    if (this.holdsLogTime()) {
      this.proposeWait(Math.ceil(clock.wallMs() + this.getLeftMs()));
      return;
    }
    if (this.hasHeld) {
      // New tasks have waited for log time, and the next entry lets them in.
      this.hasHeld = false;
      this.proposedMs = Number.NEGATIVE_INFINITY;
      send({ type: "Tick" });
    }
    if (this.workerSeenMs !== undefined && state.meta().awaitsTeamUntil !== undefined) {
      this.proposeWait(0);
    }
  }

  private proposeWait(awaitsTeamUntil: number): void {
    const { state, clock, send } = this.ports;
    if (state.level() >= 8 && clock.monotonicMs() - this.proposedMs >= PROPOSE_AGAIN_MS) {
      this.proposedMs = clock.monotonicMs();
      send({ type: "Tick", awaitsTeamUntil });
    }
  }

  /** The hour begins when this process first leads. No worker can register without a leader. */
  private getLeftMs(): number {
    const nowMs = this.ports.clock.monotonicMs();
    this.beganMs ??= nowMs;
    return this.beganMs + WAIT_MS_MAX - nowMs;
  }
}
