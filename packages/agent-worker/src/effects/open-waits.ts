/**
 * What a step's code awaits from the cluster: called agents, questions and sleeps. When the code has
 * nothing else to do, the step is suspended. If its thread keeps it, answers of agents arrive here.
 */
import type { Dispatch, JournalEntry } from "@triad/protocol";
import type { StepActivity } from "./step-activity.ts";

export class OpenWaits {
  /** Both by the numbers of their effects. */
  private readonly calls = new Map<number, (answer: JournalEntry) => void>();
  private readonly questions = new Set<number>();
  private readonly watched = new Set<"question" | "subagent">();
  private readonly activity: StepActivity;
  private readonly suspend: () => void;

  constructor(activity: StepActivity, suspend: () => void) {
    this.activity = activity;
    this.suspend = suspend;
  }

  get hasCalls(): boolean {
    return this.calls.size > 0;
  }

  /** Stays pending for ever unless the step is kept. */
  awaitAnswer(n: number): Promise<JournalEntry> {
    void this.suspendWhenIdle("subagent");
    return new Promise((resolve) => this.calls.set(n, resolve));
  }

  /** The question or sleep is open until `end` resolves. */
  async awaitQuestion(n: number, end: Promise<unknown>): Promise<void> {
    this.questions.add(n);
    void this.suspendWhenIdle("question");
    await end;
    this.questions.delete(n);
  }

  /** Whether only agents have answered. A person's answer also changes what the step sees. */
  canDeliver({ effects = [], openEffects = [] }: Dispatch): boolean {
    const stillOpen = new Set(openEffects.map(({ n }) => n));
    return (
      effects.length > 0 &&
      effects.every(({ n, again }) => this.calls.has(n) && again !== true) &&
      [...this.questions].every((n) => stillOpen.has(n))
    );
  }

  /** @param answers in the order of the log */
  deliver(answers: readonly JournalEntry[]): void {
    for (const answer of answers) {
      this.calls.get(answer.n)?.(answer);
      this.calls.delete(answer.n);
    }
    if (this.questions.size > 0) void this.suspendWhenIdle("question");
    if (this.hasCalls) void this.suspendWhenIdle("subagent");
  }

  private async suspendWhenIdle(rank: "question" | "subagent"): Promise<void> {
    this.activity.noteMove();
    if (this.watched.has(rank)) return;
    this.watched.add(rank);
    await this.activity.untilIdle(rank);
    this.watched.delete(rank);
    if ((rank === "question" ? this.questions : this.calls).size > 0) this.suspend();
  }
}
