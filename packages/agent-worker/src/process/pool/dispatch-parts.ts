/**
 * Joins a dispatch that comes in several messages. They follow each other directly. If one is lost,
 * the next heartbeat does not name the step, and the leader sends all of them again.
 */
import type { DispatchItem } from "@triad/protocol";

export class DispatchParts {
  private begun: { readonly key: string; readonly bodies: Uint8Array[]; bytes: number } | undefined;

  /** Returns the dispatch once it is whole. */
  add(term: number, item: DispatchItem): DispatchItem | undefined {
    if (item.part === undefined) return item;
    const { part, body, ...head } = item;
    const key = `${term} ${head.no}`;
    if (part.offset === 0) this.begun = { key, bodies: [], bytes: 0 };
    const { begun } = this;
    if (begun?.key !== key || begun.bytes !== part.offset) return undefined;
    begun.bodies.push(body);
    begun.bytes += body.length;
    if (begun.bytes < part.total) return undefined;
    this.begun = undefined;
    return { ...head, body: Buffer.concat(begun.bodies) };
  }
}
