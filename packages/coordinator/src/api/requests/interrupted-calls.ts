/**
 * Finds out what became of the tool calls that have no result in the messages of a chat agent's
 * request. The earlier tasks of the chat have ended by then, so each start gets the same answer.
 *
 * A call stays open only if a completed answer of this chat has left it to the browser or the user.
 * Every other call counts as interrupted, because it may have begun.
 */
import { calledName, limits, type StoredBody, utf8Length } from "@triad/protocol";
import type { OpenCall, OpenCallState } from "@triad/protocol/internal";
import { readChatMessage } from "../../rules/state/features/chats/chat-store.ts";
import type { EffectRecord } from "../../rules/state/records/effect-records.ts";
import { keys } from "../../rules/state/records/keys.ts";
import type { TaskRecord } from "../../rules/state/records/records.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { readChatAnswer } from "../views/chat-answer.ts";

interface Ports {
  readonly state: StateReader;
  readBody(body: StoredBody): Promise<string>;
}

const TASKS_SEARCHED = 2_048;

/** Returns the states of the first calls only, if their results don't fit into one reply. */
export async function readOpenCalls(
  ports: Ports,
  task: TaskRecord,
  calls: readonly OpenCall[],
): Promise<readonly OpenCallState[]> {
  const answers = new EarlierAnswers(ports, task);
  const states: OpenCallState[] = [];
  let bytes = 0;
  for (const call of calls) {
    const callState = await answers.readCall(call);
    bytes += utf8Length(JSON.stringify(callState));
    if (bytes > limits.READ_PAGE_BYTES_MAX && states.length > 0) {
      break;
    }
    states.push(callState);
  }
  return states;
}

/**
 * Whether the tool, or a call inside it, passes its key to an equal call. Only their options count,
 * because the key itself moves on to the next equal call.
 */
function sharesKey(record: EffectRecord, effects: readonly EffectRecord[]): boolean {
  const calls = new Map([[record.n, record]]);
  for (const one of effects) if (calls.has(one.parent ?? 0)) calls.set(one.n, one);
  return [...calls.values()].some(
    ({ equality, onDoubt, readOnly }) =>
      equality?.rule !== undefined && onDoubt === "sameKey" && readOnly !== true,
  );
}

class EarlierAnswers {
  private readonly ports: Ports;
  /** The tasks for each id of a request's last message, the newest first. */
  private readonly byMessage = new Map<string | undefined, TaskRecord[]>();
  private readonly effects = new Map<string, readonly EffectRecord[]>();
  private readonly shownCallIds = new Map<string, ReadonlySet<unknown>>();

  constructor(ports: Ports, current: TaskRecord) {
    const { state } = ports;
    const { id, conversation } = current;
    this.ports = ports;
    const newest = state.conversation(conversation)?.opened ?? 0;
    for (let position = Math.max(1, newest - TASKS_SEARCHED + 1); position <= newest; position++) {
      const listed = state.get(keys.conversationTask(conversation, position));
      const task = listed && state.task(listed.task);
      if (task?.id === id) {
        break;
      }
      if (task !== undefined) {
        const { message } = readChatMessage(state, task.id);
        this.byMessage.set(message, [task, ...(this.byMessage.get(message) ?? [])]);
      }
    }
  }

  async readCall(call: OpenCall): Promise<OpenCallState> {
    // After an approval, the answer continues in a request whose last message is the answer itself.
    // After Regenerate, a message has several answers, and the history may have any of them.
    const tasks = call.messages.flatMap((message) => this.byMessage.get(message) ?? []);
    let hasIncompleteAnswer = false;
    for (const task of tasks) {
      const record = this.findRecord(task, call);
      if (record !== undefined) {
        const { outcome } = record;
        if (outcome?.kind === "returned") return { isInterrupted: true, outcome };
        const isKeyShared = sharesKey(record, this.readEffects(task));
        return { isInterrupted: true, ...(isKeyShared && { sharesKey: true }) };
      }
      hasIncompleteAnswer ||= task.status !== "completed";
      if (!hasIncompleteAnswer && (await this.showsCall(task, call))) {
        return { isInterrupted: false };
      }
    }
    // The answer may be from another chat, or the application has changed its messages' ids. Some
    // models reuse call ids, so the call's id alone is not enough to return a recorded result.
    return { isInterrupted: true };
  }

  private readEffects({ id }: TaskRecord): readonly EffectRecord[] {
    // A chat agent's task has one step with one member.
    const effects = this.effects.get(id) ?? this.ports.state.effects(id, 1, 0);
    this.effects.set(id, effects);
    return effects;
  }

  private findRecord(task: TaskRecord, { name, toolCall }: OpenCall): EffectRecord | undefined {
    return this.readEffects(task).findLast(
      (one) => one.toolCall === toolCall && one.parent === undefined && calledName(one) === name,
    );
  }

  /** Whether the task's answer has sent this call to the browser. */
  private async showsCall({ id }: TaskRecord, { toolCall }: OpenCall): Promise<boolean> {
    if (!this.shownCallIds.has(id)) {
      const { lines } = await readChatAnswer(this.ports.state, id, this.ports.readBody);
      const callIds = lines.flatMap((line) => Object(JSON.parse(line)).toolCallId ?? []);
      const toStoredId = (callId: unknown): string =>
        String(callId).slice(0, limits.KEY_LENGTH_MAX).toWellFormed();
      this.shownCallIds.set(id, new Set(callIds.map(toStoredId)));
    }
    return this.shownCallIds.get(id)?.has(toolCall) === true;
  }
}
