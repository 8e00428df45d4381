/**
 * Gives a result to the tool calls that Stop has left without one. The AI SDK rejects a history
 * with such a call, and if the call were dropped, the model would not know that it may have
 * happened.
 *
 * Other calls without a result stay as they are, such as a question that the user has ignored.
 * Triad has not interrupted them, so the application decides what they mean.
 */
import { calledName } from "@triad/protocol";
import { readChatMessage } from "../../rules/state/conversations/chat-store.ts";
import { keys } from "../../rules/state/records/keys.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";

interface Message {
  readonly id?: string | undefined;
  readonly role: string;
  readonly parts: readonly { readonly type: string }[];
}

interface ToolPart {
  readonly type: string;
  readonly toolName?: string;
  readonly toolCallId?: string;
  readonly state?: string;
  readonly output?: unknown;
  readonly preliminary?: boolean;
  readonly providerExecuted?: boolean;
  readonly approval?: { readonly approved?: boolean };
}

interface EarlierAnswers {
  /** By the id of a request's last message: whether its newest answer was stopped or still runs. */
  readonly isUnfinished: ReadonlyMap<string | undefined, boolean>;
  /** The calls that a worker has begun, as "name id". */
  readonly begunCalls: ReadonlySet<string>;
}

const OUTCOME_UNKNOWN =
  "The answer was interrupted before this call returned its result. The outcome is unknown: the call may have happened.";
const NOT_APPROVED = "The answer was interrupted before this call was approved, so it did not run.";
const OPEN_STATES: readonly unknown[] = [
  "input-available",
  "approval-requested",
  "approval-responded",
];
const TASKS_SEARCHED = 2_048;

/** The last message is left as it is, because the request may continue it. */
export function closeInterruptedCalls<M extends Message>(
  state: StateReader,
  conversation: string | undefined,
  messages: readonly M[],
): readonly M[] {
  let earlier: EarlierAnswers | undefined;
  let question: M | undefined;
  return messages.map((message, index) => {
    question = message.role === "user" ? message : question;
    if (conversation === undefined || index === messages.length - 1) {
      return message;
    }
    if (!message.parts.some(lacksResult)) {
      return message;
    }

    earlier ??= readEarlierAnswers(state, conversation);
    const { isUnfinished, begunCalls } = earlier;
    // After a click, the answer goes on in a request whose last message is the answer itself.
    const wasStopped = isUnfinished.get(message.id) ?? isUnfinished.get(question?.id) ?? false;
    const parts = message.parts.map((part: ToolPart) =>
      lacksResult(part) && (wasStopped || begunCalls.has(nameCall(part))) ? closeCall(part) : part,
    );
    return { ...message, parts };
  });
}

/** Only the provider can give a result to a call of its own tool. */
const lacksResult = ({ toolCallId, state, preliminary, providerExecuted }: ToolPart): boolean =>
  toolCallId !== undefined &&
  providerExecuted !== true &&
  (OPEN_STATES.includes(state) || preliminary === true);

const nameCall = ({ type, toolName = type.slice("tool-".length), toolCallId }: ToolPart): string =>
  `${toolName} ${toolCallId}`;

function closeCall(part: ToolPart): object {
  const { output: _output, preliminary: _preliminary, approval, ...call } = part;
  if (part.state === "approval-requested") {
    return { ...call, state: "output-error", errorText: NOT_APPROVED };
  }
  if (approval?.approved === false) {
    return { ...call, state: "output-denied", approval };
  }
  return { ...call, state: "output-error", errorText: OUTCOME_UNKNOWN, approval };
}

function readEarlierAnswers(state: StateReader, conversation: string): EarlierAnswers {
  const isUnfinished = new Map<string | undefined, boolean>();
  const begunCalls = new Set<string>();
  const newest = state.conversation(conversation)?.opened ?? 0;
  for (let place = Math.max(1, newest - TASKS_SEARCHED + 1); place <= newest; place++) {
    const listed = state.get(keys.conversationTask(conversation, place));
    const task = listed && state.task(listed.task);
    if (task === undefined) {
      continue;
    }
    const { message } = readChatMessage(state, task.id);
    if (message !== undefined) {
      isUnfinished.set(message, task.status === "cancelled" || task.phase !== "ended");
    }
    // A chat agent's task has one step with one member.
    for (const effect of state.effects(task.id, 1, 0)) {
      if (effect.toolCall !== undefined) {
        begunCalls.add(`${calledName(effect)} ${effect.toolCall}`);
      }
    }
  }
  return { isUnfinished, begunCalls };
}
