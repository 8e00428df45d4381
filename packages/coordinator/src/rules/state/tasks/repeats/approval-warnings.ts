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
import { approvedCall, calledName, kindOf } from "@triad/protocol";
import { writeApprovalQuestion } from "@triad/protocol/internal";
import { truncateText } from "../../conversations/notes.ts";
import type { EarlierCall, EffectRecord, RecentCall } from "../../records/effect-records.ts";
import type { TaskRecord } from "../../records/records.ts";
import type { Application } from "../../store/application.ts";
import { findRootTask } from "../../store/callers.ts";
import type { StateReader } from "../../store/state-reader.ts";
import {
  isSameEffect,
  isSameToolCall,
  listRelatedConversations,
  type PlacedEffect,
  putEffect,
  readList,
  writeList,
} from "../call-history/call-lists.ts";
import { formatResult } from "../call-history/call-results.ts";
import { isStanding } from "../call-history/call-states.ts";
import { findKeyBorrower, findKeyHolder, listKeys, usesKey } from "./idempotency-keys.ts";
import {
  compareStarts,
  type ListedCall,
  listDigests,
  readEqualCallsOfChat,
  readListedCall,
} from "./listed-calls.ts";

const CALLS_SHOWN = 5;
const SHOWN_LENGTH_MAX = 200;

/** The names of the lists. Open approvals are listed by their digest, and by their tool. */
const getToolListName = (tool: string): string => `tool ${encodeURIComponent(tool.toWellFormed())}`;
const getApprovalListName = (callListName: string): string => `asked ${callListName}`;

/** Returns the name of the list of this tool's calls, if the tool may need an approval. */
function findToolListName(effect: EffectRecord): string | undefined {
  const { inTool, equality } = effect;
  if (inTool?.digest !== undefined) return getToolListName(inTool.name);
  return equality?.mayNeedApproval && getToolListName(calledName(effect));
}

export function indexCallOfTool(app: Application, newCall: PlacedEffect): void {
  const listName = findToolListName(newCall.effect);
  if (listName === undefined) return;
  const root = findRootTask(app.tx, newCall.task);
  const others = readList(app.tx, root, listName).filter((one) => !isSameToolCall(one, newCall));
  writeList(app, root, listName, [...others, newCall]);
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
  const addToIndex = (listName: string): readonly PlacedEffect[] => {
    const otherApprovals = readOpenApprovals(tx, root, listName).filter(
      (one) => !isSameEffect(one, newApproval),
    );
    writeList(app, root, getApprovalListName(listName), [...otherApprovals, newApproval]);
    return otherApprovals;
  };
  addToIndex(getToolListName(approvedCall(newApproval.effect)?.name ?? ""));
  const isAskedTwice = addToIndex(digest).some(({ task }) => task.id !== newApproval.task.id);
  const keyHolder = findKeyHolder(tx, newApproval, readEqualCallsOfChat(tx, root, digest));
  // `toolCall` is the model's id for the call. An approval without it asks whether to retry a call
  // that has already run, so its arguments can't change.
  const isNewCall = newApproval.effect.toolCall !== undefined;
  const effect = isNewCall
    ? proposeEdit(newApproval.effect, keyHolder?.effect.edit)
    : newApproval.effect;
  return {
    ...addWarnings(app, root, { ...newApproval, effect }),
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

function readOpenApprovals(
  tx: StateReader,
  root: TaskRecord,
  listName: string,
  conversation?: string,
): readonly PlacedEffect[] {
  return readList(tx, root, getApprovalListName(listName), conversation).filter(
    ({ task, place, effect }) => effect.state === "asked" && task.step?.n === place.step,
  );
}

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
  const listNames = [...listDigests(changedEffect), findToolListName(changedEffect) ?? []].flat();
  if (listNames.length === 0) return;
  const root = findRootTask(tx, task);
  for (const conversation of listRelatedConversations(tx, root))
    for (const openApproval of listNames.flatMap((listName) =>
      readOpenApprovals(tx, root, listName, conversation),
    ))
      putEffect(app, {
        ...openApproval,
        effect: addWarnings(app, findRootTask(tx, openApproval.task), openApproval),
      });
}

/**
 * Recomputes an approval's warnings (W1, W2). `promisedKeys` are the idempotency keys that the
 * approval has said the new call will reuse.
 */
function addWarnings(app: Application, root: TaskRecord, openApproval: PlacedEffect): EffectRecord {
  const { tx } = app;
  const {
    earlierCalls: _earlier,
    recent: _recent,
    promisedKeys,
    ...approval
  } = openApproval.effect;
  const equalCalls = readEqualCallsOfChat(
    tx,
    root,
    (approval.edit ?? approval.equality)?.digest ?? "",
  );
  const usesPromisedKey = (call: ListedCall): boolean =>
    usesKey(call) && listKeys(app, call).some((key) => promisedKeys?.includes(key));
  // Predicts which earlier call's idempotency key the approved call will get (W2). A holder has
  // failed or has no result, and passes its key on to a repeat. A borrower is another task's call
  // that has taken over this task's key in that way. The order must match that of `chooseKey` in
  // idempotency-keys.ts.
  const callWithSameKey =
    findKeyHolder(tx, openApproval, equalCalls) ??
    findKeyBorrower(tx, openApproval, equalCalls) ??
    (promisedKeys && equalCalls.findLast(usesPromisedKey));
  const earlierCalls = equalCalls.filter(({ state }) => isStanding(state)).slice(-CALLS_SHOWN);

  const toolListName = getToolListName(approvedCall(approval)?.name ?? "");
  const otherCallsOfTool = listRelatedConversations(tx, root)
    .flatMap((conversation) => readList(tx, root, toolListName, conversation))
    .filter((one) => !equalCalls.some((call) => isSameToolCall(call, one)))
    .flatMap((one) => readListedCall(tx, one, "tool") ?? []);
  const calls = [...equalCalls, ...otherCallsOfTool]
    .sort(compareStarts)
    .filter((call, i, all) => call === callWithSameKey || i >= all.length - CALLS_SHOWN);
  // A tool with `effect: false` has a key for each effect inside it. A repeat takes these over one
  // at a time, so the keys that were promised before must stay in the list.
  const keys = [
    ...(promisedKeys ?? []),
    ...(callWithSameKey ? listKeys(app, callWithSameKey) : []),
  ];
  if (calls.length === 0) return approval;

  return {
    ...approval,
    ...(keys.length > 0 && { promisedKeys: [...new Set(keys)] }),
    ...(earlierCalls.length > 0 && { earlierCalls: earlierCalls.map(toEarlierCall) }),
    recent: {
      calls: calls.map((call) =>
        toRecentCall(call, call === callWithSameKey, earlierCalls.includes(call)),
      ),
      isInQuestion: true,
    },
  };
}

function toRecentCall(listed: ListedCall, hasSameKey: boolean, isEarlierCall: boolean): RecentCall {
  const { task, effect, state, call } = listed;
  const input = truncateText(call?.input ?? effect.input ?? "", SHOWN_LENGTH_MAX);
  return { task: task.id, at: effect.startedAt ?? 0, state, input, hasSameKey, isEarlierCall };
}

function toEarlierCall({ task, effect, state, call }: ListedCall): EarlierCall {
  const earlier = { task: task.id, at: effect.startedAt ?? 0 };
  if (state === "undoing")
    return { ...earlier, state: effect.state === "done" ? "done" : "unknown", isBeingUndone: true };
  if (state !== "done") return { ...earlier, state: state === "unknown" ? state : "waiting" };
  // `effect` is the listed record, which may be an effect inside a tool. `call.effect` then stands
  // for the whole tool call. Only the tool's result is shown.
  const outcome = kindOf(effect) === "tool" ? effect.outcome : call?.effect.outcome;
  const result = outcome?.kind === "returned" ? formatResult(outcome) : "";
  return { ...earlier, state, ...(result && { result: truncateText(result, SHOWN_LENGTH_MAX) }) };
}
