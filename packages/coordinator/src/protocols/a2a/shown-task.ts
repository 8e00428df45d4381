/**
 * A task and its events in the words of A2A 1.0, or of 0.3.
 *
 * A task has one artifact. In a stream, it holds the text of the current step, and at the end the task's output. So a client gets the same answer with and
 * without a stream.
 */
import { nameIn, type Part, type TaskStatus } from "@triad/protocol";
import { iso } from "../../iso-time.ts";
import { questionText } from "../parts/questions.ts";
import type { Session, Standing } from "../session/session.ts";

/** A task that waits without a question sleeps. */
const STATES: Readonly<Record<TaskStatus, string>> = {
  ...{ queued: "submitted", running: "working", waiting: "working" },
  ...{ completed: "completed", failed: "failed", expired: "failed", cancelled: "canceled" },
};
export const stateOf = ({ task, question }: Standing): string =>
  question !== undefined ? "input-required" : task.refusal === undefined ? STATES[task.status] : "rejected";
export const stateName = (state: string): string => `TASK_STATE_${state.toUpperCase().replace("-", "_")}`;

const KINDS = { task: "task", statusUpdate: "status-update", artifactUpdate: "artifact-update" } as const;

export class ShownTask {
  private readonly session: Session;
  private readonly isOlder: boolean;
  private readonly ids: { readonly taskId: string; readonly contextId: string };

  constructor(session: Session, isOlder: boolean, taskId: string) {
    const { conversation } = session.ports.reads.found(taskId);
    this.session = session;
    this.isOlder = isOlder;
    // A client that has chosen the id expects it back without the name of its space.
    this.ids = { taskId, contextId: session.caller.space === "" ? conversation : nameIn(conversation) };
  }

  /** @param complaint why the last answer was refused */
  whole(standing: Standing, complaint?: string): object {
    const { output } = standing;
    return this.task(this.statusOf(standing, complaint), output === undefined ? [] : [this.artifact(output)]);
  }

  event(kind: keyof typeof KINDS, fields: object): object {
    return this.isOlder ? { kind: KINDS[kind], ...fields } : { [kind]: fields };
  }

  /** @param answered the question that the request has answered. The client knows the tool calls before it */
  async *events(signal: AbortSignal, answered?: string, complaint?: string): AsyncGenerator<object, void> {
    yield this.event("task", this.task(this.status("working"), []));
    let shown = "";
    let isNew = answered === undefined;
    for await (const part of this.session.follow(this.ids.taskId, signal)) {
      if (part.type === "text") {
        yield this.text(part.text, shown !== "");
        shown += part.text;
      } else if (part.type === "void") {
        shown = part.kept;
        yield this.text(shown, false);
      } else if (part.type === "step") shown = "";
      else if (part.type === "answer") isNew ||= part.id === answered;
      else if (isNew) yield* this.tool(part);
    }
    const standing = await this.session.standing(this.ids.taskId);
    const { output } = standing;
    if (output !== undefined) yield output === shown && shown !== "" ? this.text("", true, true) : this.text(output, false, true);
    yield this.update(this.statusOf(standing, complaint), true);
  }

  private *tool(part: Part): Generator<object> {
    if (part.type !== "call" && part.type !== "result") return;
    yield this.update(this.status("working", `${this.ids.taskId}-${part.type}-${part.id}`, [this.part("data", part)]), false);
  }

  private task(status: object, artifacts: readonly object[]): object {
    return { ...(this.isOlder ? { kind: "task" } : {}), id: this.ids.taskId, contextId: this.ids.contextId, status, artifacts };
  }

  private statusOf(standing: Standing, complaint: string | undefined): object {
    const { id, error, endedAt, refusal } = standing.task;
    const { question } = standing;
    if (question !== undefined) {
      const { choices, schema } = question;
      const rules = (choices ?? schema) === undefined ? [] : [this.part("data", { choices, schema })];
      const messageId = complaint === undefined ? question.id : crypto.randomUUID();
      return this.status(stateOf(standing), messageId, [this.part("text", questionText(question, complaint)), ...rules]);
    }
    const why = error === null ? refusal && standing.output : `${error.code}: ${error.message}`;
    const reason = why === undefined ? [] : [this.part("text", why)];
    return { ...this.status(stateOf(standing), `${id}-end`, reason), ...(endedAt === null ? {} : { timestamp: iso(endedAt) }) };
  }

  private status(state: string, messageId?: string, parts: readonly object[] = []): object {
    const by = this.isOlder ? { kind: "message", role: "agent" } : { role: "ROLE_AGENT" };
    return {
      state: this.isOlder ? state : stateName(state),
      ...(parts.length === 0 ? {} : { message: { messageId, ...by, ...this.ids, parts } }),
    };
  }

  private update(status: object, final: boolean): object {
    return this.event("statusUpdate", { ...this.ids, status, ...(this.isOlder ? { final } : {}) });
  }

  private text(text: string, append: boolean, lastChunk = false): object {
    return this.event("artifactUpdate", { ...this.ids, artifact: this.artifact(text), append, lastChunk });
  }

  private artifact(text: string): object {
    return { artifactId: "answer", name: "answer", parts: [this.part("text", text)] };
  }

  private part(kind: "text" | "data", value: unknown): object {
    return { ...(this.isOlder ? { kind } : {}), [kind]: value };
  }
}
