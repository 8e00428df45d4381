/**
 * A map of keys of the state that also finds all keys under a prefix without scanning the whole
 * map. Keys are grouped by their text up to the second slash (`fact/<conversation>/`), or up to the
 * first if there is only one (`worker/`). A prefix that ends in a slash lies within one group, or
 * names a whole table (`fact/`).
 *
 * Most maps are never searched by prefix, so keys are grouped only when that first happens, and
 * later keys at the next search. Keys are never deleted: a record removed from the state is stored
 * as a special value.
 */

const getTable = (key: string): string => key.slice(0, key.indexOf("/") + 1);

function getGroupKey(key: string): string {
  const first = key.indexOf("/");
  if (first < 0) return key;
  const second = key.indexOf("/", first + 1);
  return key.slice(0, (second < 0 ? first : second) + 1);
}

/**
 * Up to this many keys are scanned without grouping. Grouping the changes of one command would not
 * pay off.
 */
const SCANNED_MAX = 32;

export class GroupedMap<V> {
  private readonly values = new Map<string, V>();
  /** Undefined until the first search by prefix. */
  private groups: Map<string, Set<string>> | undefined;
  private readonly groupsByTable = new Map<string, Set<string>[]>();
  /** Keys added since the last search. */
  private ungrouped: string[] = [];

  /** All entries, in the order in which their keys were first set. */
  get entries(): ReadonlyMap<string, V> {
    return this.values;
  }

  has(key: string): boolean {
    return this.values.has(key);
  }

  get(key: string): V | undefined {
    return this.values.get(key);
  }

  set(key: string, value: V): void {
    if (this.groups !== undefined && !this.values.has(key)) this.ungrouped.push(key);
    this.values.set(key, value);
  }

  /**
   * The entries whose keys begin with the prefix, unordered. A prefix that ends in no slash may
   * span groups, so all keys are scanned for it.
   */
  under(prefix: string): readonly (readonly [string, V])[] {
    const matches: [string, V][] = [];
    if (!prefix.endsWith("/") || (this.groups === undefined && this.values.size <= SCANNED_MAX)) {
      for (const [key, value] of this.values)
        if (key.startsWith(prefix)) matches.push([key, value]);
      return matches;
    }
    const group = this.updateGroups().get(getGroupKey(prefix));
    const groups = prefix === getTable(prefix) ? this.groupsByTable.get(prefix) : group && [group];
    for (const keys of groups ?? [])
      for (const key of keys)
        if (key.startsWith(prefix)) matches.push([key, this.values.get(key) as V]);
    return matches;
  }

  private updateGroups(): ReadonlyMap<string, ReadonlySet<string>> {
    const keysToGroup = this.groups === undefined ? this.values.keys() : this.ungrouped;
    const groups = this.groups ?? new Map<string, Set<string>>();
    this.groups = groups;
    for (const key of keysToGroup) {
      const group = getGroupKey(key);
      const keys = groups.get(group);
      if (keys === undefined) groups.set(group, this.addGroup(key));
      else keys.add(key);
    }
    this.ungrouped = [];
    return groups;
  }

  private addGroup(key: string): Set<string> {
    const group = new Set([key]);
    const others = this.groupsByTable.get(getTable(key));
    if (others === undefined) this.groupsByTable.set(getTable(key), [group]);
    else others.push(group);
    return group;
  }
}
