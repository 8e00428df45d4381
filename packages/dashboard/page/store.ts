/** An observable value. All live updates reach the views through stores. */
import { useEffect, useState } from "preact/hooks";

export class Store<T> {
  #value: T;
  readonly #followers = new Set<() => void>();

  constructor(value: T) {
    this.#value = value;
  }

  get value(): T {
    return this.#value;
  }

  set(value: T): void {
    if (Object.is(value, this.#value)) return;
    this.#value = value;
    for (const follower of [...this.#followers]) follower();
  }

  follow(follower: () => void): () => void {
    this.#followers.add(follower);
    return () => void this.#followers.delete(follower);
  }
}

/**
 * Subscribes a view to a store. With `select`, the view is rendered again only if the selected
 * value changes; it must be a primitive.
 */
export function useStore<T>(store: Store<T>): T;
export function useStore<T, S extends string | number | boolean | undefined>(
  store: Store<T>,
  select: (value: T) => S,
): S;
export function useStore<T>(
  store: Store<T>,
  select: (value: T) => unknown = (value) => value,
): unknown {
  const [value, setValue] = useState(() => select(store.value));
  useEffect(() => {
    const take = (): void => setValue(() => select(store.value));
    take();
    return store.follow(take);
  }, [store]);
  return value;
}
