/**
 * Keeps retention from deleting data too early after a start or a restore. The team may come back
 * with a longer retention than the state has. So nothing expires by the team's settings until a
 * worker has registered, or for an hour.
 *
 * Below level 11, the leader also waits for that level if a wait for a user would expire. A new
 * worker has given its team the retention of such waits, and only the migration lets them count
 * from the upgrade on.
 *
 * Each command first removes whatever is due at its log time. So the leader holds log time still
 * until a tick has recorded the wait in the state.
 */
import type { Command } from "@triad/protocol";
import type { Clock } from "../../ports.ts";
import { hasOverdueRecords, hasOverdueWait } from "../../rules/state/retention/overdue.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";

export const WAIT_MS_MAX = 3_600_000;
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
  private hasTeam = false;
  private proposedMs = Number.NEGATIVE_INFINITY;
  private wasHoldingLogTime = false;

  constructor(ports: TeamWaitPorts) {
    this.ports = ports;
  }

  /** A registered worker is alive, so the state has today's team. */
  noteWorker(): void {
    this.hasTeam = true;
  }

  /** Whether an entry with the current time would remove something too early. */
  holdsLogTime(): boolean {
    return this.computeWaitMs() > 0;
  }

  /** For how long expiries must now be put off. 0 if the state has recorded that already. */
  private computeWaitMs(): number {
    const { state, clock } = this.ports;
    const teamWaitMs = this.hasTeam ? 0 : this.getRemainingMs();
    const isUpgrading = state.level() < 11;
    if (teamWaitMs <= 0 && !isUpgrading) return 0;
    const at = clock.wallMs();
    if (at < (state.meta().awaitsTeamUntil ?? 0)) return 0;

    if (isUpgrading && hasOverdueWait(state, at)) {
      this.warnOnce(
        "a chat has waited for its user longer than the retention; chats, files and memory do not expire until `triad level raise` has finished the upgrade",
      );
      return WAIT_MS_MAX;
    }
    if (teamWaitMs <= 0 || !hasOverdueRecords(state, at)) return 0;
    this.warnOnce(
      "chats or memory are past the team's retention; they stay until a worker has registered, or for an hour",
    );
    return teamWaitMs;
  }

  private warnOnce(message: string): void {
    if (!this.wasHoldingLogTime) this.ports.warn(message, {});
    this.wasHoldingLogTime = true;
  }

  /** Call this often while leading. It tells the state when the wait begins and ends. */
  pass(): void {
    const { state, clock, send } = this.ports;
    const waitMs = this.computeWaitMs();
    if (waitMs > 0) {
      this.proposeWait(Math.ceil(clock.wallMs() + waitMs));
      return;
    }
    if (this.wasHoldingLogTime) {
      // New tasks have waited for log time, and the next entry lets them in.
      this.wasHoldingLogTime = false;
      this.proposedMs = Number.NEGATIVE_INFINITY;
      send({ type: "Tick" });
    }
    if (!this.hasTeam || state.meta().awaitsTeamUntil === undefined) return;
    if (state.level() >= 11 || !hasOverdueWait(state, clock.wallMs())) this.proposeWait(0);
  }

  private proposeWait(awaitsTeamUntil: number): void {
    const { clock, send } = this.ports;
    if (clock.monotonicMs() - this.proposedMs >= PROPOSE_AGAIN_MS) {
      this.proposedMs = clock.monotonicMs();
      send({ type: "Tick", awaitsTeamUntil });
    }
  }

  /** The hour begins when this process first leads. No worker can register without a leader. */
  private getRemainingMs(): number {
    const nowMs = this.ports.clock.monotonicMs();
    this.beganMs ??= nowMs;
    return this.beganMs + WAIT_MS_MAX - nowMs;
  }
}
