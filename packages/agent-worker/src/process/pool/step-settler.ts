/**
 * Sends the commands of steps to the leader, and tells the pool when a step's end was answered.
 * Counts commands that were rejected because the step belongs to another worker. An output that is
 * too large for the log is stored before its reference is proposed. The failure or loss of a step
 * is sent after the outcomes of its effects, because the next worker must know them.
 */
import {
  type BodyRef,
  type Command,
  type CommandResult,
  type LiveEvent,
  limits,
  listLargeValues,
  moveLargeValues,
  Semaphore,
  subjectsOf,
  utf8Length,
  withoutHead,
} from "@triad/protocol";
import type { Logger } from "pino";
import { COMMAND_BYTES } from "../../command-bytes.ts";
import { truncateToBytes } from "../../effects/input/call-input.ts";
import { BEGINNING_BYTES_MAX } from "../../effects/journal/effect-outcome.ts";
import type { Bus, EffectCommand, Proposer, StepSink, WorkerMetrics } from "../../ports.ts";
import type { SizedCommand } from "../../steps/step-command.ts";
import type { BodyUploader } from "../cluster/body-uploader.ts";
import { createOutageLog } from "./outage-log.ts";

export interface StepSettlerOptions {
  readonly bus: Pick<Bus, "publish">;
  readonly link: Proposer;
  readonly uploader: BodyUploader;
  readonly cluster: string;
  readonly metrics: Pick<WorkerMetrics, "fencedWrites">;
  readonly log: Logger;
  settled(fence: number): void;
  /** Runs a function at the end of this iteration of the event loop, with all that was deferred. */
  soon(run: () => void): void;
}

type StepCommand = Exclude<Extract<Command, { fence: number }>, EffectCommand>;

/**
 * The most open commands of one step, so that a step with thousands of parallel calls does not make
 * the other steps wait.
 */
const COMMANDS_AT_ONCE = 64;

interface PendingCommands {
  readonly answers: Set<Promise<CommandResult>>;
  readonly window: Semaphore;
}

export function createStepSettler(options: StepSettlerOptions): StepSink {
  const { bus, link, uploader, metrics, log } = options;
  const subjects = subjectsOf(options.cluster);
  /** Unanswered commands of effects, by the fence of their step. */
  const pendingByFence = new Map<number, PendingCommands>();
  /** Outputs and results that are being stored, by the fence of their step. */
  const uploads = new Map<number, Set<AbortController>>();
  const logOutage = createOutageLog(log);
  return {
    settle: (command, bytes) => {
      if (command.type === "StepWaits" && command.outage !== undefined)
        logOutage(command.task, command.outage);
      if (isStepCommand(command)) void settle(command, bytes);
    },
    abandon: (fence) => {
      for (const controller of uploads.get(fence) ?? []) controller.abort();
    },
    record,
    // Deferred, so that the events of a very short step leave in one write with its result.
    live: (event: LiveEvent) =>
      options.soon(() => bus.publish(subjects.taskEvents(event.task), event)),
  };

  async function record(
    command: EffectCommand,
    bytes: number,
    isLarge = false,
  ): Promise<CommandResult> {
    const { fence } = command;
    const pending: PendingCommands = pendingByFence.get(fence) ?? {
      answers: new Set(),
      window: new Semaphore(COMMANDS_AT_ONCE),
    };
    pendingByFence.set(fence, pending);
    // Intents must keep their order, so one that has to be stored first takes the whole window.
    const reply =
      listLargeValues(command).length > 0
        ? pending.window.run(() => recordWithLargeValues(command), COMMANDS_AT_ONCE)
        : pending.window.run(() =>
            isLarge ? recordLargeResult(command, bytes) : link.propose(command, bytes),
          );
    pending.answers.add(reply);
    const result = await reply;
    pending.answers.delete(reply);
    if (pending.answers.size === 0) pendingByFence.delete(fence);
    if (result.outcome === "fenced") metrics.fencedWrites(1);
    return result;
  }

  /**
   * Stores a result that is too large for the log. The log gets a reference, and the beginning of
   * the text for people.
   */
  async function recordLargeResult(command: EffectCommand, bytes: number): Promise<CommandResult> {
    if (command.type !== "EffectDone" || command.outcome.kind !== "returned")
      return link.propose(command, bytes);
    let { outcome } = command;
    const { value, facts = {} } = outcome;
    // A short value is not what makes the command too large, and an empty one can't be stored.
    if (utf8Length(value) > BEGINNING_BYTES_MAX) {
      const stored = await upload(command.fence, value);
      if (stored === undefined) return { outcome: "fenced" };
      outcome = {
        ...outcome,
        value: "",
        body: { ...stored, head: truncateToBytes(stored.head, BEGINNING_BYTES_MAX) },
      };
    }
    const factsText = JSON.stringify(facts);
    if (factsText.length > limits.SMALL_RESULT_BYTES) {
      const stored = await upload(command.fence, factsText);
      if (stored === undefined) return { outcome: "fenced" };
      const names = Object.fromEntries(Object.keys(facts).map((name) => [name, null]));
      outcome = { ...outcome, facts: names, factsBody: withoutHead(stored) };
    }
    const smaller = { ...command, outcome };
    return link.propose(smaller, measure(smaller));
  }

  async function recordWithLargeValues(command: EffectCommand): Promise<CommandResult> {
    const smaller = await storeLargeValues(command);
    return smaller === undefined ? { outcome: "fenced" } : link.propose(smaller, measure(smaller));
  }

  /** Undefined if the step was ended before all were stored. */
  async function storeLargeValues(
    command: EffectCommand | StepCommand,
  ): Promise<Command | undefined> {
    const bodies = new Map<string, BodyRef | undefined>();
    for (const text of listLargeValues(command)) {
      bodies.set(text, await upload(command.fence, text));
      if (bodies.get(text) === undefined) return undefined;
    }
    return moveLargeValues(command, (text) => bodies.get(text) as BodyRef);
  }

  async function settle(command: StepCommand, bytes: number): Promise<void> {
    // Results that still wait, or are being stored, belong to this step's history.
    const pending = pendingByFence.get(command.fence);
    if (command.type !== "StepFinished" || uploads.has(command.fence) || pending?.window.waiting)
      await Promise.all(pending?.answers ?? []);
    const stored = await withStoredOutput(command, bytes);
    if (stored === undefined) return options.settled(command.fence);
    const result = await link.propose(stored.command, stored.bytes);
    if (result.outcome === "fenced") metrics.fencedWrites(1);
    // A task may be cancelled and deleted before its worker learns of that.
    const isRefused = result.outcome === "refused" && result.code !== "TRIAD_TASK_NOT_FOUND";
    if (isRefused && command.type !== "StepLost" && command.type !== "StepWaits") {
      // The cluster will never accept this result or failure. The step fails for that reason
      // instead of hanging.
      const { task, step, member, fence } = command;
      const error = {
        code: result.code ?? "TRIAD_STEP_INVALID",
        message: result.message ?? "the cluster refused the step's result",
      };
      log.error({ code: error.code, fence }, error.message);
      await link.propose(
        {
          type: "StepFailed",
          task,
          step,
          member,
          fence,
          cause: "invalid",
          terminal: true,
          error,
          retryAt: 0,
          assign: [],
        },
        COMMAND_BYTES + limits.NAME_LENGTH_MAX,
      );
    }
    options.settled(command.fence);
  }

  /**
   * The command as it fits the log. Undefined if the step was ended before its output was stored.
   */
  async function withStoredOutput(
    command: StepCommand,
    bytes: number,
  ): Promise<SizedCommand | undefined> {
    if (command.type === "StepFinished" && command.rewritten !== undefined) {
      // The check of a message has no output.
      const smaller = await storeLargeValues(command);
      return smaller && { command: smaller, bytes: measure(smaller) };
    }
    if (command.type !== "StepFinished" || bytes <= COMMAND_BYTES + limits.INLINE_BODY_BYTES_MAX)
      return { command, bytes };
    // Move the record of the model's round out of the command first, then the output if the command
    // is still too large.
    const field = typeof command.round === "string" ? "round" : "output";
    const text = command[field];
    if (typeof text !== "string" || text === "") return { command, bytes };
    const body = await upload(command.fence, text);
    if (body === undefined) return undefined;
    const reference = utf8Length(body.head) + body.chunks.length * CHUNK_NAME_BYTES;
    const smaller = {
      command: { ...command, [field]: body },
      bytes: bytes - utf8Length(text) + reference,
    };
    return field === "round" ? withStoredOutput(smaller.command, smaller.bytes) : smaller;
  }

  /** Undefined if the step was ended before the whole text was stored. */
  async function upload(fence: number, text: string): Promise<BodyRef | undefined> {
    const controller = new AbortController();
    const controllers = uploads.get(fence) ?? new Set();
    uploads.set(fence, controllers.add(controller));
    try {
      return await uploader.upload(text, controller.signal);
    } catch (error) {
      if (controller.signal.aborted) return undefined;
      throw error;
    } finally {
      controllers.delete(controller);
      if (controllers.size === 0) uploads.delete(fence);
    }
  }
}

const measure = (command: Command): number => COMMAND_BYTES + utf8Length(JSON.stringify(command));

/** Size of a chunk's hash in a command. */
const CHUNK_NAME_BYTES = 66;

const STEP_ENDS: ReadonlySet<Command["type"]> = new Set<StepCommand["type"]>([
  "StepFinished",
  "StepFailed",
  "StepLost",
  "StepWaits",
]);

function isStepCommand(command: Command): command is StepCommand {
  return STEP_ENDS.has(command.type);
}
