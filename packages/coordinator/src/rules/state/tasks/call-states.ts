/**
 * Finds the calls that stand: they have begun, and have neither failed nor been undone. A model
 * that does not know of such a call would make it again.
 */
import { approvedCall, calledName, hasOnlyAsked, isAgentsDeed, kindOf } from "@triad/protocol";
import type { EarlierCall } from "../records/effect-records.ts";
import type { EffectRecord, TaskRecord } from "../records/records.ts";
import type { StateReader } from "../store/state-reader.ts";

export type CallState = EarlierCall["state"];

export interface StandingCall {
  readonly task: TaskRecord;
  readonly agent: string;
  readonly name: string;
  readonly state: CallState;
  /** With `inTool`, this is the tool's first effect, whose input and result no model may get. */
  readonly effect: EffectRecord;
}

/** The steps and effects that one search reads. */
const READS_MAX = 512;
/** The pairs of a name and a state in one summary. */
const KINDS_LISTED = 24;

const STATE_WORDS: Readonly<Record<CallState, string>> = {
  done: "done",
  waiting: "begun, and waits",
  unknown: "outcome unknown, it may have happened",
};

export const describeState = (state: CallState): string => STATE_WORDS[state];

/**
 * Undefined if the call does not stand.
 * @param isStopping the task is about to be cancelled, so its undo has not begun yet
 */
export function getCallState(
  task: TaskRecord,
  step: number,
  effect: EffectRecord,
  isStopping = false,
): CallState | undefined {
  const { outcome, undo, undone, undoes, isSuperseded, inTool, doubt } = effect;
  const willUndo = isStopping || task.undoing !== undefined;
  if (undone || undoes !== undefined || isSuperseded || (undo && willUndo)) return undefined;
  const unfinished = task.step?.n === step && !willUndo ? "waiting" : "unknown";
  if (outcome?.kind === "threw") return doubt === true ? "unknown" : undefined;
  if (outcome === null)
    return effect.state === "asked" && isAgentsDeed(effect) ? "unknown" : unfinished;
  const hasReturned = inTool === undefined ? !hasOnlyAsked(outcome.value) : step <= task.steps;
  return hasReturned ? "done" : unfinished;
}

/** A tool that asks a person ends its effect with the question, and goes on in a later one. */
export function isContinued(
  { n, name, toolCall, outcome }: EffectRecord,
  effects: readonly EffectRecord[],
): boolean {
  if (outcome?.kind !== "returned" || !hasOnlyAsked(outcome.value)) return false;
  return effects.some((later) => later.n > n && later.name === name && later.toolCall === toolCall);
}

/** As `getCallState`, for any effect of a step. */
function findState(
  task: TaskRecord,
  step: number,
  effect: EffectRecord,
  effects: readonly EffectRecord[],
  isStopping: boolean,
): CallState | undefined {
  const { n, toolCall, outcome, inTool, readOnly } = effect;
  if (approvedCall(effect) !== undefined) {
    // The approval stands for its call until that begins.
    const goesOn = task.step?.n === step && !isStopping;
    const isRefused = outcome?.kind === "returned" && /^("no"|\{"no":)/.test(outcome.value);
    const hasBegun = effects.some(
      (later) => later.n > n && (later.inTool ?? later).toolCall === toolCall,
    );
    return goesOn && !isRefused && !hasBegun ? "waiting" : undefined;
  }
  const waitsInTool = inTool !== undefined && effect.state === "asked";
  const acts = isAgentsDeed(effect) || kindOf(effect) === "browser" || waitsInTool;
  if (!acts || readOnly === true || isContinued(effect, effects)) return undefined;
  return getCallState(task, step, effect, isStopping);
}

/** Goes through tasks and those that they have called. All its searches share one limit. */
export class CallSearch {
  private readonly tx: StateReader;
  private readsLeft = READS_MAX;

  constructor(tx: StateReader) {
    this.tx = tx;
  }

  /** False if the limit was reached, so that older calls may be missing. */
  get isComplete(): boolean {
    return this.readsLeft >= 0;
  }

  /**
   * The calls that may have changed something, the oldest first.
   * @param isStopping its caller has ended early, so it is cancelled and undone too
   */
  find(id: string, isStopping = false): readonly StandingCall[] {
    const task = this.tx.task(id);
    if (task === undefined) return [];
    const members = task.strategy.kind === "ensemble" ? task.strategy.agents : 1;
    const calls: StandingCall[] = [];
    for (let step = task.steps + 1; step > 0 && --this.readsLeft >= 0; step--)
      for (let member = 0; member < members; member++)
        calls.unshift(
          ...this.findInStep(task, step, member, isStopping || task.undoing !== undefined),
        );
    return calls;
  }

  private *findInStep(
    task: TaskRecord,
    step: number,
    member: number,
    isStopping: boolean,
  ): Generator<StandingCall> {
    const effects = this.tx.effects(task.id, step, member);
    this.readsLeft -= effects.length;
    const enclosingCalls = new Set<string>();
    for (const effect of effects) {
      const { call, inTool, undoes } = effect;
      if (call !== undefined && undoes === undefined) yield* this.find(call, isStopping);
      const state = findState(task, step, effect, effects, isStopping);
      if (state === undefined || (inTool !== undefined && enclosingCalls.has(inTool.toolCall)))
        continue;
      if (inTool !== undefined) enclosingCalls.add(inTool.toolCall);
      const { agent } =
        this.tx.step(task.id, step) ??
        (task.undoing?.step ?? task.step ?? task.failedStep)?.members[member] ??
        {};
      yield {
        task,
        agent: agent ?? "",
        name: (inTool ?? approvedCall(effect))?.name ?? calledName(effect),
        state,
        effect,
      };
    }
  }

  /** Only names and states, such as `refund (done), mail (done, 2 times)`. Empty without calls. */
  summarize(calls: readonly StandingCall[]): string {
    const counts = new Map<string, number>();
    for (const { name, state } of calls) {
      const words = `${name} (${describeState(state)}`;
      counts.set(words, (counts.get(words) ?? 0) + 1);
    }
    const listed = [...counts]
      .slice(-KINDS_LISTED)
      .map(([words, count]) => (count === 1 ? `${words})` : `${words}, ${count} times)`));
    const isWhole = this.isComplete && counts.size <= KINDS_LISTED;
    return [...listed, ...(isWhole ? [] : ["perhaps others that are not listed"])].join(", ");
  }

  /**
   * What a caller learns of the calls of the agents that it has called. Empty if there are none.
   */
  reportToCaller(calls: readonly StandingCall[]): string {
    const summary = this.summarize(calls);
    return summary === ""
      ? ""
      : `Called agents have made these calls, which are not undone: ${summary}.`;
  }
}

/** The recorded result of a tool, as JSON text. Other effects are hidden from models. */
export function readToolResult(effect: EffectRecord): string | undefined {
  const { outcome, inTool } = effect;
  if (
    kindOf(effect) !== "tool" ||
    inTool !== undefined ||
    outcome?.kind !== "returned" ||
    hasOnlyAsked(outcome.value)
  )
    return undefined;
  return outcome.body === undefined ? outcome.value : `${outcome.body.head}…`;
}
