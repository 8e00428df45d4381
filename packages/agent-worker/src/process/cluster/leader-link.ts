/**
 * Sends commands to the leader and returns the results from the replicated state, repeating
 * commands as often as necessary.
 *
 * - L1: Commands are collected for one iteration of the event loop and sent in one message, at most
 *   ENTRY_COMMANDS_MAX commands and FRAME_BYTES_MAX bytes.
 * - L2: A command is repeated until it is answered. Repetition is harmless, because the coordinator
 *   replies `duplicate`.
 * - L3: A late answer counts. The time that answers take sets the pace of repetitions.
 * - L4: A step's end may share a batch with the results of its calls, but it waits for those in an
 *   earlier batch. That batch may be lost, and a finished step accepts no more results.
 */

import {
  type Attempt,
  type Command,
  type CommandResult,
  ERRORS,
  isErrorCode,
  limits,
  type Message,
  type ProposeRequest,
  pause,
  untilAnswered,
} from "@triad/protocol";
import { carriesResult, IDS } from "@triad/protocol/internal";
import type { Logger } from "pino";
import type { Clock, Proposer } from "../../ports.ts";
import type { CoordinatorDirectory } from "./coordinator-directory.ts";

/** A batch that has no answer after this time is logged. */
const WARN_MS = 5_000;
const WARN_INTERVAL_MS = 60_000;
/** The backoff before a command is sent again after a transient rejection. */
const RETRY_BACKOFF_MS = 75;
/** Part of a frame that is reserved for the envelope. */
const ENVELOPE_BYTES = 1_024;
/** Maximum number of unanswered batches. Further commands wait. */
const BATCHES_MAX = 4;

interface PendingCommand {
  readonly command: Command;
  readonly bytes: number;
  readonly answer: Promise<CommandResult>;
  readonly resolve: (result: CommandResult) => void;
}

export interface LeaderLinkOptions {
  readonly clock: Clock;
  readonly directory: CoordinatorDirectory;
  readonly worker: string;
  readonly log: Logger;
  /** Runs a function at the end of this iteration of the event loop. */
  soon(run: () => void): void;
}

export class LeaderLink implements Proposer {
  private readonly options: LeaderLinkOptions;
  private queue: PendingCommand[] = [];
  /** By a step's fence: the results of its calls that are sent, but not yet acknowledged. */
  private readonly unanswered = new Map<number, Set<Promise<CommandResult>>>();
  private scheduled = false;
  private batchesInFlight = 0;
  /**
   * Begins at a random number, so that the leader does not confuse a batch with one of an earlier
   * process that had the same id.
   */
  private lastBatch = Math.floor(IDS.random() * 2 ** 48);
  private warnedAtMs = Number.NEGATIVE_INFINITY;
  private closed = false;

  constructor(options: LeaderLinkOptions) {
    this.options = options;
  }

  propose(command: Command, bytes: number): Promise<CommandResult> {
    const { promise: answer, resolve } = Promise.withResolvers<CommandResult>();
    this.enqueue({ command, bytes, answer, resolve });
    return answer;
  }

  /** Stops sending. Unanswered commands stay pending. */
  close(): void {
    this.closed = true;
    this.queue = [];
  }

  private enqueue(waiting: PendingCommand): void {
    if (this.closed) return;
    this.queue.push(waiting);
    this.schedule();
  }

  private schedule(): void {
    if (this.scheduled || this.closed) return;
    this.scheduled = true;
    this.options.soon(() => {
      this.scheduled = false;
      this.flush();
    });
  }

  private flush(): void {
    while (this.queue.length > 0 && this.batchesInFlight < BATCHES_MAX && !this.closed) {
      const batch = this.takeBatch().filter((waiting) => !this.holdBack(waiting));
      if (batch.length === 0) continue;
      for (const waiting of batch) this.trackUnacknowledged(waiting);

      this.batchesInFlight++;
      void this.deliver(batch).finally(() => {
        this.batchesInFlight--;
        if (this.queue.length > 0) this.schedule();
      });
    }
  }

  /** Takes the next batch within the limits of rule L1, but always at least one command. */
  private takeBatch(): readonly PendingCommand[] {
    let bytes = ENVELOPE_BYTES;
    let count = 0;
    for (const { bytes: commandBytes } of this.queue) {
      if (
        count > 0 &&
        (bytes + commandBytes > limits.FRAME_BYTES_MAX || count >= limits.ENTRY_COMMANDS_MAX)
      )
        break;
      bytes += commandBytes;
      count++;
    }
    return this.queue.splice(0, count);
  }

  /**
   * Holds back a step's end until its results are acknowledged (rule L4). Returns true if the
   * command must wait. It then joins the queue again by itself.
   */
  private holdBack(waiting: PendingCommand): boolean {
    const { command } = waiting;
    if (command.type !== "StepFinished") return false;
    const answers = this.unanswered.get(command.fence);
    if (answers === undefined) return false;

    void Promise.all(answers).then(() => this.enqueue(waiting));
    return true;
  }

  private trackUnacknowledged({ command, answer }: PendingCommand): void {
    if (!carriesResult(command)) return;
    const answers = this.unanswered.get(command.fence) ?? new Set();
    this.unanswered.set(command.fence, answers.add(answer));
    void answer.then(() => {
      answers.delete(answer);
      if (answers.size === 0) this.unanswered.delete(command.fence);
    });
  }

  /** Sends a batch, and repeats it until the leader replies (rules L2 and L3). */
  private async deliver(batch: readonly PendingCommand[]): Promise<void> {
    const { directory, clock, worker } = this.options;
    const request: ProposeRequest = {
      kind: "propose",
      from: worker,
      commands: batch.map(({ command }) => command),
      batch: ++this.lastBatch,
    };
    const cancelWarning = clock.schedule(WARN_MS, () => this.warn(batch.length));
    const { reply, tookMs } = await untilAnswered({
      clock,
      whom: (pauses) => (this.closed ? new Promise(() => undefined) : directory.leader(pauses)),
      silence: directory.silenceOfLeader(clock),
      ask: async (coordinator) => {
        const sinceMs = clock.monotonicMs();
        const attempt = await this.ask(coordinator, request);
        if (attempt.kind === "again") return attempt;
        const { value } = attempt;
        if (
          (value.kind === "proposed" && value.results.length === batch.length) ||
          (value.kind === "refused" && !isRetryable(value.code))
        )
          return { kind: "answer", value: { reply: value, tookMs: clock.monotonicMs() - sinceMs } };
        directory.suspect(coordinator);
        return { kind: "again" };
      },
    });
    cancelWarning();
    if (reply.kind === "refused") return this.split(batch, reply.code, reply.message);
    directory.answeredIn(tookMs);
    this.settle(batch, reply.results);
  }

  private warn(commands: number): void {
    const { clock, log } = this.options;
    if (this.closed || clock.monotonicMs() - this.warnedAtMs < WARN_INTERVAL_MS) return;
    this.warnedAtMs = clock.monotonicMs();
    log.warn(
      { commands },
      `the leader has not answered for ${WARN_MS / 1_000} s; it is overloaded, or can't be reached`,
    );
  }

  private async ask(coordinator: string, request: ProposeRequest): Promise<Attempt<Message>> {
    try {
      return await this.options.directory.askLeader(coordinator, request);
    } catch (error) {
      if (isTooLarge(error))
        return {
          kind: "answer",
          value: {
            kind: "refused",
            code: "TRIAD_FRAME_TOO_LARGE",
            message: "the command is too large for one message",
          },
        };
      // An error of the bus must not lose commands (L2). It is logged and counts as silence.
      this.options.log.error(
        { error: error instanceof Error ? error.message : String(error) },
        "a proposal could not be sent",
      );
      return { kind: "again" };
    }
  }

  private settle(batch: readonly PendingCommand[], results: readonly CommandResult[]): void {
    for (const [index, waiting] of batch.entries()) {
      const result = results[index];
      if (result === undefined || (result.outcome === "refused" && isRetryable(result.code)))
        this.retryLater(waiting);
      else waiting.resolve(result);
    }
  }

  private retryLater(waiting: PendingCommand): void {
    void pause(this.options.clock, RETRY_BACKOFF_MS).then(() => this.enqueue(waiting));
  }

  /**
   * The batch was rejected because of a command in it. Each command is sent by itself, so that only
   * the faulty one gets the error.
   */
  private async split(
    batch: readonly PendingCommand[],
    code: string,
    message: string,
  ): Promise<void> {
    const [first, ...others] = batch;
    if (first !== undefined && others.length === 0) {
      this.options.log.error({ code, command: first.command.type }, message);
      return first.resolve({ outcome: "refused", code, message });
    }
    for (const waiting of batch) await this.deliver([waiting]);
  }
}

/** Codes that mean "not now" rather than "never". */
function isRetryable(code: string | undefined): boolean {
  return isErrorCode(code) && ERRORS[code].retryable && code !== "TRIAD_NO_TEAM";
}

function isTooLarge(error: unknown): boolean {
  return (
    typeof error === "object" &&
    error !== null &&
    "code" in error &&
    error.code === "TRIAD_FRAME_TOO_LARGE"
  );
}
