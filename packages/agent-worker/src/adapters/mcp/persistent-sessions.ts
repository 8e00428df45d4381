/**
 * A pool of the MCP connections of one thread that outlast their steps. A connection is closed when
 * it has been idle for too long, or when there are too many.
 */
import { CLOCK } from "../../clock.ts";
import type { McpConnection } from "./mcp-connection.ts";

/** How long an idle connection stays open, unless the server has its own `idleMs`. */
export const IDLE_MS_DEFAULT: number = 30 * 60_000;

/** Idle ones beyond these numbers end, the oldest first. A command may be a whole browser. */
export const IDLE_MAX = { command: 32, url: 512 } as const;

export interface PooledConnection {
  readonly connection: McpConnection;
  /** The id of the session that this thread has last recorded. */
  recordedId?: string;
  /** A tool was called through it, so its server may have state. */
  hasCalledTool?: true;
}

interface Kept extends PooledConnection {
  readonly kind: keyof typeof IDLE_MAX;
  users: number;
  cancelTimer?: () => void;
  end?: () => void;
}

const ofCluster = new WeakMap<object, PersistentSessions>();

export class PersistentSessions {
  /** The one that was used last comes last. */
  private readonly kept = new Map<string, Kept>();

  /**
   * Tests and replays run several clusters in one thread, whose conversations may have equal ids.
   */
  static of(cluster: object): PersistentSessions {
    const found = ofCluster.get(cluster) ?? new PersistentSessions();
    ofCluster.set(cluster, found);
    return found;
  }

  take(key: string, kind: Kept["kind"], connect: () => McpConnection): PooledConnection {
    const one = this.kept.get(key) ?? { connection: connect(), kind, users: 0 };
    this.kept.delete(key);
    this.kept.set(key, one);
    one.cancelTimer?.();
    one.users++;
    return one;
  }

  /** Removes an idle connection without closing it. */
  reclaim(key: string): McpConnection | undefined {
    const one = this.kept.get(key);
    one?.cancelTimer?.();
    this.kept.delete(key);
    return one?.connection;
  }

  /** @param warn is called if the connection to the server `label` can't be closed cleanly */
  giveBack(key: string, idleMs: number, label: string, warn: (message: string) => void): void {
    const one = this.kept.get(key);
    if (one === undefined || --one.users > 0) return;
    one.end = () => {
      one.cancelTimer?.();
      this.kept.delete(key);
      one.connection
        .close()
        .catch((error: unknown) =>
          warn(
            `the connection to the MCP server ${label} was not closed cleanly: ${String(error)}`,
          ),
        );
    };
    if (idleMs === 0) {
      one.end();
      return;
    }
    one.cancelTimer = CLOCK.scheduleUnref(idleMs, one.end);
    const idle = [...this.kept.values()].filter(
      ({ kind, users }) => kind === one.kind && users === 0,
    );
    for (const oldest of idle.slice(0, -IDLE_MAX[one.kind])) oldest.end?.();
  }
}
