/**
 * What a caller reaches that acts for one person (`caller.user`). For it, all other things do not
 * exist. Other callers reach their whole space.
 *
 * - W1: A task belongs to its `user`. Called tasks and scores are the inner work of a team, so
 *   nobody owns them.
 * - W2: The id of a person's conversation begins with that person's tag, as the id of a space's
 *   conversation ends with the space. So each person has names of their own, and nobody can take a
 *   name away from somebody else. A conversation without a tag belongs to its space.
 * - W3: A file belongs to each person who has uploaded it, or whose task has brought it into a
 *   conversation (rules/state/accounts/owners.ts).
 * - W4: Memory belongs to its person. A request can't name another one (access-check.ts).
 */
import { createHash } from "node:crypto";
import { idIn, isId, nameIn, spaceOf, TriadError } from "@triad/protocol";
import { ownsFile } from "../../rules/state/accounts/owners.ts";
import type { TaskRecord } from "../../rules/state/records/records.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import type { Caller } from "./guard.ts";

type Person = Pick<Caller, "space" | "user">;

type Thing =
  | { readonly task: TaskRecord }
  | { readonly conversation: string }
  | { readonly file: string; readonly state: StateReader };

/** The one check of what a person owns. */
export function reaches({ space, user }: Person, thing: Thing): boolean {
  if (user === undefined) return true;
  if ("conversation" in thing)
    return (
      spaceOf(thing.conversation) === space && thing.conversation.startsWith(tagOf(space, user))
    );
  if ("file" in thing)
    return spaceOf(thing.file) === space && ownsFile(thing.state, user, thing.file);
  const { task } = thing;
  return (
    spaceOf(task.id) === space &&
    task.user === user &&
    task.parent === undefined &&
    task.scores === undefined &&
    !task.isStaffTry
  );
}

/**
 * Returns the task.
 * @throws TriadError TRIAD_TASK_NOT_FOUND, in the same words as for a task that does not exist
 */
export function reached(caller: Person, task: TaskRecord, id: string = task.id): TaskRecord {
  if (reaches(caller, { task })) return task;
  throw new TriadError("TRIAD_TASK_NOT_FOUND", `no task ${id}`);
}

/** 96 bits. */
const hashOf = (...texts: readonly string[]): string =>
  createHash("sha256").update(JSON.stringify(texts)).digest("hex").slice(0, 24);

const tagOf = (space: string, user: string): string => `u${hashOf(space, user)}.`;

/**
 * The full id of what a caller names. Only the caller's own space is read as a space: for a key of
 * acme, `1001@north` is `1001@north@acme`.
 */
export function idOf({ space }: Person, name: string): string {
  return spaceOf(name) === space ? name : idIn(space, name);
}

/** The full id of the conversation that a caller names. A person's is always their own (W2). */
export function conversationOf(caller: Person, name: string): string {
  const { space, user } = caller;
  const id = idOf(caller, name);
  if (user === undefined || reaches(caller, { conversation: id })) return id;
  const tag = tagOf(space, user);
  // The name may be too long for the tag, or end like a space.
  return isId(tag + id) && spaceOf(id) === space ? tag + id : idIn(space, tag + hashOf(id));
}

/** The name that the caller has given to a conversation. */
export function nameOfConversation(caller: Person, conversation: string): string {
  const { space, user } = caller;
  const name = space === "" ? conversation : nameIn(conversation);
  return user !== undefined && reaches(caller, { conversation })
    ? name.slice(tagOf(space, user).length)
    : name;
}
