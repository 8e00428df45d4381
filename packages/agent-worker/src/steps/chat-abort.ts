/**
 * Finds out why a chat agent's step was aborted: the user has pressed Stop, or the answer starts
 * again elsewhere. The application saves a partial answer only in the first case.
 *
 * The worker can learn of an abort in several ways, and not all of them carry a reason. So it
 * always asks a coordinator. A run that may save its answer reports to the cluster until it has done
 * so. If it falls silent, the answer is replayed (replay-after-stop.ts of the coordinator).
 */

import { type Dispatch, messageOf, utf8Length } from "@triad/protocol";
import { type ChatStopped, STOP_REPORT_MS } from "@triad/protocol/internal";
import type { Logger } from "pino";
import type { RunningAnswer } from "../chat/chat-ports.ts";
import { COMMAND_BYTES } from "../command-bytes.ts";
import { never } from "../effects/order/phase.ts";
import type { Clock, EffectRecorder } from "../ports.ts";
import { StepAborted } from "../step-aborted.ts";
import { readTaskState } from "./task-end.ts";
import type { TurnDependencies } from "./turn/turn-dependencies.ts";

/** Long enough for an election. The model keeps writing meanwhile. */
const REPLY_TIMEOUT_MS = 5_000;
/** How long the replay of a stopped answer may take, and then its saving. The chat waits for both. */
export const AFTER_STOP_MS = 30_000;

export class ChatAbort {
  /**
   * Holds back the cluster's replies until the abort signal has fired, so no call fails earlier.
   */
  readonly recorder: EffectRecorder;
  /** Set at a shutdown. The calls that it aborts get no outcome, so the next worker repeats them. */
  isShutDown = false;
  private readonly dispatch: Dispatch;
  private readonly dependencies: TurnDependencies;
  private readonly clock: Clock;
  private reports = 0;
  private aborting: Promise<void> | undefined;

  constructor(dispatch: Dispatch, dependencies: TurnDependencies, clock: Clock) {
    this.dispatch = dispatch;
    this.dependencies = dependencies;
    this.clock = clock;
    this.recorder = {
      record: (...command) =>
        this.isShutDown
          ? never()
          : dependencies.effects
              .record(...command)
              .then((reply) => this.aborting?.then(() => reply) ?? reply),
    };
  }

  /** Calls `abort` once, as soon as the reason is known. */
  begin(
    log: Logger,
    answer: RunningAnswer | undefined,
    abort: (reason: StepAborted) => void,
  ): void {
    this.aborting ??= this.willRestart(answer)
      .catch((error: unknown) => {
        // Assume a restart. If it was Stop after all, a partial answer is lost, which is better
        // than overwriting a complete one.
        log.warn(`the aborted answer counts as restarted: ${messageOf(error)}`);
        return true;
      })
      .then((isRestart) => abort(new StepAborted(isRestart)));
  }

  private async willRestart(answer: RunningAnswer | undefined): Promise<boolean> {
    const { dispatch, dependencies, clock } = this;
    const timeout = Promise.withResolvers<never>();
    const cancelTimeout = clock.schedule(REPLY_TIMEOUT_MS, () =>
      timeout.reject(new Error("no coordinator has said whether its task has ended")),
    );
    try {
      // Coordinators of 1.1.0, which may run below level 11, end the task at once.
      if (answer !== undefined && (dispatch.level ?? 0) >= 11) {
        const report = this.report({ cutOff: answer.cutOff() });
        if (await Promise.race([report, timeout.promise])) {
          void this.reportUntilSaved(answer);
          return false;
        }
      }
      const reading = readTaskState(dependencies.memory.reader, dispatch.task);
      return (await Promise.race([reading, timeout.promise])) === "running";
    } finally {
      cancelTimeout();
    }
  }

  private async reportUntilSaved({ ended }: RunningAnswer): Promise<void> {
    for (let waitedMs = 0; waitedMs < AFTER_STOP_MS; waitedMs += STOP_REPORT_MS) {
      if (await endsWithin(ended, STOP_REPORT_MS, this.clock)) break;
      if (!(await this.report({}))) return;
    }
    await this.report({ isDone: true });
  }

  /** Returns whether the cluster waits for this run. */
  private async report(fields: Pick<ChatStopped, "cutOff" | "isDone">): Promise<boolean> {
    const { task, fence } = this.dispatch;
    const bytes = COMMAND_BYTES + utf8Length(fields.cutOff ?? "");
    const command = { type: "ChatStopped", task, fence, n: ++this.reports, ...fields } as const;
    return (await this.dependencies.effects.record(command, bytes)).outcome === "ok";
  }
}

export async function endsWithin(work: Promise<void>, ms: number, clock: Clock): Promise<boolean> {
  const timeout = Promise.withResolvers<false>();
  const cancel = clock.schedule(ms, () => timeout.resolve(false));
  return Promise.race([work.then(() => true), timeout.promise]).finally(cancel);
}
