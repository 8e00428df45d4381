/**
 * A cache whose values have a size. Above its limit, it drops the values that were set longest ago.
 * A cache that may hold a user's text or name must be an ExpiringMap.
 */

/**
 * V8 finds the oldest key of a map only by passing over all deleted ones. So several values are
 * dropped at once: this share of them.
 */
const DROPPED_SHARE = 1 / 64;

export class BoundedMap<V> {
  private readonly entries = new Map<string, { readonly value: V; readonly bytes: number }>();
  private readonly bytesMax: number;
  private total = 0;

  constructor(bytesMax: number) {
    this.bytesMax = bytesMax;
  }

  get bytes(): number {
    return this.total;
  }

  get size(): number {
    return this.entries.size;
  }

  get(key: string): V | undefined {
    return this.entries.get(key)?.value;
  }

  set(key: string, value: V, bytes: number): void {
    this.delete(key);
    this.entries.set(key, { value, bytes });
    this.total += bytes;
    if (this.total <= this.bytesMax) return;
    const sizeMax = this.size - Math.floor(this.size * DROPPED_SHARE);
    for (const oldest of this.entries.keys()) {
      if (this.total <= this.bytesMax && this.size <= sizeMax) return;
      this.delete(oldest);
    }
  }

  delete(key: string): void {
    const before = this.entries.get(key);
    if (before === undefined) return;
    this.total -= before.bytes;
    this.entries.delete(key);
  }

  deleteIf(isDropped: (value: V) => boolean): void {
    for (const [key, { value }] of this.entries) if (isDropped(value)) this.delete(key);
  }

  clear(): void {
    this.entries.clear();
    this.total = 0;
  }
}
