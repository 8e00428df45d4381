/**
 * Decides what an end user owns. A caller that acts for one user (`caller.user`) reaches only that
 * user's things, and everything else appears not to exist. Other callers reach their whole tenant
 * (`space`).
 *
 * - W1: A task belongs to its `user`. The tasks of subagents and of scoring are internal to the
 *   team, so no user owns them. Neither does a user own the tasks of an actor, although a message
 *   has the user of its sender.
 * - W2: The id of a user's conversation begins with a tag, which is a hash of the user, just as the
 *   id of a tenant's conversation ends with the tenant. So each user has their own namespace, and
 *   nobody can take a name away from somebody else. A conversation without a tag belongs to its
 *   tenant.
 * - W3: A file belongs to each user who has uploaded it, or whose task has brought it into a
 *   conversation (rules/state/accounts/owners.ts).
 * - W4: A user's memory belongs to that user. A request can't name another user (access-check.ts).
 */

import { createHash } from "node:crypto";
import { idIn, isId, nameIn, spaceOf, TriadError } from "@triad/protocol";
import { ownsFile } from "../../rules/state/accounts/owners.ts";
import type { TaskRecord } from "../../rules/state/records/records.ts";
import { answersAgent } from "../../rules/state/store/callers.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import type { Caller } from "./guard.ts";

type Person = Pick<Caller, "space" | "user">;

type Resource =
  | { readonly task: TaskRecord; readonly state: StateReader }
  | { readonly conversation: string }
  | { readonly file: string; readonly state: StateReader };

/** Whether the caller may access the task, conversation or file. All ownership checks use this. */
export function reaches({ space, user }: Person, resource: Resource): boolean {
  if (user === undefined) return true;
  if ("conversation" in resource)
    return (
      spaceOf(resource.conversation) === space &&
      resource.conversation.startsWith(buildUserTag(space, user))
    );
  if ("file" in resource)
    return spaceOf(resource.file) === space && ownsFile(resource.state, user, resource.file);
  const { task, state } = resource;
  return (
    spaceOf(task.id) === space &&
    task.user === user &&
    !answersAgent(task) &&
    task.scores === undefined &&
    !task.isStaffTry &&
    state.conversation(task.conversation)?.actor === undefined
  );
}

/**
 * Returns the task if the caller may access it.
 * @throws TriadError TRIAD_TASK_NOT_FOUND, with the same message as for a task that does not exist
 */
export function reached(
  state: StateReader,
  caller: Person,
  task: TaskRecord,
  id: string = task.id,
): TaskRecord {
  if (reaches(caller, { task, state })) return task;
  throw new TriadError("TRIAD_TASK_NOT_FOUND", `no task ${id}`);
}

/** 96 bits. */
const shortHash = (...texts: readonly string[]): string =>
  createHash("sha256").update(JSON.stringify(texts)).digest("hex").slice(0, 24);

const buildUserTag = (space: string, user: string): string => `u${shortHash(space, user)}.`;

/**
 * Adds the caller's tenant to a name. A suffix counts as a tenant only if it is the caller's own:
 * for a key of the tenant acme, `1001@north` becomes `1001@north@acme`.
 */
export function idOf({ space }: Person, name: string): string {
  return spaceOf(name) === space ? name : idIn(space, name);
}

/**
 * The full id of the conversation that a caller names. An end user always gets one of their own
 * (W2).
 */
export function conversationOf(caller: Person, name: string): string {
  const { space, user } = caller;
  const id = idOf(caller, name);
  if (user === undefined || reaches(caller, { conversation: id })) return id;
  const tag = buildUserTag(space, user);
  // The name is hashed if it is too long to take the tag, or if its end would be read as a tenant.
  return isId(tag + id) && spaceOf(id) === space ? tag + id : idIn(space, tag + shortHash(id));
}

/** The name that the caller has given to a conversation. */
export function nameOfConversation(caller: Person, conversation: string): string {
  const { space, user } = caller;
  const name = space === "" ? conversation : nameIn(conversation);
  return user !== undefined && reaches(caller, { conversation })
    ? name.slice(buildUserTag(space, user).length)
    : name;
}
