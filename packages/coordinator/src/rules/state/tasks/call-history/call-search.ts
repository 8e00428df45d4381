/**
 * Lists what a task has done: its tool calls and those of its subagents, each with its state.
 * Models get this as a summary, such as "refund (done), mail (done, 2 times)", so that they don't
 * repeat a call.
 *
 * The calls are read from the journal records (effects) of each step. A long command would block
 * the cluster, so a search has a limit, and leaves out the oldest calls.
 */

import { CHECK_STEP, isAgentsDeed, kindOf, parsedJson } from "@triad/protocol";
import { CALL_REPORT_START } from "@triad/protocol/internal";
import { isReplaced } from "../../ledger/holders.ts";
import type { TaskRecord } from "../../records/records.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { listUndoableSteps } from "../../store/undo-index.ts";
import { countMembers } from "../execution/members.ts";
import { findMember } from "../undo/undoable.ts";
import {
  type Call,
  describeState,
  getEffectState,
  isInUndo,
  isStanding,
  listCalls,
  readStepState,
  type StepState,
} from "./call-states.ts";
import { findWorkState, getCalledState, type WorkState } from "./work-states.ts";

export interface FoundCall extends Call {
  /** Unique among the calls of the task with which the search began. */
  readonly id: string;
  readonly task: TaskRecord;
  readonly step: number;
  /** Which agent of an ensemble has made it, from 0. Without an ensemble it is 0. */
  readonly member: number;
  /** The calls of agents that have led to it, the outermost first. */
  readonly callers: readonly FoundCall[];
  /** For an effect that is undone inside a tool whose other effects stay: the call of that tool. */
  readonly partOf: FoundCall | undefined;
}

/** The maximum number of steps and effects that one search reads. */
export const READS_MAX = 512;
/** Up to this many steps with an undo are read first, however old they are. */
const UNDO_STEPS_MAX = 64;
/** The maximum number of entries, each a name with a state, in one summary. */
const SUMMARY_ENTRIES_MAX = 24;

export class CallSearch {
  private readonly tx: StateReader;
  /** The steps and effects read so far, including those of subagents. */
  reads = 0;

  constructor(tx: StateReader) {
    this.tx = tx;
  }

  /** False if the limit was reached, so that older calls may be missing. */
  get isComplete(): boolean {
    return this.reads <= READS_MAX;
  }

  /**
   * The calls of the task and its subagents, the oldest first.
   * @param workState whether the task is active, has stopped, or is being undone. A call's state
   * depends on it: one without a result may be running in an active task, but is unknown in a
   * stopped one
   */
  find(
    task: TaskRecord,
    workState: WorkState = findWorkState(this.tx, task),
    callers: readonly FoundCall[] = [],
  ): readonly FoundCall[] {
    const callsByStep = new Map<number, readonly FoundCall[]>();
    for (const step of this.listSteps(task)) {
      if (callsByStep.has(step)) continue;
      if (++this.reads > READS_MAX) break;
      const callsByMember = Array.from({ length: countMembers(task) }, (_, member) =>
        this.findInStep(task, step, member, workState, callers),
      );
      callsByStep.set(step, callsByMember.flat());
    }
    return [...callsByStep].sort(([a], [b]) => a - b).flatMap(([, calls]) => calls);
  }

  findInStep(
    task: TaskRecord,
    step: number,
    member: number,
    workState: WorkState,
    callers: readonly FoundCall[] = [],
  ): readonly FoundCall[] {
    const stepState = readStepState(this.tx, task, step, member, workState);
    const idPrefix = task.parent === undefined ? "" : `${task.id} `;
    const locate = (call: Call, partOf?: FoundCall): FoundCall => {
      const suffix = partOf === undefined ? "" : " inside";
      const id = `${idPrefix}${step}.${member}.${call.effects[0]?.n}${suffix}`;
      return { ...call, id, task, step, member, callers, partOf };
    };
    // The newest subagents are searched first, so that the limit cuts off the oldest.
    const newestFirst = listCalls(stepState)
      .toReversed()
      .map((call) => {
        this.reads += call.effects.length;
        const locatedCall = locate(call);
        const parts = listUndoneParts(stepState, call).map((part) => locate(part, locatedCall));
        return [locatedCall, ...parts, ...this.findSubagentCalls(locatedCall, workState)];
      });
    return newestFirst.reverse().flat();
  }

  private findSubagentCalls(caller: FoundCall, workState: WorkState): readonly FoundCall[] {
    return caller.effects.flatMap(({ call: calledTaskId }) => {
      const calledTask =
        calledTaskId === undefined || !this.isComplete ? undefined : this.tx.task(calledTaskId);
      // An actor's own calls are no business of its callers.
      if (calledTask === undefined || calledTask.parent?.isMessage) return [];
      const calledWorkState = getCalledState(calledTask, caller.task, workState);
      return this.find(calledTask, calledWorkState, [...caller.callers, caller]);
    });
  }

  /** The order of the search: steps with an undo, then all from the newest. Some come twice. */
  private *listSteps(task: TaskRecord): Generator<number> {
    const openStep = task.steps + 1;
    let undoStepsLeft = UNDO_STEPS_MAX;
    for (const step of listUndoableSteps(this.tx, task, openStep, "newestFirst", [
      "steps",
      "undone",
    ])) {
      // CHECK_STEP is step 0, which only runs the input guardrails.
      if (step === CHECK_STEP || undoStepsLeft-- === 0) break;
      yield step;
    }
    for (let step = openStep; step > 0; step--) yield step;
  }
}

/**
 * A tool with `effect: false` records each effect inside it (`inTool`). Some may be undone while
 * the tool's call stays done. Those are listed as calls of their own.
 */
function listUndoneParts(step: StepState, { state, effects }: Call): readonly Call[] {
  if (isInUndo(state)) return [];
  return effects.flatMap(({ inTool, toolEnd: _, ...effect }) => {
    if (inTool === undefined || effect.call !== undefined) return [];
    const partState = getEffectState(step, effect);
    const part = { name: effect.name, toolCall: undefined, input: undefined, hasBegun: true };
    if (!isInUndo(partState)) return [];
    const replaced = isReplaced(step.tx, effect);
    return { ...part, state: partState, isReplaced: replaced, effect, effects: [effect] };
  });
}

/** The agent that has made the call. Empty if that is not known. */
export function findAgent(tx: StateReader, { task, step, member }: FoundCall): string {
  // A step that was not committed has no record. The task keeps it in one of these fields.
  const unfinishedStep = task.undoing?.step ?? task.step ?? task.failedStep ?? null;
  const openStep = step > task.steps ? unfinishedStep : null;
  return findMember(tx, { ...task, step: openStep }, step, member)?.agent ?? "";
}

/** Whether it calls a subagent directly. `effect.call` is the id of the subagent's task. */
export const isAgentCall = ({ effect }: Call): boolean =>
  effect.call !== undefined && effect.inTool === undefined;

/** Whether the call may have changed something outside, or still may. */
export const hasLastingEffect = (call: Call): boolean =>
  isStanding(call.state) && !call.isReplaced && mayChangeSomething(call);

/** Whether the call is of a kind that may change something outside, regardless of its state. */
export const mayChangeSomething = (call: Call): boolean =>
  call.callsActor === true || (!isAgentCall(call) && (!call.hasBegun || call.effects.some(mayAct)));

/**
 * Whether the effect may change something outside: a call of a tool or a service, or an open
 * question, which may still lead to such a call.
 */
const mayAct = (effect: Call["effect"]): boolean =>
  effect.readOnly !== true &&
  (isAgentsDeed(effect) || kindOf(effect) === "browser" || effect.state === "asked");

export const describeCallState = ({ state, hasBegun }: Call): string =>
  state === "waiting" && !hasBegun ? "not called yet" : describeState(state);

interface SummaryLimits {
  readonly entriesMax: number;
  readonly lengthMax: number;
}

/** Only names and states, such as `refund (done), mail (done, 2 times)`. Empty without calls. */
export function summarizeCalls(
  calls: readonly Call[],
  isComplete: boolean,
  { entriesMax, lengthMax }: SummaryLimits = {
    entriesMax: SUMMARY_ENTRIES_MAX,
    lengthMax: Number.POSITIVE_INFINITY,
  },
): string {
  const counts = new Map<string, number>();
  for (const call of calls) {
    const description = `${call.name} (${describeCallState(call)}`;
    counts.set(description, (counts.get(description) ?? 0) + 1);
  }
  const entries = [...counts]
    .slice(-entriesMax)
    .map(([description, count]) =>
      count === 1 ? `${description})` : `${description}, ${count} times)`,
    );
  while (entries.join(", ").length > lengthMax) entries.shift();
  const listsAllCalls = isComplete && counts.size === entries.length;
  return [...entries, ...(listsAllCalls ? [] : ["perhaps others that are not listed"])].join(", ");
}

/**
 * What a caller learns with a subagent's answer. Empty if none of its calls has a lasting effect.
 */
export function reportToCaller(tx: StateReader, called: TaskRecord): string {
  if (called.parent?.isMessage) return "";
  const search = new CallSearch(tx);
  const calls = search.find(called);
  const summary = summarizeCalls(calls.filter(hasLastingEffect), search.isComplete);
  if (summary === "") return "";

  const report = `${CALL_REPORT_START} ${summary}.`;
  const parts = calls.filter(({ partOf, state }) => partOf !== undefined && state === "undone");
  return parts.length > 0
    ? `${report} Only these parts of them are undone: ${summarizeCalls(parts, true)}.`
    : report;
}

/** Finds the text of `reportToCaller` in the result or the error of a call. Empty if it has none. */
export function readCallReport(call: Call): string {
  const { outcome } = call.effect;
  if (!isAgentCall(call) || outcome === null) return "";
  if (outcome.kind === "threw") {
    const lastLine = outcome.error.message.split("\n").at(-1) ?? "";
    return lastLine.startsWith(CALL_REPORT_START) ? lastLine : "";
  }
  const result = parsedJson(outcome.value) as { readonly callReport?: string } | undefined;
  return result?.callReport ?? "";
}
