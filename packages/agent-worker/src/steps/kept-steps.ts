/**
 * Keeps suspended steps in a thread's memory while they wait for subagents, people or times.
 * A step that is found here resumes without a replay. A kept step holds no slot and has no timeout
 * running, and losing it costs only the time of a replay.
 */
import { getHeapStatistics } from "node:v8";
import { type DispatchHead, TriadError } from "@triad/protocol";
import type { StepTurn } from "./turn/turn.ts";

const STEPS_DEFAULT = 128;
/**
 * Kept steps expire, because a thread is not told when a waiting task has ended. After such a long
 * wait, a replay adds little.
 */
const KEPT_MS = 300_000;
/**
 * The size of a step's variables is unknown, so all steps are dropped when the heap is this full.
 */
const HEAP_SHARE_MAX = 0.6;

const getKey = ({ task, step, member }: DispatchHead): string => `${task} ${step} ${member}`;

/** @throws TriadError TRIAD_CONFIG_INVALID */
export function readKeptStepsMax({ TRIAD_KEPT_STEPS: text }: NodeJS.ProcessEnv): number {
  if (text === undefined || text === "") return STEPS_DEFAULT;
  if (/^\d+$/.test(text)) return Number(text);
  const message = `TRIAD_KEPT_STEPS must be a whole number, not "${text}"`;
  throw new TriadError("TRIAD_CONFIG_INVALID", message);
}

export class KeptSteps {
  /** The oldest first. */
  private readonly steps = new Map<string, { readonly turn: StepTurn; readonly atMs: number }>();
  private readonly stepsMax: number;
  private readonly nowMs: () => number;

  constructor(stepsMax: number, nowMs: () => number) {
    this.stepsMax = stepsMax;
    this.nowMs = nowMs;
  }

  /** Returns whether the step is kept. */
  keep(head: DispatchHead, turn: StepTurn): boolean {
    if (!turn.canBeKept) return false;
    this.steps.set(getKey(head), { turn, atMs: this.nowMs() });
    this.evict();
    return this.steps.has(getKey(head));
  }

  take(head: DispatchHead): StepTurn | undefined {
    const kept = this.steps.get(getKey(head));
    this.steps.delete(getKey(head));
    return kept?.turn;
  }

  /** Call this now and then. */
  evict(): void {
    if (this.steps.size === 0) return;
    const { used_heap_size: used, heap_size_limit: limit } = getHeapStatistics();
    if (used > limit * HEAP_SHARE_MAX) this.steps.clear();
    for (const [key, { atMs }] of this.steps) {
      if (this.steps.size <= this.stepsMax && this.nowMs() - atMs < KEPT_MS) return;
      this.steps.delete(key);
    }
  }
}
