/**
 * Converts a task and its events to the objects of A2A 1.0 or 0.3.
 *
 * A task has one artifact for its answer, and one for each file. During a stream, the answer's
 * artifact holds the text of the current step. At the end, it is replaced by the task's output, so
 * a client gets the same answer with and without streaming.
 */
import type { AnyPart, FileView, TaskStatus } from "@triad/protocol";
import { nameOfConversation } from "../../api/access/owners.ts";
import { iso } from "../../iso-time.ts";
import type { TaskRecord } from "../../rules/state/records/records.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { formatQuestion, waitsForReviewer } from "../parts/questions.ts";
import { WAITS_FOR_REVIEWER } from "../parts/reviewer-questions.ts";
import { followTaskParts } from "../parts/task-parts.ts";
import type { Session, Standing } from "../session/session.ts";

/**
 * A2A's state for a task without an open question. If such a task is `waiting`, for example in a
 * sleep, it needs no input from the client and counts as `working`.
 */
const STATES: Readonly<Record<TaskStatus, string>> = {
  queued: "submitted",
  running: "working",
  waiting: "working",
  completed: "completed",
  failed: "failed",
  expired: "failed",
  cancelled: "canceled",
};
export const stateOf = ({ task, question }: Standing): string =>
  question !== undefined
    ? "input-required"
    : task.refusal === undefined
      ? STATES[task.status]
      : "rejected";
export const stateName = (state: string): string =>
  `TASK_STATE_${state.toUpperCase().replace("-", "_")}`;

/** When the task's status last changed. */
export const updatedAt = (
  state: StateReader,
  { id, events, openedAt, endedAt }: TaskRecord,
): number => endedAt ?? state.taskEvent(id, events)?.at ?? openedAt;

/** Parts of these types are sent unchanged, each as the data of a status update. */
const AS_DATA: readonly AnyPart["type"][] = [
  "call",
  "result",
  "progress",
  "called",
  "reasoning",
  "source",
  "data",
];

const KINDS = {
  task: "task",
  statusUpdate: "status-update",
  artifactUpdate: "artifact-update",
} as const;

export class ShownTask {
  private readonly session: Session;
  private readonly isOlder: boolean;
  private readonly ids: { readonly taskId: string; readonly contextId: string };
  /** Whether the stream's artifact has text of the current step. */
  private hasText = false;

  private readonly base: string;

  /** @param base the coordinator's address as the client knows it */
  constructor(session: Session, isOlder: boolean, taskId: string, base: string) {
    this.base = base;
    const { conversation } = session.ports.reads.found(taskId);
    this.session = session;
    this.isOlder = isOlder;
    // A client that has chosen the context id expects the same id back, without the tenant and the
    // owner that Triad adds to it.
    this.ids = { taskId, contextId: nameOfConversation(session.caller, conversation) };
  }

  /**
   * Returns the complete A2A task, with its status and artifacts.
   * @param complaint why the last answer to the task's question was rejected
   */
  whole(standing: Standing, complaint?: string): object {
    const { output } = standing;
    return this.task(
      this.statusOf(standing, complaint),
      output === undefined ? [] : [this.artifact(output), ...this.files(standing)],
    );
  }

  event(kind: keyof typeof KINDS, fields: object): object {
    return this.isOlder ? { kind: KINDS[kind], ...fields } : { [kind]: fields };
  }

  /**
   * Streams the response to a message.
   * @param answered the id of the question that the message has answered. The tool calls before
   *   that answer are skipped, because the client has already received them
   */
  async *answer(
    signal: AbortSignal,
    answered?: string,
    complaint?: string,
  ): AsyncGenerator<object, void> {
    yield this.event("task", this.task(this.status("working"), []));
    let isNew = answered === undefined;
    for await (const part of this.session.follow(this.ids.taskId, signal)) {
      isNew ||= part.type === "answer" && part.id === answered;
      yield* this.texts(part);
      if (isNew) yield* this.tool(part);
    }
    yield* this.end(complaint);
  }

  /**
   * Streams a subscription, which begins with the task's current state. In 1.0, the stream stays
   * open while the task waits for a person. Past states are never sent, so that the client does not
   * get a question twice.
   */
  async *subscription(signal: AbortSignal): AsyncGenerator<object, void> {
    const { taskId } = this.ids;
    const begun = await this.session.standing(taskId);
    yield this.event("task", this.whole(begun));
    let asked = begun.question?.id;
    for await (const part of followTaskParts(taskId, this.session.ports, signal)) {
      if (part.type === "end" || (part.type === "waits" && this.isOlder)) break;
      yield* this.texts(part);
      if (begun.task.phase === "ended") continue;
      if (asked === undefined) yield* this.tool(part);
      if (part.type !== "waits" && (part.type !== "answer" || part.id !== asked)) continue;
      const standing = await this.session.standing(taskId);
      const question = part.type === "waits" ? standing.question?.id : undefined;
      if (question !== asked)
        yield this.update(
          question === undefined ? this.status("working") : this.statusOf(standing),
          false,
        );
      asked = question;
    }
    yield* this.end();
  }

  private *texts(part: AnyPart): Generator<object> {
    if (part.type === "text") yield this.text(part.text, this.hasText);
    if (part.type === "void") yield this.text(part.kept, false);
    if (part.type === "text" || part.type === "void" || part.type === "step")
      this.hasText = part.type === "text" || (part.type === "void" && part.kept !== "");
  }

  /** The final chunk has the whole output, because some clients keep only the last chunk. */
  private async *end(complaint?: string): AsyncGenerator<object, void> {
    const standing = await this.session.standing(this.ids.taskId);
    if (standing.output !== undefined) yield this.text(standing.output, false, true);
    for (const artifact of this.files(standing))
      yield this.event("artifactUpdate", { ...this.ids, artifact, append: false, lastChunk: true });
    yield this.update(this.statusOf(standing, complaint), true);
  }

  private *tool(part: AnyPart): Generator<object> {
    if (!AS_DATA.includes(part.type)) return;
    const id = "id" in part ? part.id : crypto.randomUUID();
    yield this.update(
      this.status("working", `${this.ids.taskId}-${part.type}-${id}`, [this.part("data", part)]),
      false,
    );
  }

  private files({ task, output }: Standing): readonly object[] {
    const partOf = ({ id, name, type }: FileView): object => {
      const url = `${this.base}/v1/files/${encodeURIComponent(id)}`;
      return this.isOlder
        ? { kind: "file", file: { uri: url, name, mimeType: type } }
        : { url, filename: name, mediaType: type };
    };
    const files = output === undefined ? [] : (task.outputFiles ?? []);
    return files.map((file, i) => ({
      artifactId: `file-${i + 1}`,
      name: file.name,
      parts: [partOf(file)],
    }));
  }

  private task(status: object, artifacts: readonly object[]): object {
    return {
      ...(this.isOlder ? { kind: "task" } : {}),
      id: this.ids.taskId,
      contextId: this.ids.contextId,
      status,
      artifacts,
    };
  }

  private statusOf(standing: Standing, complaint?: string): object {
    const { id, error, refusal } = standing.task;
    const timestamp = iso(updatedAt(this.session.ports.state, standing.task));
    const { question } = standing;
    if (question !== undefined) {
      const { choices, schema } = question;
      const rules =
        (choices ?? schema) === undefined ? [] : [this.part("data", { choices, schema })];
      const messageId = complaint === undefined ? question.id : crypto.randomUUID();
      return {
        ...this.status(
          stateOf(standing),
          messageId,
          [this.part("text", formatQuestion(question, complaint)), ...rules],
          { questionId: question.id },
        ),
        timestamp,
      };
    }
    if (waitsForReviewer(this.session.ports.state, standing.task))
      return {
        ...this.status("working", `${id}-staff`, [this.part("text", WAITS_FOR_REVIEWER)]),
        timestamp,
      };
    const why = error === null ? refusal && standing.output : `${error.code}: ${error.message}`;
    const reason = why === undefined ? [] : [this.part("text", why)];
    return { ...this.status(stateOf(standing), `${id}-end`, reason), timestamp };
  }

  private status(
    state: string,
    messageId?: string,
    parts: readonly object[] = [],
    metadata?: object,
  ): object {
    const by = this.isOlder ? { kind: "message", role: "agent" } : { role: "ROLE_AGENT" };
    return {
      state: this.isOlder ? state : stateName(state),
      ...(parts.length === 0
        ? {}
        : { message: { messageId, ...by, ...this.ids, parts, ...(metadata && { metadata }) } }),
    };
  }

  private update(status: object, final: boolean): object {
    return this.event("statusUpdate", { ...this.ids, status, ...(this.isOlder ? { final } : {}) });
  }

  private text(text: string, append: boolean, lastChunk = false): object {
    return this.event("artifactUpdate", {
      ...this.ids,
      artifact: this.artifact(text),
      append,
      lastChunk,
    });
  }

  private artifact(text: string): object {
    return { artifactId: "answer", name: "answer", parts: [this.part("text", text)] };
  }

  private part(kind: "text" | "data", value: unknown): object {
    return { ...(this.isOlder ? { kind } : {}), [kind]: value };
  }
}
