/**
 * Derives the state of a tool call, such as waiting, done or undone, from the records (effects) in
 * its step's journal. The model's history, chat UIs, approvals, `once` and the dashboard all read
 * it here, so they agree. For example, a refund without an outcome is `running` while a worker has
 * its step, and `unknown` once that step has failed.
 *
 * One call may have several records: its approval, and one for each run of a tool that asks a
 * person. A tool with `effect: false` has no record of its own, only those of the calls inside it
 * (`inTool`). A call stands if it has happened or still may, and is not undone.
 */

import { approvedCall, calledName, isAgentsDeed, kindOf } from "@triad/protocol";
import type { CallState } from "@triad/protocol/internal";
import { holdsWrite, isReplaced, listOtherHolders } from "../../ledger/holders.ts";
import { readWrite } from "../../ledger/writes.ts";
import type { EffectRecord } from "../../records/effect-records.ts";
import { hasAsked, hasUnknownTry, readProgress } from "../../records/effects/stored.ts";
import type { TaskRecord } from "../../records/records.ts";
import { readPlacedEffects } from "../../store/placed-effects.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { findWorkState, needsItsWork, type WorkState } from "./work-states.ts";

export interface Call {
  readonly name: string;
  /** The model's id for the call. */
  readonly toolCall: string | undefined;
  /**
   * The beginning of a tool's arguments, as JSON text. The input of other effects is hidden from
   * models.
   */
  readonly input: string | undefined;
  readonly state: CallState;
  /** False while the call has only an approval, and has not run. */
  readonly hasBegun: boolean;
  /** Another call has the same idempotency key, or has prevented this one. The two count as one. */
  readonly isReplaced: boolean;
  /** It has given an actor a message, which may change the actor's state. */
  readonly callsActor?: boolean;
  /** Its last record, with the outcome of the whole call. */
  readonly effect: EffectRecord;
  /** All its records, in the order in which its code makes them. */
  readonly effects: readonly EffectRecord[];
}

/** What the states of a step's calls depend on, beside their own records. */
export interface StepState {
  readonly tx: StateReader;
  readonly task: string;
  readonly work: WorkState;
  /** The step's code has run to its end. */
  readonly isCommitted: boolean;
  /** The state of a call that has no outcome. */
  readonly unfinished: "running" | "waiting" | "unknown";
  readonly effects: readonly EffectRecord[];
}

export { describeState } from "@triad/protocol/internal";

/** Whether the call has happened, or still may. A model that does not know of it would repeat it. */
export const isStanding = (state: CallState): boolean =>
  state !== "failed" && state !== "refused" && state !== "undone";

export const isInUndo = (state: CallState): boolean => state === "undoing" || state === "undone";

export function readStepState(
  tx: StateReader,
  task: TaskRecord,
  step: number,
  member: number,
  work: WorkState = findWorkState(tx, task),
): StepState {
  const isOpen = work === "active" && task.step?.n === step;
  const { state = "finished" } = (isOpen ? task.step?.members[member] : undefined) ?? {};
  let effects: readonly EffectRecord[] | undefined;
  const isOver = state === "finished" || state === "failed";
  return {
    tx,
    task: task.id,
    work,
    isCommitted: step <= task.steps && hasFinished(tx, task, step, member),
    unfinished: isOver ? "unknown" : state === "assigned" ? "running" : "waiting",
    // Most states follow from one record, and a step may have thousands.
    get effects() {
      effects ??= tx.effects(task.id, step, member);
      return effects;
    },
  };
}

/** An ensemble may decide without some of its members. */
function hasFinished(tx: StateReader, task: TaskRecord, step: number, member: number): boolean {
  if (task.strategy.kind === "single") return true;
  const record = tx.step(task.id, step);
  if (record === undefined) return task.step?.members[member]?.state === "finished";
  return record.members?.[member]?.output !== null;
}

/** The calls of tools, services and agents that one member has made in a step, the oldest first. */
export function readCalls(
  tx: StateReader,
  task: TaskRecord,
  step: number,
  member: number,
): readonly Call[] {
  return listCalls(readStepState(tx, task, step, member));
}

export function listCalls(step: StepState): readonly Call[] {
  return groupRecordsByCall(step.effects).map((effects) => createCall(step, effects));
}

function groupRecordsByCall(effects: readonly EffectRecord[]): readonly EffectRecord[][] {
  const calls: EffectRecord[][] = [];
  // Some models reuse the ids of tool calls, so a record joins a call only if that is still open.
  const openCalls = new Map<string, EffectRecord[]>();
  // The tools with `effect: false` that have returned since the last model call.
  const endedTools = new Map<string, EffectRecord[]>();
  for (const effect of effects) {
    if (kindOf(effect) === "model") endedTools.clear();
    if (!isPartOfCall(effect)) continue;
    const { toolCall } = effect.inTool ?? effect;
    const id = `${getName(effect)} ${toolCall}`;
    const ended = endedTools.get(id);
    if (ended !== undefined && wasAddedByEdit(effect, ended.at(-1))) {
      ended.splice(-1, 0, effect);
      continue;
    }
    const records = openCalls.get(id) ?? [];
    if (records.length === 0) calls.push(records);
    records.push(effect);
    if (toolCall !== undefined && leavesCallOpen(effect)) openCalls.set(id, records);
    else openCalls.delete(id);
    if (effect.toolEnd?.kind === "returned") endedTools.set(id, records);
  }
  return calls;
}

/** A replay runs a finished tool again. Its edited code may stop, or make a call, before its end. */
const wasAddedByEdit = ({ inTool, after }: EffectRecord, end: EffectRecord | undefined): boolean =>
  inTool !== undefined && after !== undefined && after < (end?.seq ?? 0);

const isApproval = (effect: EffectRecord): boolean =>
  effect.toolCall !== undefined && approvedCall(effect) !== undefined;

const isAction = (effect: EffectRecord): boolean =>
  isAgentsDeed(effect) || kindOf(effect) === "browser" || effect.call !== undefined;

const isPartOfCall = (effect: EffectRecord): boolean =>
  effect.undoes === undefined &&
  (isAction(effect) || isApproval(effect) || effect.inTool !== undefined);

const getName = (effect: EffectRecord): string =>
  (effect.inTool ?? approvedCall(effect))?.name ?? calledName(effect);

/** For an approval. The answer is JSON text: `"no"`, or `{"no": …}` with a reason. */
export const isDenied = ({ outcome }: EffectRecord): boolean =>
  outcome !== null && (outcome.kind === "threw" || /^("no"|\{"no":)/.test(outcome.value));

function leavesCallOpen(effect: EffectRecord): boolean {
  // A tool that has thrown may go on in the step's next attempt.
  if (effect.toolEnd?.kind === "returned") return false;
  if (isApproval(effect)) return !isDenied(effect);
  return effect.inTool !== undefined || hasAsked(effect);
}

export function createCall(step: StepState, effects: readonly EffectRecord[]): Call {
  const last = effects.at(-1) as EffectRecord;
  const { inTool, toolEnd } = last;
  const isTool = kindOf(last) === "tool" || kindOf(last) === "browser";
  // The later runs of a tool have the person's answers in their input.
  const firstRun = effects.find((effect) => !isApproval(effect));
  const call = {
    name: getName(last),
    toolCall: (inTool ?? last).toolCall,
    input: (inTool ?? approvedCall(last))?.arguments ?? (isTool ? firstRun?.input : undefined),
    effects,
    isReplaced: isReplaced(step.tx, last),
    callsActor: effects.some(
      (one) => one.call !== undefined && step.tx.task(one.call)?.parent?.isMessage,
    ),
  };
  // An approved tool with `effect: false` may leave no record. If its step is committed, it has
  // run.
  const hasRun = isApproval(last) && last.outcome !== null && !isDenied(last) && step.isCommitted;
  if (inTool !== undefined || toolEnd !== undefined || hasRun) {
    const effect = { ...last, outcome: toolEnd ?? null };
    return {
      ...call,
      effect,
      hasBegun: true,
      state: getStateFromInnerEffects(step, effects, toolEnd),
    };
  }
  const state = isApproval(last) ? getApprovalState(step, last) : getEffectState(step, last);
  return { ...call, effect: last, hasBegun: !isApproval(last), state };
}

function getApprovalState(step: StepState, approval: EffectRecord): CallState {
  if (isDenied(approval)) return "refused";
  // `unknown` means that the step is over, so the call will not be made any more.
  return step.unfinished === "unknown" ? "refused" : "waiting";
}

/** A tool with `effect: false` stands as long as any effect inside it does. */
function getStateFromInnerEffects(
  step: StepState,
  effects: readonly EffectRecord[],
  end: EffectRecord["toolEnd"],
): CallState {
  const innerStates = effects
    .filter((effect) => isAction(effect) && effect.readOnly !== true)
    .map((effect) => getEffectState(step, effect))
    .filter((state) => state !== "failed");
  if (innerStates.length > 0 && innerStates.every(isInUndo))
    return innerStates.includes("undoing") ? "undoing" : "undone";
  if (end?.kind === "returned") return "done";
  if (end?.kind === "threw") return innerStates.length === 0 ? "failed" : "unknown";
  if (innerStates.includes("unknown")) return "unknown";
  // Until level 5, the end of such a tool was not recorded.
  const hasEnded = step.isCommitted && effects.every(({ outcome }) => outcome !== null);
  return hasEnded ? "done" : step.unfinished;
}

/**
 * The state of one call of a tool, a service or an agent, without its approval. The order of the
 * checks matters. A call that will be retried has not failed yet. A call that has certainly changed
 * nothing is `failed`, and has nothing to undo. Otherwise an undo overrides the recorded outcome.
 */
export function getEffectState(step: StepState, record: EffectRecord): CallState {
  const progress = readProgress(record);
  const { decided } = readWrite(step.tx, record);
  if (decided !== undefined) return decided.kind === "threw" ? "failed" : "done";
  const willRetry = progress === "backoff" && step.unfinished !== "unknown" && !record.undone;
  if (willRetry) return step.unfinished;
  const hasThrown = record.outcome?.kind === "threw";
  if (hasThrown && (!hasUnknownTry(record) || record.readOnly)) return "failed";
  const undoState = getUndoState(step, record);
  if (undoState !== undefined) return undoState;
  if (hasThrown || isAnsweredByMessage(record)) return "unknown";
  if (record.outcome !== null) return hasAsked(record) ? step.unfinished : "done";
  // A person is asked whether it has happened.
  return progress === "asked" && isAgentsDeed(record) ? "unknown" : step.unfinished;
}

/** The user has typed a message while a browser tool was open. That text is not the tool's result. */
const isAnsweredByMessage = (record: EffectRecord): boolean =>
  kindOf(record) === "browser" &&
  record.outcome?.kind === "returned" &&
  (record.outcome.body?.head ?? record.outcome.value).startsWith('"');

function getUndoState(step: StepState, record: EffectRecord): "undoing" | "undone" | undefined {
  const { tx } = step;
  if (record.call !== undefined) {
    const called = tx.task(record.call);
    if (called?.parent?.isUndone) return "undone";
    // A called task that had nothing to undo stays completed.
    const isUndone = record.undone && record.outcome !== null;
    return isUndone && called?.status !== "completed" ? "undone" : undefined;
  }
  const { state, undoneIn } = readWrite(tx, record);
  if (state === "undone") return "undone";
  // The step's other undos may wait for a person long after this one has ended.
  const [owner] = undoneIn === undefined ? [] : readPlacedEffects(tx, [undoneIn]);
  if (owner !== undefined) {
    const { task, place, effect } = owner;
    const isUndone = hasUndone(readStepState(tx, task, place.step, place.member), effect);
    return isUndone ? "undone" : "undoing";
  }
  if (!record.undo || step.work !== "undoing" || !holdsWrite(tx, record)) return undefined;
  const isNeeded = listOtherHolders(tx, record).some(
    ({ task }) => task.id !== step.task && needsItsWork(tx, task),
  );
  return isNeeded ? undefined : hasUndone(step, record) ? "undone" : "undoing";
}

/** The inputs of each step's finished undos. */
const undoInputs = new WeakMap<StepState, ReadonlySet<string | undefined>>();

/** An undo names its call in its input (undo-work.ts of the worker). */
function hasUndone(step: StepState, record: EffectRecord): boolean {
  const { n, onDoubt } = record;
  const isFinishedUndo = ({ undoes, state }: EffectRecord): boolean =>
    undoes === "call" && state === "done";
  const inputs =
    undoInputs.get(step) ?? new Set(step.effects.filter(isFinishedUndo).map(({ input }) => input));
  undoInputs.set(step, inputs);
  const isUndoneByHand = inputs.has(String(n));
  // An earlier try under another idempotency key may have happened too, and an undo misses it.
  const hasLostTry = hasUnknownTry(record) && onDoubt === "repeat";
  return isUndoneByHand || (inputs.has(JSON.stringify({ effect: n })) && !hasLostTry);
}
