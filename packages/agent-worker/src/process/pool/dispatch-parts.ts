/**
 * Joins a dispatch that comes in several messages. They follow each other directly. If one is lost,
 * the next heartbeat does not name the step, and the leader sends all of them again.
 */
import type { DispatchItem } from "@triad/protocol";

export class DispatchParts {
  private partialDispatch:
    | { readonly key: string; readonly bodies: Uint8Array[]; bytes: number }
    | undefined;

  /** Returns the dispatch once it is whole. */
  add(term: number, item: DispatchItem): DispatchItem | undefined {
    if (item.part === undefined) return item;
    const { part, body, ...head } = item;
    // `no` numbers the dispatches to this worker, from 1 in each Raft term.
    const key = `${term} ${head.no}`;
    if (part.offset === 0) this.partialDispatch = { key, bodies: [], bytes: 0 };
    const { partialDispatch: begun } = this;
    if (begun?.key !== key || begun.bytes !== part.offset) return undefined;
    begun.bodies.push(body);
    begun.bytes += body.length;
    if (begun.bytes < part.total) return undefined;
    this.partialDispatch = undefined;
    return { ...head, body: Buffer.concat(begun.bodies) };
  }
}
