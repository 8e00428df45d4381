/** Reads from the records of level 10 whether a value of a fact is undone, or may still be. */
import type { State } from "./state.ts";

export interface Task {
  readonly id: string;
  readonly conversation: string;
  readonly status: string;
  readonly user?: string;
  readonly parent?: { readonly task: string };
  readonly undoing?: object;
  readonly keepsWork?: true;
  readonly isIndexed?: true;
}

interface Effect {
  readonly n: number;
  readonly name: string;
  readonly kind?: string;
  readonly state: string;
  readonly question: string | null;
  readonly outcome: { readonly facts?: object } | null;
  readonly changedFacts?: {
    readonly names: readonly string[];
    readonly effects: readonly number[];
  };
  readonly call?: string;
  readonly undo?: true;
  readonly undoneBy?: object;
  readonly undone?: true;
  readonly undoes?: string;
  readonly doubt?: true;
}

interface UndoPage {
  readonly steps: readonly number[];
  readonly undone: readonly number[];
}

/** `undo` is 0 if the value is undone already, and 1 if the next undo of its task removes it. */
export type Marker = (
  source: { readonly task: string; readonly step: number },
  name: string,
) => { readonly undo?: number; readonly isMixed?: true };

const EXTERNAL_KINDS = ["tool", "effect", "message", "poll", "listing"];
/** Up to level 3, only its name says that an effect has called nothing outside. */
const INTERNAL_NAMES = ["generate", "model", "turn.embed", "turn.compare", "needsApproval"];

export const readTask = (state: State, id: string | undefined): Task | undefined =>
  id === undefined ? undefined : (state.get(`task/${id}`) as Task | undefined);

/** Whether neither the task nor a caller can undo its work. */
export function isFinal(state: State, { status, keepsWork, parent }: Task): boolean {
  const caller = readTask(state, parent?.task);
  const isOver = status === "completed" || (status === "cancelled" && keepsWork === true);
  return isOver && (caller === undefined || isFinal(state, caller));
}

const isExternal = ({ call, kind, name, question }: Effect): boolean =>
  call !== undefined ||
  (kind === undefined
    ? question === null && !INTERNAL_NAMES.includes(name)
    : EXTERNAL_KINDS.includes(kind));

export function createMarker(state: State): Marker {
  const indexes = new Map<string, UndoPage>();
  const readIndex = (task: string): UndoPage => {
    if (!indexes.has(task)) {
      const pages = [...state.list(`undos/${task}/`).values()] as UndoPage[];
      const [steps, undone] = [
        pages.flatMap((one) => one.steps),
        pages.flatMap((one) => one.undone),
      ];
      indexes.set(task, { steps, undone });
    }
    return indexes.get(task)!;
  };
  const hasUndo = (effect: Effect): boolean => {
    if (effect.undoes !== undefined || (effect.state === "failed" && !effect.doubt)) return false;
    if ((effect.undo ?? effect.undoneBy) !== undefined) return true;
    const { steps, undone } = effect.call ? readIndex(effect.call) : { steps: [], undone: [] };
    return steps.length + undone.length > 0;
  };

  return ({ task: id, step }, name) => {
    const task = step === 0 ? undefined : readTask(state, id);
    if (task === undefined || isFinal(state, task)) return {};
    // While an undo is postponed, it has not reverted the facts yet.
    const isUndoing = task.undoing !== undefined && state.get(`postponed/${id}`) === undefined;
    const prefix = `effect/${id}/${String(step).padStart(16, "0")}/`;
    const effects = [...state.list(prefix).values()] as Effect[];
    if (!effects.some(isExternal)) {
      // Such a step's facts go with the work of any step before it.
      const { steps, undone } = readIndex(id);
      if (steps.some((n) => n < step)) return { undo: isUndoing ? 0 : 1 };
      const hasStopped = isUndoing || task.status === "failed" || task.status === "cancelled";
      return hasStopped && undone.some((n) => n < step) ? { undo: 0 } : {};
    }

    const setters = effects.flatMap((effect) => {
      const { outcome, changedFacts } = effect;
      if (Object.hasOwn(outcome?.facts ?? {}, name)) return [[effect]];
      const inner = changedFacts?.names.includes(name) ? changedFacts.effects : [];
      const calls = effects.filter((one) => inner.includes(one.n) && isExternal(one));
      return calls.length === 0 ? [] : [calls];
    });
    const undoable = (setters.length > 0 ? setters.flat() : effects).filter(hasUndo);
    if (undoable.length === 0) return {};
    if (isUndoing || undoable.every(({ undone }) => undone)) return { undo: 0 };
    return { undo: 1, ...(setters.some((calls) => !calls.some(hasUndo)) && { isMixed: true }) };
  };
}
