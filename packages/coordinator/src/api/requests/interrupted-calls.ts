/**
 * Finds out what became of the tool calls that have no result in the messages of a chat agent's
 * request. The earlier tasks of the chat have ended by then, so each start gets the same answer.
 */
import { calledName, limits, utf8Length } from "@triad/protocol";
import type { OpenCall, OpenCallState } from "@triad/protocol/internal";
import { readChatMessage } from "../../rules/state/features/chats/chat-store.ts";
import { keys } from "../../rules/state/records/keys.ts";
import type { EffectRecord, TaskRecord } from "../../rules/state/records/records.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";

const TASKS_SEARCHED = 2_048;

/** Returns the states of the first calls only, if their results don't fit into one reply. */
export function readOpenCalls(
  state: StateReader,
  task: TaskRecord,
  calls: readonly OpenCall[],
): readonly OpenCallState[] {
  const answers = new EarlierAnswers(state, task);
  const states: OpenCallState[] = [];
  let bytes = 0;
  for (const call of calls) {
    const callState = answers.readCall(call);
    bytes += utf8Length(JSON.stringify(callState));
    if (bytes > limits.READ_PAGE_BYTES_MAX && states.length > 0) {
      break;
    }
    states.push(callState);
  }
  return states;
}

class EarlierAnswers {
  private readonly state: StateReader;
  /** The newest task for each id of a request's last message. */
  private readonly byMessage = new Map<string | undefined, TaskRecord>();
  /** The earlier tasks that were stopped or have failed. */
  private readonly incomplete: TaskRecord[] = [];
  private readonly effects = new Map<string, readonly EffectRecord[]>();

  constructor(state: StateReader, { id, conversation }: TaskRecord) {
    this.state = state;
    const newest = state.conversation(conversation)?.opened ?? 0;
    for (let position = Math.max(1, newest - TASKS_SEARCHED + 1); position <= newest; position++) {
      const listed = state.get(keys.conversationTask(conversation, position));
      const task = listed && state.task(listed.task);
      if (task?.id === id) {
        break;
      }
      if (task !== undefined) {
        this.byMessage.set(readChatMessage(state, task.id).message, task);
      }
      if (task !== undefined && task.status !== "completed") {
        this.incomplete.push(task);
      }
    }
  }

  readCall(call: OpenCall): OpenCallState {
    // After an approval, the answer continues in a request whose last message is the answer itself.
    const [task] = call.messages.flatMap((message) => this.byMessage.get(message) ?? []);
    if (task === undefined) {
      // No task matches, so the application has changed its messages' ids. Some models reuse call
      // ids, so the call's id alone is not enough to return a recorded result.
      return { isInterrupted: this.incomplete.some((one) => this.findRecord(one, call)) };
    }

    const record = this.findRecord(task, call);
    return {
      isInterrupted: record !== undefined || task.status === "cancelled",
      ...(record?.outcome?.kind === "returned" && { outcome: record.outcome }),
    };
  }

  private findRecord({ id }: TaskRecord, { name, toolCall }: OpenCall): EffectRecord | undefined {
    // A chat agent's task has one step with one member.
    const effects = this.effects.get(id) ?? this.state.effects(id, 1, 0);
    this.effects.set(id, effects);
    return effects.findLast(
      (one) => one.toolCall === toolCall && one.parent === undefined && calledName(one) === name,
    );
  }
}
