/**
 * A limited number of slots at one coordinator, such as for open streams, which all tenants
 * (`space`) share. One tenant can't take them all.
 */
import { hasShare } from "@triad/protocol";
import { addTo } from "../../leader/live/step-counts.ts";

export class SharedSlots {
  private readonly limit: number;
  private readonly bySpace = new Map<string, number>();
  private all = 0;

  constructor(limit: number) {
    this.limit = limit;
  }

  /** Returns a function that frees the slot, or undefined if the tenant already has its share. */
  take(space: string): (() => void) | undefined {
    if (!hasShare(this.bySpace.get(space) ?? 0, this.all, this.limit)) return undefined;
    this.count(space, 1);
    return () => this.count(space, -1);
  }

  private count(space: string, by: 1 | -1): void {
    this.all += by;
    addTo(this.bySpace, space, by);
  }
}
