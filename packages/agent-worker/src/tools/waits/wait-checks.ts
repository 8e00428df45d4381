/**
 * Detects two mistakes that would otherwise go unnoticed: a question that is never awaited, and a
 * wait that gets the same signal again, as if signals were a queue. Both are errors, and also log a
 * warning.
 */
import { type Dispatch, TriadError } from "@triad/protocol";
import { ExpiringMap } from "@triad/protocol/internal";
import type { EffectJournal } from "../../effects/journal/effect-journal.ts";
import { journalOfRunningCall } from "../../effects/running-call.ts";
import { StepStorage } from "../../step-storage.ts";
import { WatchedPromise } from "./watched-promise.ts";

/** One run of the code of a step or a tool. */
export class CodeRun {
  /** Is the same object for all runs of one tool call. Undefined for the step's own code. */
  readonly toolCall: { readonly name: string } | undefined;
  readonly unawaitedQuestions: Set<object> = new Set();
  /** For the `seq` of each received signal: how many signals the run had received before it. */
  readonly signals: Map<number, number> = new Map();

  constructor(toolCall?: CodeRun["toolCall"]) {
    this.toolCall = toolCall;
  }
}

/** Set inside the `execute` of a tool, whether or not it is recorded. */
export const runOfTool: StepStorage<CodeRun> = new StepStorage();

/** The step that first received a signal. The keys consist of a task and the signal's `seq`. */
export type SignalSteps = ExpiringMap<number>;

const SIGNALS_MAX = 10_000;
const CHECK_NOTE = "turn.waitCheck";

export const createSignalSteps = (): SignalSteps => new ExpiringMap(SIGNALS_MAX);

export interface CheckedTurn {
  readonly waitChecks?: WaitChecks;
  /** Undefined before the step's first question or wait for a signal. */
  readonly waitChecksSoFar?: WaitChecks | undefined;
}

interface WaitCheckPorts {
  readonly dispatch: Dispatch;
  readonly journal: EffectJournal;
  readonly signalSteps: SignalSteps;
  warn(message: string): void;
}

export class WaitChecks {
  private readonly ports: WaitCheckPorts;
  private readonly stepRun = new CodeRun();
  /** The run that last received each signal, by the signal's `seq`. */
  private readonly receivers = new Map<number, CodeRun>();
  private readonly warnings = new Set<string>();
  /** An unawaited question of a tool fails the step, even if the step catches the tool's error. */
  private failure: TriadError | undefined;

  constructor(ports: WaitCheckPorts) {
    this.ports = ports;
  }

  /** @param endsRun asking ends the run of the calling code, as it does in a recorded tool */
  watchQuestion(ask: () => Promise<unknown>, endsRun: boolean): Promise<unknown> {
    const { unawaitedQuestions } = runOfTool.getStore() ?? this.stepRun;
    const awaited = Promise.withResolvers<void>();
    // Such a question is asked only when it is awaited. Otherwise a person would be asked to approve
    // what the tool has meanwhile done.
    const asked = endsRun ? awaited.promise.then(ask) : ask();
    const answer = new WatchedPromise((resolve, reject) => void asked.then(resolve, reject));
    unawaitedQuestions.add(answer);
    answer.onAwait = (): void => {
      unawaitedQuestions.delete(answer);
      awaited.resolve();
    };
    return answer;
  }

  /** The code of a tool has returned. Returns the error that must end its step, if there is one. */
  checkToolEnd({ toolCall, unawaitedQuestions }: CodeRun): TriadError | undefined {
    if (unawaitedQuestions.size === 0) return undefined;
    const error = this.report(describeUnawaited(`the tool "${toolCall?.name}"`), this.failsHere());
    this.failure ??= error;
    return error;
  }

  /** The step's code has returned. @throws TriadError TRIAD_STEP_INVALID */
  checkStepEnd(): void {
    if (this.stepRun.unawaitedQuestions.size > 0)
      this.failure ??= this.report(describeUnawaited("the step"), true);
    if (this.failure !== undefined) throw this.failure;
  }

  /** A wait begins. Call the returned function with its signal. It may throw TRIAD_STEP_INVALID. */
  beginSignalWait(name: string): (seq: number) => void {
    const run = runOfTool.getStore() ?? this.stepRun;
    const countBefore = run.signals.size;
    return (seq) => {
      const position = run.signals.get(seq) ?? run.signals.size;
      run.signals.set(seq, position);
      const isInSequence = position < countBefore;
      if (!this.addReceiver(seq, run)) return;
      const error = this.report(describeRepeatedSignal(name), isInSequence && this.failsHere());
      if (error !== undefined) throw error;
    };
  }

  /** A replay skips the code of a finished tool, whose signals must still count. */
  noteSignalOfTool(toolCall: CodeRun["toolCall"], seq: number): void {
    this.addReceiver(seq, new CodeRun(toolCall));
  }

  /** Returns whether another wait of the task is known to have received the signal. */
  private addReceiver(seq: number, run: CodeRun): boolean {
    const { dispatch, signalSteps } = this.ports;
    const key = `${dispatch.task} ${seq}`;
    const firstStep = signalSteps.get(key) ?? dispatch.step;
    signalSteps.set(key, firstStep, 1);

    const earlier = this.receivers.get(seq);
    this.receivers.set(seq, run);
    if (earlier === undefined) return firstStep < dispatch.step;
    // A recorded tool runs again after each of its waits, and so repeats the earlier ones.
    return earlier === run || earlier.toolCall !== run.toolCall;
  }

  /**
   * A task whose records show that it has passed the mistake must take the same path in a replay.
   * So the decision is recorded, unless it becomes part of a recorded call's outcome.
   */
  failsHere(): boolean {
    const { journal, dispatch } = this.ports;
    if (journalOfRunningCall.getStore() !== undefined) return true;
    return journal.note(
      CHECK_NOTE,
      () => !dispatch.undoes && !journal.stepRun.replay?.progress.isInPast,
    );
  }

  private report(message: string, isError: boolean): TriadError | undefined {
    if (!this.warnings.has(message)) this.ports.warn(message);
    this.warnings.add(message);
    return isError
      ? new TriadError("TRIAD_STEP_INVALID", message, { isNonRetryable: true })
      : undefined;
  }
}

const describeUnawaited = (subject: string): string =>
  `${subject} has returned without awaiting \`turn.ask\`, so its code ran without the answer; await every call`;

const describeRepeatedSignal = (name: string): string =>
  `turn.waitFor: this task has already received the signal "${name}". A signal is not consumed, so every wait for its name gets the same one. Give each event its own name. To wait for one event in a loop, call \`turn.waitFor\` once before the loop`;
