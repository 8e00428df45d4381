/**
 * The calls that run over one connection, with the questions that the server asks during them
 * (elicitation).
 *
 * - Q1: A call outlives the start of the step that asks a person. The next start finds it by its
 *   key, and goes on with it.
 * - Q2: A question does not say to which call it belongs. So questions are handed out, in order,
 *   once there is one for each call that still works.
 * - Q3: If a call fails while its question is open, the server has stopped waiting. The next start
 *   calls again, and has the answer at once.
 */
import type { Elicitation, ElicitResult } from "../../ports.ts";
import type { Called } from "./mcp-output.ts";

interface Question {
  readonly asked: Elicitation;
  answer(result: ElicitResult): void;
}

interface Call {
  readonly controller: AbortController;
  readonly questions: Question[];
  answered: number;
  end: (() => Called) | undefined;
  changed(): void;
}

export interface CallOrder {
  readonly key: string;
  readonly signal: AbortSignal | undefined;
  begin(signal: AbortSignal): Promise<Called>;
  ask(question: Elicitation): Promise<ElicitResult>;
}

const isAsking = ({ questions, answered }: Call): boolean => answered < questions.length;

export class RunningCalls {
  private readonly calls = new Map<string | object, Call>();
  private readonly unclaimed: Question[] = [];

  elicit(asked: Elicitation): Promise<ElicitResult> {
    const { promise, resolve } = Promise.withResolvers<ElicitResult>();
    this.unclaimed.push({ asked, answer: resolve });
    this.handOut();
    return promise;
  }

  async run(order: CallOrder): Promise<Called> {
    const found = this.calls.get(order.key);
    // Equal keys of calls that run together belong to calls of their own.
    const key = found === undefined || isAsking(found) ? order.key : {};
    const call = this.calls.get(key) ?? this.begin(key, order);
    for (let at = 0; ; at++) {
      await this.change(call, at, order.signal);
      const question = call.questions[at];
      if (question === undefined) {
        this.calls.delete(key);
        return (call.end as () => Called)();
      }
      question.answer(await order.ask(question.asked));
      call.answered = Math.max(call.answered, at + 1);
    }
  }

  private begin(key: string | object, { begin }: CallOrder): Call {
    const call: Call = {
      controller: new AbortController(),
      questions: [],
      answered: 0,
      end: undefined,
      changed: () => undefined,
    };
    this.calls.set(key, call);
    const ended = (end: () => Called, hasFailed: boolean): void => {
      call.end = end;
      if (hasFailed && isAsking(call)) this.calls.delete(key); // Follows Q3.
      call.changed();
      this.handOut();
    };
    begin(call.controller.signal).then(
      (result) => ended(() => result, result.isError === true),
      (error: unknown) =>
        ended(() => {
          throw error;
        }, true),
    );
    return call;
  }

  /**
   * Waits for the call's question at this place, or for its end. Only meanwhile does the end of the
   * step abort the call (Q1).
   */
  private async change(call: Call, at: number, signal: AbortSignal | undefined): Promise<void> {
    const abort = (): void => call.controller.abort(signal?.reason);
    if (signal?.aborted === true) abort();
    signal?.addEventListener("abort", abort);
    while (call.questions.length <= at && call.end === undefined)
      await new Promise<void>((resolve) => (call.changed = resolve));
    signal?.removeEventListener("abort", abort);
  }

  /** Follows Q2. */
  private handOut(): void {
    const working = [...this.calls.values()].filter(
      (call) => call.end === undefined && !isAsking(call),
    );
    if (working.length === 0)
      for (const question of this.unclaimed.splice(0)) question.answer({ action: "cancel" });
    if (this.unclaimed.length < working.length) return;
    for (const call of working) {
      call.questions.push(...this.unclaimed.splice(0, 1));
      call.changed();
    }
  }
}
