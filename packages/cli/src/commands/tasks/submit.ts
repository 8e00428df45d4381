/**
 * `triad submit`: submits one task and prints its answer to stdout. If the task does not complete,
 * it prints the error to stderr and exits with 1.
 */
import {
  type SubmitRequest,
  type Task,
  type TaskEvent,
  TaskFailedError,
  type TaskView,
} from "@triad/client";
import {
  type Labels,
  labelsOf,
  refusalWords,
  spaceOf,
  TriadError,
  verdictWords,
  type WhenBusy,
} from "@triad/protocol/words";
import { type ClusterFlags, connectCluster } from "../../connection/connect.ts";
import { parseDurationMs } from "../../settings/values.ts";
import { watchForStall } from "../../tasks/watch-stall.ts";
import { EXIT, errorLine } from "../../terminal/exit-code.ts";
import { answerText, data, json, jsonLine, note } from "../../terminal/output.ts";
import { checkFiles, describeFile, uploadFiles } from "./files.ts";
import { requirementsOf } from "./requirements.ts";
import { type StrategyFlags, strategyOf } from "./strategy.ts";

export interface SubmitFlags extends ClusterFlags, StrategyFlags, Labels {
  readonly conversation?: string;
  readonly file?: readonly string[];
  readonly require?: readonly string[];
  readonly deadline?: string;
  readonly to?: string;
  readonly startAt?: string;
  readonly whenBusy?: WhenBusy;
  readonly key?: string;
  readonly stream?: boolean;
  readonly json?: boolean;
}

/** After this time, the user is told that the submission is slow. An election takes less. */
const SLOW_MS = 3_000;

export async function runSubmit(text: string, flags: SubmitFlags): Promise<number> {
  const request = await buildRequest(text, flags);
  checkFiles(flags.file ?? []);
  const client = await connectCluster(flags);
  const files = await uploadFiles(client, flags.file ?? [], spaceOf(flags.conversation ?? ""));
  const task = await withNoteIfSlow(
    client.submit(files.length === 0 ? request : { ...request, files }, {
      follow: flags.stream === true,
    }),
  );
  if (flags.startAt !== undefined) return printDelayedTask(task, flags);
  if (process.stderr.isTTY) note(`task ${task.id} in conversation ${task.conversation}`);
  const ended = new AbortController();
  const printer = flags.stream === true ? new Streaming(flags.json === true) : undefined;
  const say = (text: string): void => {
    printer?.breakLine();
    note(text);
  };
  const watched = watchForStall(client, task, say, ended.signal);
  const streamed = await printer?.follow(task);
  const view = await task.ended();
  ended.abort();
  await watched;
  if (flags.json === true) json(view);
  else if (view.status === "completed") printAnswer(view, streamed);
  if (flags.json !== true) for (const file of view.outputFiles ?? []) note(describeFile(file));
  // Without this note, the answer would look like a majority's.
  if (view.verdict?.majority === false) note(verdictWords(view.verdict)[0] ?? "");
  if (view.refusal !== undefined) note(refusalWords(view.refusal));
  if (view.status === "completed") return EXIT.done;
  if (streamed?.midLine) data("");
  note(errorLine(new TaskFailedError(view)));
  return EXIT.failed;
}

/**
 * The client retries a rejected request for half a minute. This tells a person at a terminal why
 * nothing happens.
 */
function withNoteIfSlow(submitted: Promise<Task>): Promise<Task> {
  if (!process.stderr.isTTY) return submitted;
  const timer = setTimeout(
    () =>
      note("the cluster has not accepted the task yet; still trying. `triad status` may say why"),
    SLOW_MS,
  );
  return submitted.finally(() => clearTimeout(timer));
}

/** A task that starts later is not waited for. */
async function printDelayedTask(task: Task, flags: SubmitFlags): Promise<number> {
  const view = await task.view();
  if (flags.json === true) json(view);
  else
    data(
      view.startAt === undefined ? `${task.id} has begun` : `${task.id} begins at ${view.startAt}`,
    );
  return EXIT.done;
}

async function checkStartAt(startAt: string): Promise<void> {
  const { parseStartAt, START_FORMS } = await import("@triad/coordinator/submit-check");
  if (parseStartAt(startAt) === undefined)
    throw new TriadError("TRIAD_USAGE", `--start-at must be ${START_FORMS}, not "${startAt}"`);
}

async function buildRequest(text: string, flags: SubmitFlags): Promise<SubmitRequest> {
  if (text === "") throw new TriadError("TRIAD_USAGE", "the input is empty");
  const deadline = flags.deadline === undefined ? undefined : parseDurationMs(flags.deadline);
  if (deadline?.ok === false) throw new TriadError("TRIAD_USAGE", `--deadline ${deadline.problem}`);
  const { to, startAt, whenBusy } = flags;
  if (startAt !== undefined) await checkStartAt(startAt);
  return {
    input: text,
    ...(flags.conversation === undefined ? {} : { conversation: flags.conversation }),
    ...requirementsOf(flags.require),
    ...strategyOf(flags),
    ...(deadline === undefined ? {} : { deadlineMs: deadline.value }),
    ...(to === undefined ? {} : { to }),
    ...(startAt === undefined ? {} : { startAt }),
    ...(whenBusy === undefined ? {} : { whenBusy }),
    ...labelsOf(flags),
    ...(flags.key === undefined ? {} : { idempotencyKey: flags.key }),
  };
}

interface Streamed {
  /**
   * Text of the last step that streamed. If it equals the output, the output is not printed again.
   */
  readonly text: string;
  readonly midLine: boolean;
}

/**
 * Prints deltas as they arrive until the task ends. With --json it prints every event, one per
 * line.
 */
class Streaming {
  readonly #asJson: boolean;
  /**
   * The latest start of each step. If another attempt follows, the log of that start's worker says
   * why.
   */
  readonly #starts = new Map<number, Start>();
  #text = "";
  #isFirstDelta = true;
  #midLine = false;

  constructor(asJson: boolean) {
    this.#asJson = asJson;
  }

  breakLine(): void {
    if (this.#midLine) process.stdout.write("\n");
    this.#midLine = false;
  }

  async follow(task: Task): Promise<Streamed> {
    for await (const event of task.events()) {
      if (this.#asJson) jsonLine(event);
      else this.#print(event);
    }
    return { text: this.#text, midLine: this.#midLine };
  }

  #print({ event, data: payload }: TaskEvent): void {
    if (event === "started") this.#isFirstDelta = true;
    const start = event === "routed" ? parseStepStart(payload) : undefined;
    if (start !== undefined) this.#recordStart(start);
    if (event !== "delta") return;
    const delta = deltaText(payload);
    if (this.#isFirstDelta && this.#midLine) process.stdout.write("\n");
    this.#text = this.#isFirstDelta ? delta : this.#text + delta;
    this.#isFirstDelta = false;
    answerText(delta);
    this.#midLine = !this.#text.endsWith("\n") && this.#text !== "";
  }

  /**
   * Only a higher attempt number means a failure: a step that lost its worker restarts with the
   * same number.
   */
  #recordStart(start: Start): void {
    const last = this.#starts.get(start.step);
    this.#starts.set(start.step, start);
    if (start.attempt <= (last?.attempt ?? 1)) return;
    this.breakLine();
    const why = last === undefined ? "" : ` (see the log of ${last.worker})`;
    note(`step ${start.step} failed; retrying, attempt ${start.attempt}${why}`);
  }
}

interface Start {
  readonly step: number;
  readonly attempt: number;
  readonly worker: string;
}

/** Reads a step's start from its event. */
function parseStepStart(value: unknown): Start | undefined {
  if (
    typeof value !== "object" ||
    value === null ||
    !("attempt" in value) ||
    !("step" in value) ||
    !("worker" in value)
  )
    return undefined;
  const { attempt, step, worker } = value;
  return typeof attempt === "number" && typeof step === "number" && typeof worker === "string"
    ? { step, attempt, worker }
    : undefined;
}

function deltaText(value: unknown): string {
  if (typeof value === "string") return value;
  return typeof value === "object" &&
    value !== null &&
    "text" in value &&
    typeof value.text === "string"
    ? value.text
    : "";
}

function printAnswer(view: TaskView, streamed: Streamed | undefined): void {
  if (streamed?.midLine) data("");
  const { output = "" } = view;
  if (streamed === undefined || streamed.text.trim() !== output.trim())
    answerText(output.endsWith("\n") ? output : `${output}\n`);
}
