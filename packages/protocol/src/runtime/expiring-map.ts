/**
 * The cache for anything that may hold a user's text or name. No process is told when such data is
 * deleted, so all these caches follow one rule: an entry is dropped at most 5 minutes after its
 * last use, also in an idle process. docs/production/access.md promises that time.
 *
 * Time is counted in sweeps, so that pure code can use the cache without reading a clock.
 */
import { BoundedMap } from "./bounded-map.ts";

export const CACHE_SWEEP_MS = 30_000;
export const CACHE_IDLE_MS = 300_000;

interface Entry<V> {
  readonly value: V;
  /** The number of sweeps before its last use. */
  usedAt: number;
}

let sweeps = 0;
const clearers: (() => void)[] = [];
const caches = new Set<WeakRef<ExpiringMap<unknown>>>();

export class ExpiringMap<V> {
  private readonly entries: BoundedMap<Entry<V>>;
  private readonly idleSweepsMax: number;

  /**
   * @param bytesMax above this size, the values that were set longest ago are dropped
   * @param idleMs a shorter time than the usual one
   */
  constructor(bytesMax: number, idleMs: number = CACHE_IDLE_MS) {
    this.entries = new BoundedMap(bytesMax);
    this.idleSweepsMax = Math.floor(Math.min(idleMs, CACHE_IDLE_MS) / CACHE_SWEEP_MS);
    caches.add(new WeakRef(this));
  }

  get bytes(): number {
    return this.entries.bytes;
  }

  get size(): number {
    return this.entries.size;
  }

  get(key: string): V | undefined {
    const entry = this.entries.get(key);
    if (entry !== undefined) entry.usedAt = sweeps;
    return entry?.value;
  }

  set(key: string, value: V, bytes: number): void {
    this.entries.set(key, { value, usedAt: sweeps }, bytes);
  }

  delete(key: string): void {
    this.entries.delete(key);
  }

  clear(): void {
    this.entries.clear();
  }

  dropUnused(): void {
    this.entries.deleteIf(({ usedAt }) => sweeps - usedAt >= this.idleSweepsMax);
  }
}

/** Call this every CACHE_SWEEP_MS. It drops the unused entries of all caches of this thread. */
export function sweepCaches(): void {
  sweeps++;
  for (const clear of clearers) clear();
  for (const reference of caches) {
    const cache = reference.deref();
    if (cache === undefined) caches.delete(reference);
    else cache.dropUnused();
  }
}

/**
 * Registers a function that empties a module's cache at each sweep. Use it if refills are cheap.
 */
export function onCacheSweep(clear: () => void): void {
  clearers.push(clear);
}
