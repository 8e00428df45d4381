/**
 * A fair queue, so that one busy customer can't starve the others. Tenants (`space`) take turns,
 * and so do the users within a tenant. If Ann adds a1, a2 and a3, and then Bob adds b1, the order
 * is a1, b1, a2, a3.
 *
 * The items of one user keep their order. Work without a tenant counts as one more tenant, and work
 * without a user as one more user.
 */
import { spaceOf } from "@triad/protocol";

/**
 * The tenant (`space`) and user whose work an item is. "" stands for no tenant, and for no user.
 */
export interface QueueKey {
  readonly space: string;
  readonly user: string;
}

export const NOBODY: QueueKey = { space: "", user: "" };

export function getQueueKey({
  id,
  user = "",
}: {
  readonly id: string;
  readonly user?: string | undefined;
}): QueueKey {
  return { space: spaceOf(id), user };
}

/**
 * How many concurrency slots each queue key occupies now. Whoever has the fewest comes first, so
 * slow steps earn no larger share than quick ones.
 */
export interface SlotCounts {
  /** Infinity: the tenant may not have another slot. */
  ofSpace(space: string): number;
  ofUser(queueKey: QueueKey): number;
}

const EQUAL: SlotCounts = { ofSpace: () => 0, ofUser: () => 0 };

/**
 * Only so many queue keys are compared, to bound the time of a choice. The others move up in the
 * rotation.
 */
const COMPARED_MAX = 16;

/** Returns the name with the fewest slots among the first few. Those with Infinity are skipped. */
function findLeastServed(
  names: Iterable<string>,
  countSlots: (name: string) => number,
): string | undefined {
  let best: string | undefined;
  let fewest = Number.POSITIVE_INFINITY;
  let compared = 0;
  for (const name of names) {
    const slots = countSlots(name);
    if (slots < fewest) [best, fewest] = [name, slots];
    if (slots === 0 || (Number.isFinite(slots) && ++compared >= COMPARED_MAX)) break;
  }
  return best;
}

export function moveToEnd<V>(map: Map<string, V>, key: string): void {
  const value = map.get(key);
  if (value === undefined || map.size === 1) return;
  map.delete(key);
  map.set(key, value);
}

export class FairQueue {
  /** Tenant → user → items. The order of each map is the order of the turns. */
  private readonly spaces = new Map<string, Map<string, Set<string>>>();
  private readonly queueKeys = new Map<string, QueueKey>();

  get size(): number {
    return this.queueKeys.size;
  }

  findQueueKey(item: string): QueueKey | undefined {
    return this.queueKeys.get(item);
  }

  /** An item that is there already keeps its position. */
  add(item: string, queueKey: QueueKey): void {
    if (this.queueKeys.has(item)) return;
    this.queueKeys.set(item, queueKey);
    const users = this.spaces.get(queueKey.space) ?? new Map<string, Set<string>>();
    this.spaces.set(
      queueKey.space,
      users.set(queueKey.user, (users.get(queueKey.user) ?? new Set<string>()).add(item)),
    );
  }

  delete(item: string): void {
    const queueKey = this.queueKeys.get(item);
    const users = queueKey && this.spaces.get(queueKey.space);
    if (queueKey === undefined || users === undefined) return;
    this.queueKeys.delete(item);
    const items = users.get(queueKey.user);
    items?.delete(item);
    if (items?.size === 0) users.delete(queueKey.user);
    if (users.size === 0) this.spaces.delete(queueKey.space);
  }

  /** The queue key has had its turn. */
  markServed({ space, user }: QueueKey): void {
    const users = this.spaces.get(space);
    if (users !== undefined) moveToEnd(users, user);
    moveToEnd(this.spaces, space);
  }

  /** The item whose turn it is. It stays in the queue. */
  next(
    slotCounts: SlotCounts = EQUAL,
  ): { readonly item: string; readonly queueKey: QueueKey } | undefined {
    const space = findLeastServed(this.spaces.keys(), (name) => slotCounts.ofSpace(name));
    const users = space === undefined ? undefined : this.spaces.get(space);
    if (space === undefined || users === undefined) return undefined;
    const user =
      findLeastServed(users.keys(), (name) => slotCounts.ofUser({ space, user: name })) ?? "";
    const [item] = users.get(user) ?? [];
    return item === undefined ? undefined : { item, queueKey: { space, user } };
  }
}
