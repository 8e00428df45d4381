/**
 * Ensures that a call which a chat agent's user has approved runs only once. The question ends one
 * task, and the user's approval opens another, perhaps in another chat.
 *
 * - The task that has asked stores the approval's state. So deleting another chat does not make the
 *   approval usable again, and without that task there is no approval.
 * - The AI SDK creates a new approval id in each run of a step. All ids of one call share its
 *   state.
 */
import type { CommandResult, EffectOutcome } from "@triad/protocol";
import { CHAT_APPROVALS_MAX, type ChatApproval } from "@triad/protocol/internal";
import type { AskedCall } from "../../records/chat-records.ts";
import { keys } from "../../records/keys.ts";
import type { TaskRecord } from "../../records/records.ts";
import { type Application, ok, refuseCommand } from "../../store/application.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { readChatRequestAt } from "./chat-agents.ts";

interface ApprovalMatch {
  /** The task that has requested the approval. */
  readonly asker: TaskRecord;
  /** The approval's state. Its `use` names the task that has consumed it. */
  readonly asked: AskedCall;
}

const listApprovals = (tx: StateReader, task: string): readonly AskedCall[] =>
  tx.get(keys.askedCalls(task))?.calls ?? [];

function findApproval(tx: StateReader, key: string): ApprovalMatch | undefined {
  const indexEntry = tx.get(keys.chatApproval(key));
  const asker = indexEntry && tx.task(indexEntry.task);
  const asked = asker && listApprovals(tx, asker.id).findLast((one) => one.keys.includes(key));
  return asker && asked && { asker, asked };
}

function putApproval({ tx }: Application, task: string, asked: AskedCall): void {
  const others = listApprovals(tx, task).filter(({ effect }) => effect !== asked.effect);
  tx.put(keys.askedCalls(task), { calls: [...others, asked] });
}

export function isUnusedApproval(tx: StateReader, key: string): boolean {
  const { asked } = findApproval(tx, key) ?? {};
  return asked !== undefined && asked.use === undefined && asked.isDenied !== true;
}

export function denyApprovals(app: Application, denied: readonly string[]): void {
  for (const key of denied) {
    const match = findApproval(app.tx, key);
    if (match !== undefined) {
      putApproval(app, match.asker.id, { ...match.asked, isDenied: true });
    }
  }
}

export function removeApprovals({ tx }: Application, task: string): void {
  for (const key of listApprovals(tx, task).flatMap((asked) => asked.keys)) {
    if (tx.get(keys.chatApproval(key))?.task === task) {
      tx.remove(keys.chatApproval(key));
    }
  }
  tx.remove(keys.askedCalls(task));
}

/** The reply to a `use` has the status `granted`, `closed`, or `used` with the known outcome. */
export function applyChatApproval(
  app: Application,
  task: TaskRecord,
  command: ChatApproval,
): CommandResult {
  return command.action === "ask"
    ? registerApproval(app, command)
    : consumeApproval(app, task, command);
}

/**
 * `key` is the hash that identifies the approval. `call` is a digest of the tool and its input, and
 * `effect` is the input digest under which the call would be recorded.
 */
function registerApproval(
  app: Application,
  { task, key, call, effect }: ChatApproval,
): CommandResult {
  const approvals = listApprovals(app.tx, task);
  const existingApproval = approvals.find((one) => one.effect === effect);
  if (existingApproval === undefined && approvals.length >= CHAT_APPROVALS_MAX) {
    return refuseCommand(
      "TRIAD_EFFECTS_TOO_MANY",
      `one answer may ask for ${CHAT_APPROVALS_MAX} approvals`,
    );
  }
  putApproval(app, task, {
    ...existingApproval,
    effect,
    keys: [...new Set(existingApproval?.keys).add(key)],
    inputs: [...new Set(existingApproval?.inputs).add(call)],
  });
  app.tx.put(keys.chatApproval(key), { task });
  return ok;
}

/**
 * Lets the first task that presents the approval run the call (`granted`), also in that task's
 * replays. Any other task gets `used`, with the call's outcome if there is one. The status is
 * `closed` if the approval is unknown, is for other arguments, was denied, or is no longer in its
 * chat.
 */
function consumeApproval(app: Application, task: TaskRecord, command: ChatApproval): CommandResult {
  const { tx } = app;
  const match = findApproval(tx, command.key);
  if (match === undefined || !match.asked.inputs.includes(command.call)) {
    return { ...ok, status: "closed" };
  }
  const { asker, asked } = match;
  if (asked.use?.task === task.id) {
    return { ...ok, status: "granted" };
  }

  // Another run of the asking task may have decided that the call needs no approval.
  const outcome = findOutcome(tx, asked.use ?? { task: asker.id, effect: asked.effect });
  if (asked.use !== undefined || outcome !== undefined) {
    return { ...ok, status: "used", details: outcome ?? null };
  }
  if (asked.isDenied || wasDropped(tx, match, task)) {
    return { ...ok, status: "closed" };
  }

  putApproval(app, asker.id, { ...asked, use: { task: task.id, effect: command.effect } });
  return { ...ok, status: "granted" };
}

/** Null if the call has begun and has no outcome. Undefined if it has no record. */
function findOutcome(
  tx: StateReader,
  { task, effect }: NonNullable<AskedCall["use"]>,
): EffectOutcome | null | undefined {
  return tx
    .effects(task, 1, 0)
    .find(({ kind, inputDigest }) => kind === "tool" && inputDigest === effect)?.outcome;
}

/** Whether a later request of the asking chat no longer had the question, as after Regenerate. */
function wasDropped(
  tx: StateReader,
  { asker, asked }: ApprovalMatch,
  approvingTask: TaskRecord,
): boolean {
  const { conversation } = asker;
  const lastPosition =
    approvingTask.conversation === conversation
      ? approvingTask.place - 1
      : (tx.conversation(conversation)?.opened ?? 0);
  for (let position = asker.place + 1; position <= lastPosition; position++) {
    const { kept: remainingKeys = [] } = readChatRequestAt(tx, conversation, position) ?? {};
    if (!asked.keys.some((key) => remainingKeys.includes(key))) {
      return true;
    }
  }
  return false;
}
