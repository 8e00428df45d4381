/**
 * Adds warnings about earlier calls to an approval, such as "this refund was already made". Editing
 * or regenerating a message branches a chat, but undoes no refund, so the calls of all branches
 * count. leader/questions/waiting-view.ts turns the warnings into text.
 *
 * W1: The approval shows `earlierCalls`: those with the same tool and input that have happened or
 * still may, and are not undone (`isStanding` tests this). It also shows this user's `recent` calls
 * of the tool, whatever their arguments. Both include calls that run while the approval is open.
 *
 * W2: The approval says whether the call will have the idempotency key of an earlier one.
 *
 * W3: If a person had edited that earlier call, the approval proposes the edited arguments. The
 * model may ask for 650 euros again, but the key belongs to the 65 that were approved.
 */
import { approvedCall, kindOf } from "@triad/protocol";
import { writeApprovalQuestion } from "@triad/protocol/internal";
import { truncateText } from "../../conversations/notes.ts";
import { isReplaced } from "../../ledger/holders.ts";
import { listSenders } from "../../ledger/writes.ts";
import type { EarlierCall, EffectRecord, RecentCall } from "../../records/effect-records.ts";
import type { TaskRecord } from "../../records/records.ts";
import type { Application } from "../../store/application.ts";
import { findRootTask } from "../../store/callers.ts";
import { isSameEffect, type PlacedEffect, putEffect } from "../../store/placed-effects.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { formatResult } from "../call-history/call-results.ts";
import { type Call, isStanding } from "../call-history/call-states.ts";
import {
  addToList,
  compareStarts,
  findToolListName,
  listDigests,
  listNames,
  readEqualCalls,
  readListOfChat,
} from "./call-index.ts";
import { areSiblings, findOpenWrite, findToolCall, readStepOfCall } from "./open-writes.ts";

const CALLS_SHOWN = 5;
const SHOWN_LENGTH_MAX = 200;

/** A listed record may be an effect inside a tool. `call` is the tool's whole call. */
interface ShownCall extends PlacedEffect {
  readonly call: Call;
}

/**
 * Adds a new approval to the indexes of open approvals, so that later calls can update its
 * warnings. Returns the approval with its current warnings.
 * @param digest the hash of the tool and its input. Calls with the same digest are called equal
 */
export function indexApproval(
  app: Application,
  newApproval: PlacedEffect,
  digest: string,
): EffectRecord {
  const { tx } = app;
  const root = findRootTask(tx, newApproval.task);
  const isOtherOpen = (other: PlacedEffect): boolean =>
    isOpen(other) && !isSameEffect(other, newApproval);
  const isAskedTwice = readListOfChat(tx, root, listNames.approvals(digest)).some(
    (other) =>
      isOtherOpen(other) &&
      other.task.id !== newApproval.task.id &&
      findRootTask(tx, other.task).conversation === root.conversation,
  );
  for (const name of [listNames.tool(approvedCall(newApproval.effect)?.name ?? ""), digest])
    addToList(app, root, listNames.approvals(name), newApproval, isOtherOpen);
  const keyHolder = findKeyHolder(tx, newApproval, digest);
  // `toolCall` is the model's id for the call. An approval without it asks whether to retry a call
  // that has already run, so its arguments can't change.
  const isNewCall = newApproval.effect.toolCall !== undefined;
  const effect = isNewCall
    ? proposeEdit(newApproval.effect, keyHolder?.effect.edit)
    : newApproval.effect;
  return {
    ...addWarnings(tx, { ...newApproval, effect }),
    ...(isAskedTwice && { isAskedTwice }),
  };
}

/**
 * Makes the approval propose the arguments of an earlier edit (W3). A yes is then stored as that
 * edit (effect-resolved.ts).
 */
function proposeEdit(approval: EffectRecord, edit: EffectRecord["edit"]): EffectRecord {
  const { answer, equality } = approval;
  const isOfOtherArguments = edit !== undefined && edit.digest !== equality?.digest;
  if (!isOfOtherArguments || edit.arguments === undefined || answer?.tool === undefined)
    return approval;
  const { name } = answer.tool;
  // The stored question and arguments are dropped, because they contain the model's arguments.
  const { questionBody: _question, argumentsBody: _arguments, ...rest } = approval;
  return {
    ...rest,
    edit,
    question: writeApprovalQuestion(name, edit.arguments),
    approves: { name, arguments: edit.arguments },
    answer: { ...answer, tool: { ...answer.tool, arguments: edit.arguments } },
  };
}

/**
 * Turns a yes to a proposed edit into an answer with the edited arguments (W3).
 * @param answer as JSON text
 */
export function applyProposedEdit(approval: EffectRecord, answer: string): string {
  const edited = kindOf(approval) === "approval" ? approval.edit?.arguments : undefined;
  return edited !== undefined && answer === '"yes"' ? `{"arguments":${edited}}` : answer;
}

const isOpen = ({ task, place, effect }: PlacedEffect): boolean =>
  effect.state === "asked" && task.step?.n === place.step;

/**
 * Refreshes the warnings (W1). Call this when a call begins, ends or is undone, or when its
 * idempotency key may no longer be reused.
 */
export function updateOpenApprovals(
  app: Application,
  task: TaskRecord,
  changedEffect: EffectRecord,
): void {
  const { tx } = app;
  const names = [...listDigests(changedEffect), findToolListName(changedEffect) ?? []].flat();
  if (names.length === 0) return;
  const root = findRootTask(tx, task);
  for (const name of names)
    for (const approval of readListOfChat(tx, root, listNames.approvals(name)).filter(isOpen))
      putEffect(app, { ...approval, effect: addWarnings(tx, approval) });
}

/** Predicts the earlier call whose idempotency key the approved call gets (W2). */
function findKeyHolder(
  tx: StateReader,
  approval: PlacedEffect,
  digest: string,
): PlacedEffect | undefined {
  // A tool with `effect: false` is listed by its last effect, and each of its effects has a key.
  const calls = readEqualCalls(tx, findRootTask(tx, approval.task), digest).flatMap((listed) => {
    const tool = listed.effect.inTool && findToolCall(readStepOfCall(tx, listed), listed.effect);
    return tool?.effects.map((effect) => ({ ...listed, effect })) ?? listed;
  });
  return findOpenWrite(tx, approval, calls);
}

/** Empty if another record stands for the call. */
function readShownCall(tx: StateReader, listed: PlacedEffect): readonly ShownCall[] {
  const { effect } = listed;
  const call = isReplaced(tx, effect)
    ? undefined
    : findToolCall(readStepOfCall(tx, listed), effect);
  // A tool that has asked a person goes on in a later record. Only its last record counts.
  const isContinued = effect.inTool === undefined && call?.effect.n !== effect.n;
  return call === undefined || isContinued ? [] : [{ ...listed, call }];
}

/** Recomputes an approval's warnings (W1, W2). */
function addWarnings(tx: StateReader, openApproval: PlacedEffect): EffectRecord {
  const { earlierCalls: _earlier, recent: _recent, ...approval } = openApproval.effect;
  const root = findRootTask(tx, openApproval.task);
  const { digest = "" } = approval.edit ?? approval.equality ?? {};
  const equalCalls = readEqualCalls(tx, root, digest).flatMap((one) => readShownCall(tx, one));
  const earlierCalls = equalCalls.filter(({ call }) => isStanding(call.state)).slice(-CALLS_SHOWN);
  const keyHolder = findKeyHolder(tx, openApproval, digest);
  const senders = keyHolder === undefined ? [] : listSenders(tx, keyHolder);
  const callWithSameKey = equalCalls.findLast((one) =>
    senders.some((use) => areSiblings(use, one)),
  );

  const otherCallsOfTool = readListOfChat(
    tx,
    root,
    listNames.tool(approvedCall(approval)?.name ?? ""),
  )
    .filter((one) => !equalCalls.some((call) => areSiblings(call, one)))
    .flatMap((one) => readShownCall(tx, one));
  const calls = [...equalCalls, ...otherCallsOfTool]
    .sort(compareStarts)
    .filter((call, i, all) => call === callWithSameKey || i >= all.length - CALLS_SHOWN);
  if (calls.length === 0) return approval;

  return {
    ...approval,
    ...(earlierCalls.length > 0 && { earlierCalls: earlierCalls.map(toEarlierCall) }),
    recent: {
      calls: calls.map((call) =>
        toRecentCall(call, call === callWithSameKey, earlierCalls.includes(call)),
      ),
      isInQuestion: true,
    },
  };
}

function toRecentCall(shown: ShownCall, hasSameKey: boolean, isEarlierCall: boolean): RecentCall {
  const { task, effect, call } = shown;
  const { state, input = effect.input ?? "" } = call;
  const at = effect.startedAt ?? 0;
  const shownInput = truncateText(input, SHOWN_LENGTH_MAX);
  return { task: task.id, at, state, input: shownInput, hasSameKey, isEarlierCall };
}

function toEarlierCall({ task, effect, call }: ShownCall): EarlierCall {
  const { state } = call;
  const earlier = { task: task.id, at: effect.startedAt ?? 0 };
  if (state === "undoing")
    return { ...earlier, state: effect.state === "done" ? "done" : "unknown", isBeingUndone: true };
  if (state !== "done") return { ...earlier, state: state === "unknown" ? state : "waiting" };
  const { outcome } = call.effect;
  const result = outcome?.kind === "returned" ? formatResult(outcome) : "";
  return { ...earlier, state, ...(result && { result: truncateText(result, SHOWN_LENGTH_MAX) }) };
}
