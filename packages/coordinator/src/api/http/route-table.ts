/** Knows the methods of each path, so that a wrong method gives 405 with `Allow` instead of 404. */

interface Entry {
  readonly segments: readonly string[];
  readonly methods: Set<string>;
}

export class RouteTable {
  readonly #entries = new Map<string, Entry>();

  add(pattern: string, methods: readonly string[]): void {
    const entry = this.#entries.get(pattern) ?? {
      segments: pattern.split("/"),
      methods: new Set(),
    };
    for (const method of methods) entry.methods.add(method);
    this.#entries.set(pattern, entry);
  }

  /** The methods of the route that matches a path, sorted. Empty if there is none. */
  methodsOf(path: string): readonly string[] {
    // Like the router, ignores a slash at the end.
    const segments = path.replace(/(.)\/$/, "$1").split("/");
    for (const entry of this.#entries.values()) {
      if (matches(entry.segments, segments)) return [...entry.methods].sort();
    }
    return [];
  }
}

function matches(pattern: readonly string[], path: readonly string[]): boolean {
  return (
    pattern.length === path.length &&
    pattern.every((part, i) => (part.startsWith(":") ? path[i] !== "" : part === path[i]))
  );
}
