/**
 * Finds the tasks of a chat whose history the browser keeps, by the chat's id. The state stores
 * lists of tasks under digests. Many users may have the same chat id, and a list keeps only its
 * newest tasks, so each chat has several lists:
 *
 * - P1: Each user has their own list, so other users' messages never push a task out of it.
 * - P2: A request that names no user may reach the tasks of all users. It reads a second list,
 *   which all users share.
 * - P3: Up to feature level 3, there was only a shared list, under another digest. From level 4 on,
 *   nothing is added to that old list, so its tasks are never pushed out.
 */
import { encodeCanonical } from "@triad/protocol";
import type { Caller } from "../../../api/access/guard.ts";
import { reaches } from "../../../api/access/owners.ts";
import type { TaskRecord } from "../../../rules/state/records/records.ts";
import type { AdapterPorts } from "../../adapter-ports.ts";
import { identifyOwner } from "../../chats/chat-request.ts";
import { findTasksByDigest } from "../../chats/earlier-task.ts";

type Ports = Pick<AdapterPorts, "state" | "sha256">;

export class BrowserChat {
  private readonly ports: Ports;
  private readonly caller: Caller;
  private readonly id: string;

  constructor(ports: Ports, caller: Caller, id: string) {
    this.ports = ports;
    this.caller = caller;
    this.id = id;
  }

  /** The digests of the lists to which a new task of this user must be added. */
  digestsFor(user: string | undefined): readonly string[] {
    return [this.own(user), this.shared()];
  }

  /**
   * The chat's tasks, the oldest first. A user gets the tasks that have no user only while they
   * have none of their own.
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
      : all.filter(
          (task) =>
            task.user === undefined && reaches(this.caller, { task, state: this.ports.state }),
        );
  }

  /**
   * The digest under which a user's message is recorded, with its task and a hash of its content.
   */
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
 * Merges two lists in the order of the second. Tasks that only the first list has go to the front,
 * unless they are newer than all tasks of the second: a coordinator of feature level 3 may have
 * added the latest task to the first list alone.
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
