/**
 * Finds the tasks of a page's chat by its id. Many users may have the same id, and a list of the
 * log keeps only its newest tasks.
 *
 * - P1: Each user has a list of their own. So what others send never pushes a task out of it.
 * - P2: A request that names no user may reach the tasks of all users. It reads a second list,
 *   which they share.
 * - P3: Until feature level 3, that was the only list. It takes no tasks from level 4 on, so it
 *   keeps those that it has.
 */
import { encodeCanonical } from "@triad/protocol";
import type { Caller } from "../../../api/access/guard.ts";
import { reaches } from "../../../api/access/owners.ts";
import type { TaskRecord } from "../../../rules/state/records/records.ts";
import type { AdapterPorts } from "../../adapter-ports.ts";
import { identifyOwner } from "../../chats/chat-request.ts";
import { findTasksByDigest } from "../../chats/earlier-task.ts";

type Ports = Pick<AdapterPorts, "state" | "sha256">;

export class PageChat {
  private readonly ports: Ports;
  private readonly caller: Caller;
  private readonly id: string;

  constructor(ports: Ports, caller: Caller, id: string) {
    this.ports = ports;
    this.caller = caller;
    this.id = id;
  }

  /** The digests that must lead to a new task of this user. */
  digestsFor(user: string | undefined): readonly string[] {
    return [this.own(user), this.shared()];
  }

  /**
   * The oldest first. A user gets tasks without a user only as long as they have none of their own.
   */
  tasks(user: string | undefined): readonly TaskRecord[] {
    const { who, space } = this.caller;
    const ofLevel2 = this.digest(["useChat", who, space, this.id]);
    const lists = [ofLevel2, this.ofLevel3(), this.shared()].map((digest) =>
      findTasksByDigest(this.ports.state, digest),
    );
    const own = findTasksByDigest(this.ports.state, this.own(user));
    if (user === undefined) return [own, ...lists].reduce(mergeTaskLists);
    const all = [...lists, own].reduce(mergeTaskLists);
    const theirs = all.filter((task) => task.user === user);
    return theirs.length > 0
      ? theirs
      : all.filter((task) => task.user === undefined && reaches(this.caller, { task }));
  }

  /** Leads to the task of a user's message. Its note has the message's digest. */
  digestOfMessage(user: string | undefined, message: string): string {
    return this.digest([this.own(user), message.toWellFormed()]);
  }

  private own(user = ""): string {
    return this.digest(["useChat of a user", identifyOwner(this.caller), user, this.id]);
  }

  private shared(): string {
    return this.digest(["useChat of all users", identifyOwner(this.caller), this.id]);
  }

  private ofLevel3(): string {
    return this.digest(["useChat", identifyOwner(this.caller), this.id]);
  }

  private digest(content: readonly (string | readonly string[])[]): string {
    return this.ports.sha256(encodeCanonical(content));
  }
}

/**
 * The second list decides the order. But a coordinator of feature level 3 may have added the latest
 * task, to the first one alone.
 */
function mergeTaskLists(
  first: readonly TaskRecord[],
  second: readonly TaskRecord[],
): readonly TaskRecord[] {
  const others = first.filter(({ id }) => !second.some((task) => task.id === id));
  const isNewer = (task: TaskRecord): boolean =>
    second.every(({ openedAt }) => openedAt < task.openedAt);
  return [...others.filter((task) => !isNewer(task)), ...second, ...others.filter(isNewer)];
}
