/**
 * Lets a leader without work leave out every second heartbeat. For Raft, that is a lost message. Followers count their timeout from the last heartbeat, so a
 * failover gets no slower. But a shorter stall of the leader then causes an election. So all heartbeats are sent while there are commits or late ticks.
 */
import type { Message } from "../../raft/types.ts";

/** Five seconds. */
const CALM_TICKS = 100;
/** A tick that is later than this shows a busy machine. */
const LATE_MS = 25;

export class HeartbeatPace {
  #calmTicks = 0;

  tick(lateMs: number): void {
    this.#calmTicks = lateMs > LATE_MS ? 0 : this.#calmTicks + 1;
  }

  committed(): void {
    this.#calmTicks = 0;
  }

  /** A heartbeat with a context confirms a read, and is always sent. */
  leavesOut({ type, context }: Message): boolean {
    return type === "MsgHeartbeat" && (context?.length ?? 0) === 0 && this.#calmTicks > CALM_TICKS && this.#calmTicks % 2 === 1;
  }
}
