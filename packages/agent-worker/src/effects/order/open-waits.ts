/**
 * Tracks what a step's code awaits from the cluster: subagents, questions and sleeps. When the code
 * has nothing else to do, the step is suspended. If its thread keeps the suspended code in memory,
 * their results are delivered here, without a replay.
 */
import type { Dispatch, JournalEntry } from "@triad/protocol";
import { never } from "./phase.ts";
import type { StepActivity } from "./step-activity.ts";

export class OpenWaits {
  /** The open calls of subagents, by the numbers of their records. */
  private readonly calls = new Map<number, (answer: JournalEntry) => void>();
  /**
   * The open questions and sleeps, by their numbers. A question whose answer needs a replay has no
   * resolver.
   */
  private readonly questions = new Map<number, ((end?: JournalEntry) => void) | undefined>();
  /** Sleeps whose time came while the step was suspended. */
  private readonly overdue: number[] = [];
  private isSuspended = false;
  private readonly pendingSuspensions = new Set<"question" | "subagent">();
  private readonly activity: StepActivity;
  private readonly suspend: () => void;
  private readonly isWaitAhead: () => boolean;

  /** @param isWaitAhead whether a tool has yet to reach an open wait, which a suspension would withdraw */
  constructor(activity: StepActivity, suspend: () => void, isWaitAhead: () => boolean) {
    this.isWaitAhead = isWaitAhead;
    this.activity = activity;
    this.suspend = suspend;
  }

  get hasCalls(): boolean {
    return this.calls.size > 0;
  }

  /**
   * Waits for a subagent. This stays pending for ever, unless the suspended step is kept in memory.
   */
  awaitAnswer(n: number): Promise<JournalEntry> {
    void this.suspendWhenIdle("subagent");
    return new Promise((resolve) => this.calls.set(n, resolve));
  }

  /** Whether the code awaits something that can be delivered without a replay. */
  get canResume(): boolean {
    return this.hasCalls || [...this.questions.values()].some((end) => end !== undefined);
  }

  /** The numbers of the open questions and sleeps. */
  get asks(): readonly number[] {
    return [...this.questions.keys()];
  }

  /** Waits for an operator's decision about a call. Only a replay can carry it out. */
  awaitDecision(n: number): Promise<never> {
    this.questions.set(n, undefined);
    void this.suspendWhenIdle("question");
    return never();
  }

  /**
   * Waits for an answer, a signal or the end of a sleep. Returns the cluster's record, or undefined
   * if `timer` has ended a sleep in a running step.
   */
  awaitRecord(n: number, timer: Promise<unknown>): Promise<JournalEntry | undefined> {
    void timer.then(() => (this.isSuspended ? this.overdue.push(n) : this.endWait(n)));
    void this.suspendWhenIdle("question");
    return new Promise((resolve) => this.questions.set(n, resolve));
  }

  private endWait(n: number, record?: JournalEntry): void {
    this.questions.get(n)?.(record);
    this.questions.delete(n);
  }

  /** Whether all new results can be delivered without a replay. */
  canDeliver({ effects = [], openEffects = [] }: Dispatch): boolean {
    const known = new Set([...effects, ...openEffects].map(({ n }) => n));
    const isAwaited = (n: number): boolean =>
      this.calls.has(n) || this.questions.get(n) !== undefined;
    return (
      effects.length > 0 &&
      effects.every(({ n, again }) => isAwaited(n) && again !== true) &&
      this.asks.every((n) => known.has(n))
    );
  }

  /** @param answers in the order of the log */
  deliver(answers: readonly JournalEntry[]): void {
    this.isSuspended = false;
    for (const answer of answers) {
      this.calls.get(answer.n)?.(answer);
      this.calls.delete(answer.n);
      this.endWait(answer.n, answer);
    }
    for (const n of this.overdue.splice(0)) this.endWait(n);
    if (this.questions.size > 0) void this.suspendWhenIdle("question");
    else this.activity.ignoreBackoffs(false);
    if (this.hasCalls) void this.suspendWhenIdle("subagent");
  }

  private async suspendWhenIdle(reason: "question" | "subagent"): Promise<void> {
    this.activity.noteActivity();
    if (this.pendingSuspensions.has(reason)) return;
    this.pendingSuspensions.add(reason);
    await this.activity.untilIdleAfterTools(reason, this.isWaitAhead);
    this.pendingSuspensions.delete(reason);
    if ((reason === "question" ? this.questions : this.calls).size === 0) return;
    this.isSuspended = true;
    this.suspend();
  }
}
