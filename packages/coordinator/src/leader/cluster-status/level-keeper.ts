/**
 * Completes a rolling upgrade. The feature level says by which release's rules all coordinators
 * apply the log. For example, it stays at 5 while one of three coordinators still runs the old
 * release, and rises to 6 when that one is upgraded too. Until then, each can be downgraded. An
 * operator may hold the level to keep that option.
 *
 * This release serves the levels from SERVED_LEVEL_MIN to FEATURE_LEVEL. Below them, the cluster
 * takes no commands.
 *
 * - The level rises only if every coordinator was heard from lately and supports it. If an operator
 *   holds the level, it rises only on request.
 * - A new cluster has nothing to go back to, so a majority is enough. If its level is held, it gets
 *   the one of the previous version.
 * - Below the served levels, a request needs only a majority. Otherwise a lost coordinator could
 *   never be replaced.
 * - Below the served levels, this coordinator stops if the level is held, or if another one runs a
 *   version that can't go up with it.
 * - Only the state tells whether the level was raised, so a lost entry is simply proposed again.
 */
import {
  FEATURE_LEVEL,
  type LevelStatus,
  SERVED_LEVEL_MIN,
  TriadError,
  untilAnswered,
} from "@triad/protocol";
import type { Clock } from "../../ports.ts";

/**
 * Wait this long before proposing the same level again. The first entry may still be on its way.
 */
const PROPOSE_AGAIN_MS = 2_000;
/** Time for the leader to hear of a request and for its entry to be applied here. */
const RAISE_MS = 10_000;
/**
 * Right after a coordinator restarts, the others still know the status of its previous version.
 * Wait this long before blaming it.
 */
const STALE_STATUS_MS = 3_000;
/**
 * Time after the start in which the other coordinators are heard from and the leader raises the
 * level.
 */
const SETTLE_MS = 2_000;

/**
 * The error for data that `--hold-level` holds below the lowest level that this version serves.
 * @param what the folder or the cluster, as the beginning of a sentence
 */
export function heldTooLow(level: number, what: string): TriadError {
  const message =
    `${what} is held at feature level ${level}, and this version of Triad needs level ${SERVED_LEVEL_MIN} or higher. The level was not raised. ` +
    "Start without --hold-level and TRIAD_HOLD_LEVEL to raise it; the old version can't open the data afterwards. " +
    "To keep a way back, upgrade one release at a time, and run `triad level raise` after each.";
  return new TriadError("TRIAD_LEVEL_TOO_LOW", message, { level, needed: SERVED_LEVEL_MIN });
}

export interface LevelKeeperPorts {
  readonly clock: Clock;
  /** Whether the operator has told this coordinator to hold the level. */
  readonly holds: boolean;
  readonly level: () => number;
  /**
   * Whether this coordinator has applied what earlier leaders committed. Until then, its level may
   * be behind the cluster's.
   */
  readonly isCaughtUp: () => boolean;
  /** Whether the cluster has never taken a command. */
  readonly isEmpty: () => boolean;
  /** If this coordinator leads, proposes this level. */
  readonly raise: (level: number) => boolean;
  readonly coordinators: () => readonly {
    readonly id: string;
    readonly levels: LevelStatus | undefined;
  }[];
  readonly warn: (message: string) => void;
  /** Ends this coordinator. */
  readonly stop: (error: TriadError) => void;
}

export class LevelKeeper {
  private readonly ports: LevelKeeperPorts;
  private isRaiseRequested = false;
  private proposedAtMs = Number.NEGATIVE_INFINITY;
  private lastWarning = "";

  private readonly startedMs: number;

  constructor(ports: LevelKeeperPorts) {
    this.ports = ports;
    this.startedMs = ports.clock.monotonicMs();
  }

  /**
   * False below the served levels, and shortly after the start while the level may still rise. This
   * way the first tasks follow the newest rules.
   */
  get isSettled(): boolean {
    const { clock, level } = this.ports;
    if (level() < SERVED_LEVEL_MIN) return false;
    if (level() >= FEATURE_LEVEL || clock.monotonicMs() - this.startedMs >= SETTLE_MS) return true;
    return this.listReportedLevels().some(({ holds, supports }) => holds || supports <= level());
  }

  /** What this coordinator reports about its own feature levels. */
  get own(): LevelStatus {
    return { supports: FEATURE_LEVEL, holds: this.ports.holds, asks: this.isRaiseRequested };
  }

  /** Why the cluster takes no commands, if its level is the reason. */
  refusal(): TriadError | undefined {
    const { level, coordinators } = this.ports;
    if (!this.isUnserved) return undefined;
    const silent = coordinators().flatMap(({ id, levels }) => (levels === undefined ? [id] : []));
    const advice =
      silent.length === 0
        ? "Try again in a moment."
        : `That needs every coordinator, so start ${silent.join(" and ")} with this version. If a coordinator is lost, run \`triad level raise\`, and then replace it.`;
    const message = `The cluster is at feature level ${level()}, and accepts commands once it has been raised to level ${SERVED_LEVEL_MIN} or higher. ${advice}`;
    return new TriadError("TRIAD_NO_LEADER", message, { level: level(), silent });
  }

  /** Call this several times a second. */
  pass(): void {
    const { clock, level, raise } = this.ports;
    if (level() >= FEATURE_LEVEL || clock.monotonicMs() - this.proposedAtMs < PROPOSE_AGAIN_MS)
      return;
    const target = this.chooseTargetLevel();
    if (target <= level()) this.reportUnservedLevel();
    else if (raise(target)) this.proposedAtMs = clock.monotonicMs();
  }

  /**
   * Raises the level to the newest one, even if an operator holds it. Throws TRIAD_LEVEL_BLOCKED if
   * some coordinator does not support it, unless the cluster has at least reached a served level by
   * this request.
   */
  async raiseAll(): Promise<number> {
    const { clock, level } = this.ports;
    const startedMs = clock.monotonicMs();
    const targetLevel = level() < SERVED_LEVEL_MIN ? SERVED_LEVEL_MIN : FEATURE_LEVEL;
    this.isRaiseRequested = true;
    try {
      return await untilAnswered({
        clock,
        withinMs: RAISE_MS,
        ask: async () => {
          if (level() >= targetLevel) return { kind: "answer", value: level() };
          const blockers = this.listBlockers();
          const isBlocked = blockers.length > 0 && this.chooseTargetLevel() <= level();
          if (isBlocked && clock.monotonicMs() - startedMs > STALE_STATUS_MS)
            throw createBlockedError(level(), blockers);
          return { kind: "again" };
        },
        late: () => new TriadError("TRIAD_NO_LEADER", "no leader raised the feature level in time"),
      });
    } finally {
      this.isRaiseRequested = false;
    }
  }

  private get isUnserved(): boolean {
    return this.ports.level() < SERVED_LEVEL_MIN && this.ports.isCaughtUp();
  }

  private listReportedLevels(): readonly LevelStatus[] {
    return this.ports.coordinators().flatMap(({ levels }) => levels ?? []);
  }

  /** The level that the cluster may have now. */
  private chooseTargetLevel(): number {
    const { level, isEmpty, coordinators } = this.ports;
    const reports = this.listReportedLevels();
    const memberCount = coordinators().length;
    const supported = Math.min(...reports.map(({ supports }) => supports));
    const lacksMajority = reports.length * 2 <= memberCount;
    if (supported < SERVED_LEVEL_MIN || lacksMajority) return level();
    const isRaiseRequested = reports.some(({ asks }) => asks);
    const isHeld = reports.some(({ holds }) => holds) && !isRaiseRequested;
    if (level() === 0 && isEmpty()) return isHeld ? SERVED_LEVEL_MIN : supported;
    if (isHeld) return level();
    if (reports.length === memberCount) return supported;
    return isRaiseRequested ? SERVED_LEVEL_MIN : level();
  }

  /**
   * Says why the cluster stays below the served levels, and stops this coordinator if waiting does
   * not help.
   */
  private reportUnservedLevel(): void {
    const { clock, level, coordinators, warn, stop } = this.ports;
    if (!this.isUnserved) return;
    const outdatedIds = coordinators().flatMap(({ id, levels }) =>
      levels !== undefined && levels.supports < SERVED_LEVEL_MIN ? [id] : [],
    );
    const holders = coordinators().flatMap(({ id, levels }) =>
      levels?.holds === true ? [id] : [],
    );
    if (outdatedIds.length > 0) stop(createTooOldError(outdatedIds));
    else if (holders.length > 0 && !this.ports.isEmpty())
      stop(heldTooLow(level(), `The cluster of ${holders.join(" and ")}`));
    else if (clock.monotonicMs() - this.startedMs > STALE_STATUS_MS) {
      const message = this.refusal()?.message ?? "";
      if (message !== this.lastWarning) warn(message);
      this.lastWarning = message;
    }
  }

  /** The coordinators that block the next level, each with the reason. */
  private listBlockers(): readonly string[] {
    const next = this.ports.level() + 1;
    return this.ports.coordinators().flatMap(({ id, levels }) => {
      if (levels === undefined) return [`${id} does not answer`];
      return levels.supports < next ? [`${id} supports level ${levels.supports}`] : [];
    });
  }
}

function createBlockedError(level: number, behind: readonly string[]): TriadError {
  const message = `The cluster stays at feature level ${level}: ${behind.join(", ")}. Every coordinator must run a version that supports level ${level + 1}.`;
  return new TriadError("TRIAD_LEVEL_BLOCKED", message, { level, behind });
}

function createTooOldError(outdatedIds: readonly string[]): TriadError {
  const message =
    `The version on ${outdatedIds.join(" and ")} is more than one release older than this one, so they can't work together. ` +
    "Stop all coordinators once, and start them with this version. To upgrade without downtime, go one release at a time.";
  return new TriadError("TRIAD_LEVEL_TOO_LOW", message, { coordinators: outdatedIds });
}
