/**
 * Detects edited messages in a chat whose history the browser keeps, and finds the tasks that an
 * edit replaces. A hash of each message is recorded, so that the next request can be compared with
 * it.
 */
import type { TaskRecord } from "../../../rules/state/records/records.ts";
import type { AdapterPorts } from "../../adapter-ports.ts";
import { parseAnswerId } from "../chunks/ui-ids.ts";
import { digestMessage, isSameMessage } from "../message-digest.ts";
import { chooseOtherVersions } from "../stored/other-versions.ts";
import type { SentMessage, UiRequest } from "../ui-messages.ts";
import type { BrowserChat } from "./browser-chat.ts";

/**
 * How many of the user's newest messages are compared. A task has room to record a hash of each.
 */
const COMPARED_MAX = 16;

export class BrowserChatEdits {
  private readonly ports: AdapterPorts;
  private readonly request: UiRequest;
  private readonly toKey: (message: SentMessage) => string;
  /** The known messages that have changed, each with the task of its earlier version. */
  private readonly edited: ReadonlyMap<SentMessage, string>;

  constructor(
    ports: AdapterPorts,
    chat: BrowserChat,
    user: string | undefined,
    request: UiRequest,
  ) {
    const { state } = ports;
    this.ports = ports;
    this.request = request;
    this.toKey = ({ id }) => chat.digestOfMessage(user, id);
    const userMessages = request.messages
      .filter(({ role }) => role === "user")
      .slice(-COMPARED_MAX);
    // Some clients give all their messages the same id. Edits can't be detected then.
    const hasIds = new Set(userMessages.map(({ id }) => id)).size === userMessages.length;
    this.edited = new Map(
      (hasIds ? userMessages : []).flatMap((message) => {
        const { task = "", shown: recordedHash } =
          state.request(this.toKey(message))?.tasks.at(-1) ?? {};
        return recordedHash === undefined || isSameMessage(state, task, recordedHash, message)
          ? []
          : [[message, task]];
      }),
    );
  }

  /**
   * Returns the tasks that an edit cancels or reports, or undefined if there is no edit. An edit
   * begins a conversation that has only the browser's texts, so the calls of all earlier tasks are
   * reported to it.
   * @param tasks the user's tasks in this chat, the oldest first
   */
  async findOtherVersions(tasks: readonly TaskRecord[]): ReturnType<typeof chooseOtherVersions> {
    const from = this.findFirstReplaced(tasks);
    if (from === undefined) return undefined;
    return chooseOtherVersions(
      this.ports.state,
      tasks.toReversed(),
      (task) => tasks.indexOf(task) >= from,
    );
  }

  /**
   * Records a hash of the new message and of each edited one, together with this task. This uses
   * the table that deduplicates requests, whose field `shown` can hold any string. Its flag for a
   * disconnected client (`isLeft`) does not apply.
   */
  async note(task: string): Promise<void> {
    const messages = new Set([...this.edited.keys(), ...this.request.messages.slice(-1)]);
    await Promise.all(
      [...messages].map((message) =>
        this.ports.commands.write({
          type: "NoteRequest",
          digest: this.toKey(message),
          task,
          isLeft: false,
          shown: digestMessage(message),
        }),
      ),
    );
  }

  private findFirstReplaced(tasks: readonly TaskRecord[]): number | undefined {
    const { again: isRegenerate, messageId, message, messages } = this.request;
    const [first] = this.edited.values();
    if (first !== undefined) return tasks.findIndex(({ id }) => id === first);
    // The browser may also declare an edit with `messageId`. That is needed for messages from
    // before 0.7.0, which have no recorded hash.
    if (isRegenerate || messageId !== message) return undefined;
    const remainingTaskIds = new Set(messages.map(({ id }) => parseAnswerId(id)));
    return tasks.findLastIndex(({ id }) => remainingTaskIds.has(id)) + 1;
  }
}
