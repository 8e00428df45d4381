/**
 * Chooses the thread for a conversation, or for an actor that runs beside its other steps. It
 * returns to its last thread while that is up, because its history and its sessions with MCP
 * servers are there.
 * Otherwise the thread with the fewest running steps is chosen.
 */
import type { Threads } from "../../ports.ts";

/** How many actors' threads are remembered. */
const ACTORS_KEPT = 16_384;

export class ThreadChoice {
  private readonly threads: Threads;
  private readonly lastThreadByActor = new Map<string, number>();
  /** Conversations with a session of an MCP server, which a move could lose. */
  private readonly pinned = new Set<string>();
  private readonly load: number[];

  constructor(threads: Threads) {
    this.threads = threads;
    this.load = new Array<number>(threads.count).fill(0);
  }

  /** Undefined if the actor must wait until a thread is ready. */
  for(actor: string): number | undefined {
    const last = this.lastThreadByActor.get(actor);
    if (last !== undefined && this.threads.isReady(last)) return last;
    if (last !== undefined && this.threads.isStalled(last) && this.pinned.has(actor))
      return undefined;
    const best = this.leastLoaded();
    if (best === undefined) return undefined;
    this.forget(actor);
    this.lastThreadByActor.set(actor, best);
    const [oldest] = this.lastThreadByActor.keys();
    if (this.lastThreadByActor.size > ACTORS_KEPT && oldest !== undefined) this.forget(oldest);
    return best;
  }

  /** From now on, the conversation waits for its thread while that is stalled. */
  pin(conversation: string): void {
    if (this.lastThreadByActor.has(conversation)) this.pinned.add(conversation);
  }

  private forget(actor: string): void {
    this.lastThreadByActor.delete(actor);
    this.pinned.delete(actor);
  }

  /** Counts a step that begins on the thread (1) or leaves it (-1). */
  count(thread: number, change: 1 | -1): void {
    this.load[thread] = (this.load[thread] ?? 0) + change;
  }

  private leastLoaded(): number | undefined {
    let best: number | undefined;
    for (let thread = 0; thread < this.threads.count; thread++) {
      if (!this.threads.isReady(thread)) continue;
      if (best === undefined || (this.load[thread] ?? 0) < (this.load[best] ?? 0)) best = thread;
    }
    return best;
  }
}
