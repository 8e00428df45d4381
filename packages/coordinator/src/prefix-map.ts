/** A map that finds the keys with a prefix. A scan of all keys would make a replay quadratic. */
export class PrefixMap<Value> extends Map<string, Value> {
  /** "a/b/c/d" is listed under "a/" and under "a/b/". */
  readonly #folders = new Map<string, Set<string>>();

  override set(key: string, value: Value): this {
    if (!this.has(key)) {
      for (const folder of listFolders(key)) {
        this.#folders.set(folder, (this.#folders.get(folder) ?? new Set<string>()).add(key));
      }
    }
    return super.set(key, value);
  }

  override delete(key: string): boolean {
    for (const folder of listFolders(key)) this.#folders.get(folder)?.delete(key);
    return super.delete(key);
  }

  override clear(): void {
    this.#folders.clear();
    super.clear();
  }

  /** In no particular order. */
  findEntries(prefix: string): [string, Value][] {
    const folder = listFolders(prefix).at(-1);
    const keys = folder === undefined ? this.keys() : (this.#folders.get(folder) ?? []);
    return [...keys]
      .filter((key) => key.startsWith(prefix))
      .map((key) => [key, this.get(key) as Value]);
  }
}

/** Deeper folders would cost more than they save. */
function listFolders(key: string): readonly string[] {
  const first = key.indexOf("/") + 1;
  const second = key.indexOf("/", first) + 1;
  return [first, second].filter((end) => end > 0).map((end) => key.slice(0, end));
}
