/**
 * A model may call the same tool with the same input twice, for example to repeat a payment that
 * has timed out. These rules keep it from happening twice unnoticed. call-lists.ts finds such equal
 * calls.
 *
 * An effect is the journal record of a call, and `digest` is the hash of its tool and input. A call
 * stands if it has happened or still may, and is not undone. `root` is the outermost caller of a
 * task.
 *
 * - Q1: An approval shows the equal calls that stand, in all branches of its chat. That includes
 *   those that run while it is open.
 * - Q2: The repeat of a call with an unknown outcome takes over its idempotency key and its undo.
 *   Of all records with one key, only one is not superseded, and only that one is undone.
 * - Q3: With `once`, a step asks for an earlier result before it calls. Two steps may both find
 *   none, so the intent of the second is told that it is a duplicate, and it waits for the result.
 *   Within a step, the worker decides.
 */

import {
  type CommandResult,
  type EffectOutcome,
  encodeEffectKey,
  isAgentsDeed,
  kindOf,
} from "@triad/protocol";
import { listBranches } from "../conversations/chat-store.ts";
import { waitsForPeople } from "../conversations/conversation-order.ts";
import { truncateText } from "../conversations/notes.ts";
import { findLastModelCall, isInRounds } from "../conversations/pinned-view.ts";
import type { EarlierCall } from "../records/effect-records.ts";
import type { EffectRecord, TaskRecord } from "../records/records.ts";
import type { Application } from "../store/application.ts";
import type { JournalAddress } from "../store/journal.ts";
import type { StateReader } from "../store/state-reader.ts";
import { findRootTask } from "../store/version-choice.ts";
import {
  isSameEffect,
  isSameStep,
  type PlacedEffect,
  putEffect,
  readList,
  writeList,
} from "./call-lists.ts";
import { readToolResult } from "./call-results.ts";
import {
  type Call,
  getEffectState,
  hasAsked,
  isStanding,
  listCalls,
  readStepState,
} from "./call-states.ts";
import { isLookup, noteLookup } from "./shared-calls.ts";

const CALLS_SHOWN = 5;
const RESULT_LENGTH_MAX = 200;

interface EqualCall extends PlacedEffect {
  readonly call: Call;
  readonly state: Call["state"];
}

const getApprovalList = (digest: string): string => `asked ${digest}`;

/** The calls with this digest that stand, the oldest first. */
function readEqualCalls(
  tx: StateReader,
  root: TaskRecord,
  digest: string,
  conversation?: string,
): readonly EqualCall[] {
  return readList(tx, root, digest, conversation).flatMap((listed) => {
    const { task, place, effect } = listed;
    // An effect inside a tool is listed for itself, and for that tool.
    const isOfTool = effect.inTool?.digest === digest;
    if (effect.isSuperseded || !(isOfTool || effect.equality?.digest === digest)) return [];
    const step = readStepState(tx, task, place.step, place.member);
    const call = listCalls(step).find(({ effects }) => effects.some(({ n }) => n === effect.n));
    // A tool that has asked a person goes on in a later record. Only its last record counts.
    if (call === undefined || (hasAsked(effect) && call.effect.n !== effect.n)) return [];
    const state = isOfTool ? call.state : getEffectState(step, effect);
    return isStanding(state) ? { ...listed, call, state } : [];
  });
}

function readCallsOfTask(tx: StateReader, task: TaskRecord, digest: string): readonly EqualCall[] {
  const root = findRootTask(tx, task);
  return readEqualCalls(tx, root, digest).filter(
    (call) => findRootTask(tx, call.task).id === root.id,
  );
}

/** A repeat may take over the key of such a call, but not while a person is asked what happened. */
const hasUnknownOutcome = ({ state, effect }: EqualCall): boolean =>
  state === "unknown" && effect.state !== "asked";

/**
 * Whether the worker of this step learns of the call by its own replay. After an undo, a round asks
 * its model anew, and so never replays the calls of the answer before.
 */
function isKnownToStep(tx: StateReader, call: EqualCall, place: JournalAddress): boolean {
  if (!isSameStep(call.place, place)) return false;
  const agent = call.task.step?.members[place.member]?.agent ?? "";
  if (call.state !== "done" || !isInRounds(tx, call.task, agent)) return true;
  // Each start of a step has a higher fence than the one before.
  const { fence: answerFence = 0 } = findLastModelCall(tx, place) ?? {};
  return call.effect.fence >= answerFence;
}

/**
 * Empty if an equal call stands, but no result is to be expected soon: it may wait for a person.
 */
interface Lookup {
  /** The result of another step's call, to be reused. */
  readonly outcome?: EffectOutcome;
  /** Another step is making the call now, or is undoing it. */
  readonly isRunning?: true;
  /** No call stands in the way of a new one. */
  readonly isFree?: true;
}

/**
 * For a tool with `once`: whether another step of the task has made this call, or is making it
 * (Q3).
 */
export function lookUpEqualCall(
  tx: StateReader,
  task: TaskRecord,
  place: JournalAddress,
  digest: string,
): Lookup {
  const calls = readCallsOfTask(tx, task, digest);
  const outcome = calls.find((call) => call.state === "done" && !isKnownToStep(tx, call, place))
    ?.effect.outcome;
  if (outcome != null) return { outcome };
  const [oldest] = calls;
  if (oldest === undefined || isSameStep(oldest.place, place) || hasUnknownOutcome(oldest))
    return { isFree: true };
  const isCalling = oldest.state === "running" && oldest.effect.state === "intended";
  const isUndoing = oldest.task.undoing !== undefined && !waitsForPeople(tx, oldest.task);
  return isCalling || isUndoing ? { isRunning: true } : {};
}

/** Lists an effect that begins. Returns its record with what the equal calls add to it. */
export function compareWithEqualCalls(
  app: Application,
  task: TaskRecord,
  place: JournalAddress,
  effect: EffectRecord,
): EffectRecord {
  const { equality, inTool } = effect;
  const begun = { task, place, effect };
  // A deed is a call of a tool or a service. `inTool` names the tool inside which it was made.
  if (inTool?.digest !== undefined && isAgentsDeed(effect)) indexCall(app, begun, inTool.digest);
  if (equality === undefined) return effect;
  if (kindOf(effect) === "approval") return indexApproval(app, begun, equality.digest);
  if (isLookup(effect)) noteLookup(app, begun, equality.digest);
  if (!isAgentsDeed(effect)) return effect;
  const root = findRootTask(app.tx, task);
  const others = indexCall(app, begun, equality.digest).filter(
    (call) => findRootTask(app.tx, call.task).id === root.id,
  );
  // Without a rule, the call is only listed, so that approvals can show it (Q1).
  return equality.rule === undefined ? effect : chooseKey(app, begun, others);
}

/** Adds the call to the list of its digest, and returns the other calls there. */
function indexCall(app: Application, begun: PlacedEffect, digest: string): readonly EqualCall[] {
  const root = findRootTask(app.tx, begun.task);
  const { inTool } = begun.effect;
  const isSameTool = ({ place, effect }: EqualCall): boolean =>
    inTool?.digest === digest &&
    isSameStep(place, begun.place) &&
    effect.inTool?.toolCall === inTool.toolCall;
  const others = readEqualCalls(app.tx, root, digest).filter(
    (call) => !isSameEffect(call, begun) && !isSameTool(call),
  );
  writeList(app, root, digest, [...others, begun]);
  return others;
}

/**
 * Decides whether a call that begins keeps its own idempotency key, takes over that of an equal
 * call (Q2), or is a duplicate (Q3).
 */
function chooseKey(
  app: Application,
  begun: PlacedEffect,
  others: readonly EqualCall[],
): EffectRecord {
  const { place, effect } = begun;
  const isOtherStep = (call: EqualCall): boolean => !isSameStep(call.place, place);
  const isUnderWay = (call: EqualCall): boolean =>
    !isKnownToStep(app.tx, call, place) && !hasUnknownOutcome(call);
  if (effect.equality?.rule === "once" && others.some(isUnderWay)) return supersede(effect);

  // A call that was made before keeps its key. A repeat may have taken that over meanwhile.
  const wasTriedBefore = effect.doubt || effect.round > 0;
  if (wasTriedBefore) {
    const repeat = others.find(
      (call) =>
        !hasAsked(call.effect) && getIdempotencyKey(app, call) === getIdempotencyKey(app, begun),
    );
    if (repeat === undefined) return effect;
    return hasUnknownOutcome(repeat) ? takeOverKey(app, effect, repeat) : supersede(effect);
  }
  // After a question, a tool goes on with its first key.
  const runThatAsked = others.find(
    (call) =>
      !isOtherStep(call) && hasAsked(call.effect) && call.effect.toolCall === effect.toolCall,
  );
  if (runThatAsked !== undefined) return { ...effect, key: getIdempotencyKey(app, runThatAsked) };
  const callInDoubt = others.findLast(hasUnknownOutcome);
  return callInDoubt === undefined ? effect : takeOverKey(app, effect, callInDoubt);
}

/** Another record now stands for this call, so this one must not be undone too (Q2). */
const supersede = ({ undo: _, ...effect }: EffectRecord): EffectRecord => ({
  ...effect,
  isSuperseded: true,
});

function takeOverKey(app: Application, repeat: EffectRecord, callInDoubt: EqualCall): EffectRecord {
  putEffect(app, { ...callInDoubt, effect: supersede(callInDoubt.effect) });
  return { ...repeat, key: getIdempotencyKey(app, callInDoubt), doubt: true };
}

const getIdempotencyKey = (app: Application, { place, effect }: PlacedEffect): string =>
  getInheritedKey(effect) ?? app.sha256(encodeEffectKey(place, effect.n, effect.round));

/** `round` counts the repeats that asked for a new key. The first of them ends the inheritance. */
const getInheritedKey = ({ key, round }: EffectRecord): string | undefined =>
  round === 0 ? key : undefined;

/**
 * Tells the worker, before it calls, to use an inherited key (Q2) or that the call is a duplicate
 * (Q3).
 */
export function checkEqualCalls(
  tx: StateReader,
  task: TaskRecord,
  place: JournalAddress,
  n: number,
): CommandResult["equalCall"] {
  const effect = tx.effect(place.task, place.step, place.member, n);
  if (effect?.equality === undefined) return undefined;
  const { digest, rule } = effect.equality;
  if (rule === "once") {
    const [oldest] = readCallsOfTask(tx, task, digest);
    // An intent of level 5 was not marked as superseded.
    const isSecond =
      oldest !== undefined && !isSameStep(oldest.place, place) && !hasUnknownOutcome(oldest);
    if (effect.isSuperseded || isSecond) return { isDuplicate: true };
  }
  const key = getInheritedKey(effect);
  return key === undefined ? undefined : { key };
}

/**
 * Lists a new approval, and returns it with the equal calls that its reader must be warned of (Q1).
 */
function indexApproval(app: Application, asked: PlacedEffect, digest: string): EffectRecord {
  const root = findRootTask(app.tx, asked.task);
  const open = readOpenApprovals(app.tx, root, digest).filter((one) => !isSameEffect(one, asked));
  writeList(app, root, getApprovalList(digest), [...open, asked]);
  return {
    ...addEarlierCalls(app.tx, root, digest, asked.effect),
    ...(open.some(({ task }) => task.id !== asked.task.id) && { isAskedTwice: true }),
  };
}

function readOpenApprovals(
  tx: StateReader,
  root: TaskRecord,
  digest: string,
  conversation?: string,
): readonly PlacedEffect[] {
  return readList(tx, root, getApprovalList(digest), conversation).filter(
    ({ task, place, effect }) => effect.state === "asked" && task.step?.n === place.step,
  );
}

/** Updates the warnings of open approvals when an equal call begins, ends or is undone (Q1). */
export function updateOpenApprovals(
  app: Application,
  task: TaskRecord,
  changed: EffectRecord,
): void {
  const { tx } = app;
  const digest = (changed.inTool ?? changed.equality)?.digest;
  if (digest === undefined) return;
  const root = findRootTask(tx, task);
  for (const branch of listBranches(tx, root.conversation))
    for (const open of readOpenApprovals(tx, root, digest, branch))
      putEffect(app, { ...open, effect: addEarlierCalls(tx, root, digest, open.effect) });
}

function addEarlierCalls(
  tx: StateReader,
  root: TaskRecord,
  digest: string,
  { earlierCalls: _, ...approval }: EffectRecord,
): EffectRecord {
  const earlierCalls = listBranches(tx, root.conversation)
    .flatMap((branch) => readEqualCalls(tx, root, digest, branch))
    .map(toEarlierCall)
    .sort((a, b) => a.at - b.at)
    .slice(-CALLS_SHOWN);
  return earlierCalls.length === 0 ? approval : { ...approval, earlierCalls };
}

function toEarlierCall({ task, effect, state, call }: EqualCall): EarlierCall {
  const earlier = { task: task.id, at: effect.startedAt ?? 0 };
  if (state === "undoing")
    return { ...earlier, state: effect.state === "done" ? "done" : "unknown", isBeingUndone: true };
  if (state !== "done") return { ...earlier, state: state === "unknown" ? state : "waiting" };
  const result = readToolResult(call);
  return { ...earlier, state, ...(result && { result: truncateText(result, RESULT_LENGTH_MAX) }) };
}
