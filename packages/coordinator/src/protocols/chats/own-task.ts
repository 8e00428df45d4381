/**
 * A request can name an earlier task by its id, as with OpenAI's `previous_response_id`. This file
 * checks that the task belongs to the sender, so that nobody can continue another user's chat.
 */
import { encodeCanonical } from "@triad/protocol";
import type { Caller } from "../../api/access/guard.ts";
import { reaches } from "../../api/access/owners.ts";
import type { TaskRecord } from "../../rules/state/records/records.ts";
import type { AdapterPorts } from "../adapter-ports.ts";
import { identifyOwner } from "./chat-request.ts";

const computeOpenerKey = ({ sha256 }: AdapterPorts, task: string): string =>
  sha256(encodeCanonical(["signed in", task]));
const hashCaller = ({ sha256 }: AdapterPorts, caller: Caller): string =>
  sha256(encodeCanonical(identifyOwner(caller)));
const readOpenerHash = (ports: AdapterPorts, task: string): string | undefined =>
  ports.state.request(computeOpenerKey(ports, task))?.tasks.at(-1)?.shown;

/**
 * Records which signed-in user (`subject`) has opened the task, which the task's record does not
 * say. Call this before the client learns the task's id.
 *
 * The user's hash goes into the table that deduplicates requests, whose field `shown` can hold any
 * string. Its flag for a disconnected client (`isLeft`) does not apply.
 */
export async function recordTaskOpener(
  ports: AdapterPorts,
  caller: Caller,
  task: string,
): Promise<void> {
  if (caller.subject === undefined || readOpenerHash(ports, task) !== undefined) return;
  await ports.commands.write({
    type: "NoteRequest",
    digest: computeOpenerKey(ports, task),
    task,
    isLeft: false,
    shown: hashCaller(ports, caller),
  });
}

/**
 * A task counts as another user's only if both the request and the task name a user.
 * @param user the user that the request names
 */
export function isOwnTask(
  ports: AdapterPorts,
  caller: Caller,
  user: string | undefined,
  task: TaskRecord,
): boolean {
  // A user's task may be in a conversation that others share. A task that followed it would get
  // their messages, so the caller must own the conversation too.
  if (
    !reaches(caller, { task, state: ports.state }) ||
    !reaches(caller, { conversation: task.conversation })
  )
    return false;
  // The id of a tenant's task ends with `@` and the tenant's name.
  if (caller.space !== "" && !task.id.endsWith(`@${caller.space}`)) return false;
  if (user !== undefined && (task.user ?? user) !== user) return false;
  const opener = caller.subject === undefined ? undefined : readOpenerHash(ports, task.id);
  return opener === undefined || opener === hashCaller(ports, caller);
}
