/**
 * Lists what a task has done: its tool calls and those of its subagents, each with its state.
 * Models get this as a summary, such as "refund (done), mail (done, 2 times)", so that they don't
 * repeat a call.
 *
 * The calls are read from the journal records (effects) of each step. A long command would block
 * the cluster, so a search has a limit, and leaves out the oldest calls.
 */

import { CHECK_STEP, isAgentsDeed, kindOf } from "@triad/protocol";
import type { TaskRecord } from "../records/records.ts";
import type { StateReader } from "../store/state-reader.ts";
import { listUndoableSteps } from "../store/step-index.ts";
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
import { countMembers } from "./members.ts";
import { findMember } from "./undoable.ts";
import { findWorkState, getCalledState, type WorkState } from "./work-states.ts";

export interface FoundCall extends Call {
  /** Unique among the calls of the task with which the search began. */
  readonly id: string;
  readonly task: TaskRecord;
  readonly step: number;
  readonly member: number;
  /** The calls of agents that have led to it, the outermost first. */
  readonly callers: readonly FoundCall[];
}

/** The steps and effects that one search reads. */
export const READS_MAX = 512;
/** The steps with an undo that are read first, however long ago they were. */
const UNDO_STEPS_MAX = 64;
/** The pairs of a name and a state in one summary. */
const KINDS_LISTED = 24;

export class CallSearch {
  private readonly tx: StateReader;
  reads = 0;

  constructor(tx: StateReader) {
    this.tx = tx;
  }

  /** False if the limit was reached, so that older calls may be missing. */
  get isComplete(): boolean {
    return this.reads <= READS_MAX;
  }

  /** The oldest call comes first. */
  find(
    task: TaskRecord,
    work: WorkState = findWorkState(this.tx, task),
    callers: readonly FoundCall[] = [],
  ): readonly FoundCall[] {
    const steps = new Map<number, readonly FoundCall[]>();
    for (const step of this.listSteps(task)) {
      if (steps.has(step)) continue;
      if (++this.reads > READS_MAX) break;
      const members = Array.from({ length: countMembers(task) }, (_, member) =>
        this.findInStep(task, step, member, work, callers),
      );
      steps.set(step, members.flat());
    }
    return [...steps].sort(([a], [b]) => a - b).flatMap(([, calls]) => calls);
  }

  findInStep(
    task: TaskRecord,
    step: number,
    member: number,
    work: WorkState,
    callers: readonly FoundCall[] = [],
  ): readonly FoundCall[] {
    const state = readStepState(this.tx, task, step, member, work);
    const prefix = task.parent === undefined ? "" : `${task.id} `;
    const locate = (call: Call, suffix = ""): FoundCall => {
      const id = `${prefix}${step}.${member}.${call.effects[0]?.n}${suffix}`;
      return { ...call, id, task, step, member, callers };
    };
    const newestFirst = listCalls(state)
      .toReversed()
      .map((call) => {
        this.reads += call.effects.length;
        const found = locate(call);
        const parts = listUndoneParts(state, call).map((part) => locate(part, " inside"));
        return [found, ...parts, ...this.findCalled(found, work)];
      });
    return newestFirst.reverse().flat();
  }

  private findCalled(caller: FoundCall, work: WorkState): readonly FoundCall[] {
    return caller.effects.flatMap(({ call }) => {
      const called = call === undefined || !this.isComplete ? undefined : this.tx.task(call);
      if (called === undefined) return [];
      const calledWork = getCalledState(called, caller.task, work);
      return this.find(called, calledWork, [...caller.callers, caller]);
    });
  }

  private *listSteps(task: TaskRecord): Generator<number> {
    const last = task.steps + 1;
    let left = UNDO_STEPS_MAX;
    for (const step of listUndoableSteps(this.tx, task, last, "newestFirst", ["steps", "undone"])) {
      if (step === CHECK_STEP || left-- === 0) break;
      yield step;
    }
    for (let step = last; step > 0; step--) yield step;
  }
}

/** Of a tool with `effect: false`, some effects may be undone while the others stay done. */
function listUndoneParts(step: StepState, { state, effects }: Call): readonly Call[] {
  if (isInUndo(state)) return [];
  return effects.flatMap(({ inTool, toolEnd: _, ...effect }) => {
    if (inTool === undefined || effect.call !== undefined) return [];
    const own = getEffectState(step, effect);
    const part = { name: effect.name, toolCall: undefined, input: undefined, hasBegun: true };
    return isInUndo(own) ? { ...part, state: own, effect, effects: [effect] } : [];
  });
}

/** The agent that has made the call. Empty if that is not known. */
export function findAgent(tx: StateReader, { task, step, member }: FoundCall): string {
  const stopped = task.undoing?.step ?? task.step ?? task.failedStep ?? null;
  const open = step > task.steps ? stopped : null;
  return findMember(tx, { ...task, step: open }, step, member)?.agent ?? "";
}

export const isAgentCall = ({ effect }: Call): boolean =>
  effect.call !== undefined && effect.inTool === undefined;

/** Whether a repeat has taken over this call's idempotency key. The two then count as one call. */
export const isSuperseded = ({ effect }: Call): boolean => effect.isSuperseded === true;

/** Whether the call may have changed something outside, or still may. */
export const hasLastingEffect = (call: Call): boolean =>
  isStanding(call.state) &&
  !isAgentCall(call) &&
  !isSuperseded(call) &&
  (!call.hasBegun || call.effects.some(mayAct));

const mayAct = (effect: Call["effect"]): boolean =>
  effect.readOnly !== true &&
  (isAgentsDeed(effect) || kindOf(effect) === "browser" || effect.state === "asked");

export const describeCallState = ({ state, hasBegun }: Call): string =>
  state === "waiting" && !hasBegun ? "not called yet" : describeState(state);

/** Only names and states, such as `refund (done), mail (done, 2 times)`. Empty without calls. */
export function summarizeCalls(calls: readonly Call[], isComplete: boolean): string {
  const counts = new Map<string, number>();
  for (const call of calls) {
    const words = `${call.name} (${describeCallState(call)}`;
    counts.set(words, (counts.get(words) ?? 0) + 1);
  }
  const listed = [...counts]
    .slice(-KINDS_LISTED)
    .map(([words, count]) => (count === 1 ? `${words})` : `${words}, ${count} times)`));
  const isWhole = isComplete && counts.size <= KINDS_LISTED;
  return [...listed, ...(isWhole ? [] : ["perhaps others that are not listed"])].join(", ");
}

/**
 * What a caller learns with a subagent's answer. Empty if none of its calls has a lasting effect.
 */
export function reportToCaller(tx: StateReader, called: TaskRecord): string {
  const search = new CallSearch(tx);
  const summary = summarizeCalls(search.find(called).filter(hasLastingEffect), search.isComplete);
  return summary === ""
    ? ""
    : `Called agents have made these calls, which are not undone: ${summary}.`;
}
