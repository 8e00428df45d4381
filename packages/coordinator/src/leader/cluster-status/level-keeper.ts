/**
 * Raises the cluster's feature level to the highest one that every coordinator supports, in one step. So a new cluster is at the newest level with its first
 * entry. Until a level is raised, a coordinator can go back to the previous version.
 *
 * - The level rises only if every coordinator was heard from lately and supports it.
 * - If an operator holds the level, it rises only on request.
 * - Only the state tells whether the level was raised, so a lost entry is simply proposed again.
 */
import { FEATURE_LEVEL, type LevelStatus, TriadError, untilAnswered } from "@triad/protocol";
import type { Clock } from "../../ports.ts";

/** Wait this long before proposing the same level again. The first entry may still be on its way. */
const AGAIN_MS = 2_000;
/** Time for the leader to hear of a request and for its entry to be applied here. */
const RAISE_MS = 10_000;
/** Right after a coordinator restarts, the others still know the status of its previous version. Wait this long before blaming it. */
const HEARD_MS = 3_000;
/** Time after the start in which the other coordinators are heard from and the leader raises the level. */
const SETTLE_MS = 2_000;

export interface LevelKeeperPorts {
  readonly clock: Clock;
  readonly holds: boolean;
  /** Default: FEATURE_LEVEL. */
  readonly supports?: () => number;
  readonly level: () => number;
  /** If this coordinator leads, proposes this level. */
  readonly raise: (level: number) => boolean;
  readonly coordinators: () => readonly { readonly id: string; readonly levels: LevelStatus | undefined }[];
}

export class LevelKeeper {
  private readonly ports: LevelKeeperPorts;
  private asks = false;
  private askedMs = Number.NEGATIVE_INFINITY;

  private readonly startedMs: number;

  constructor(ports: LevelKeeperPorts) {
    this.ports = ports;
    this.startedMs = ports.clock.monotonicMs();
  }

  /** False shortly after the start, while the level may still rise. This way the first tasks of a new cluster follow the newest rules. */
  get isSettled(): boolean {
    const { clock, level, coordinators } = this.ports;
    if (level() >= FEATURE_LEVEL || clock.monotonicMs() - this.startedMs >= SETTLE_MS) return true;
    return coordinators().some(({ levels }) => levels !== undefined && (levels.holds || levels.supports <= level()));
  }

  /** What this coordinator reports about its own feature levels. */
  get own(): LevelStatus {
    return { supports: this.ports.supports?.() ?? FEATURE_LEVEL, holds: this.ports.holds, asks: this.asks };
  }

  /** Call this several times a second. */
  pass(): void {
    const { clock, level, raise, coordinators } = this.ports;
    if (level() >= FEATURE_LEVEL || clock.monotonicMs() - this.askedMs < AGAIN_MS) return;
    const all = coordinators().map(({ levels }) => levels);
    const isHeld = all.some((levels) => levels?.holds === true) && !all.some((levels) => levels?.asks === true);
    if (isHeld || this.behind().length > 0) return;
    if (raise(Math.min(...all.map((levels) => levels?.supports ?? 0)))) this.askedMs = clock.monotonicMs();
  }

  /** Raises the level to the newest one, even if an operator holds it. Throws TRIAD_LEVEL_BLOCKED if some coordinator does not support it. */
  async raiseAll(): Promise<number> {
    const { clock, level } = this.ports;
    const startedMs = clock.monotonicMs();
    this.asks = true;
    try {
      return await untilAnswered({
        clock,
        withinMs: RAISE_MS,
        ask: async () => {
          if (level() >= FEATURE_LEVEL) return { kind: "answer", value: level() };
          const behind = this.behind();
          if (behind.length > 0 && clock.monotonicMs() - startedMs > HEARD_MS) throw blocked(level(), behind);
          return { kind: "again" };
        },
        late: () => new TriadError("TRIAD_NO_LEADER", "no leader raised the feature level in time"),
      });
    } finally {
      this.asks = false;
    }
  }

  /** The coordinators that block the next level, each with the reason. */
  private behind(): readonly string[] {
    const next = this.ports.level() + 1;
    return this.ports.coordinators().flatMap(({ id, levels }) => {
      if (levels === undefined) return [`${id} does not answer`];
      return levels.supports < next ? [`${id} supports level ${levels.supports}`] : [];
    });
  }
}

function blocked(level: number, behind: readonly string[]): TriadError {
  const message = `The cluster stays at feature level ${level}: ${behind.join(", ")}. Every coordinator must run a version that supports level ${level + 1}.`;
  return new TriadError("TRIAD_LEVEL_BLOCKED", message, { level, behind });
}
