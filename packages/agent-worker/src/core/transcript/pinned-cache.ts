/**
 * A cache that never drops a pinned value. Running tasks take turns, so a cache that drops its
 * oldest value would always drop the one that is needed next.
 */
import { ExpiringMap } from "@triad/protocol/internal";

interface Sized<V> {
  readonly value: V;
  readonly bytes: number;
}

export class PinnedCache<V> {
  pinnedBytes = 0;
  private readonly pinned = new Map<string, { pins: number; entry: Sized<V> | undefined }>();
  private readonly others: ExpiringMap<Sized<V>>;

  /** @param bytesMax the limit for the values that are not pinned */
  constructor(bytesMax: number) {
    this.others = new ExpiringMap(bytesMax);
  }

  get bytes(): number {
    return this.pinnedBytes + this.others.bytes;
  }

  get(key: string): V | undefined {
    return (this.pinned.get(key)?.entry ?? this.others.get(key))?.value;
  }

  set(key: string, value: V, bytes: number): void {
    this.replace(key, { value, bytes });
  }

  delete(key: string): void {
    this.replace(key, undefined);
  }

  /** Pins the key, also before it has a value. Call the returned function once to release it. */
  pin(key: string): () => void {
    const slot = this.pinned.get(key) ?? { pins: 0, entry: this.others.get(key) };
    if (slot.pins++ === 0) {
      this.others.delete(key);
      this.pinned.set(key, slot);
      this.pinnedBytes += slot.entry?.bytes ?? 0;
    }
    return () => {
      if (--slot.pins > 0) return;
      this.pinned.delete(key);
      this.pinnedBytes -= slot.entry?.bytes ?? 0;
      this.replace(key, slot.entry);
    };
  }

  private replace(key: string, entry: Sized<V> | undefined): void {
    const slot = this.pinned.get(key);
    if (slot !== undefined) {
      this.pinnedBytes += (entry?.bytes ?? 0) - (slot.entry?.bytes ?? 0);
      slot.entry = entry;
    } else if (entry === undefined) this.others.delete(key);
    else this.others.set(key, entry, entry.bytes);
  }
}
