/** Finds the edits in a chat that the page keeps, and the tasks that they replace. */
import type { TaskRecord } from "../../../rules/state/records/records.ts";
import type { AdapterPorts } from "../../adapter-ports.ts";
import { parseAnswerId } from "../chunks/page-ids.ts";
import { digestMessage, isSameMessage } from "../message-digest.ts";
import { chooseOtherVersions } from "../stored/other-versions.ts";
import type { SentMessage, UiRequest } from "../ui-messages.ts";
import type { PageChat } from "./page-chat.ts";

/** So many of the user's newest messages are compared. A task has room for a note of each. */
const COMPARED_MAX = 16;

export class PageEdits {
  private readonly ports: AdapterPorts;
  private readonly asked: UiRequest;
  private readonly toKey: (message: SentMessage) => string;
  /** The known messages that have changed, each with the task of its earlier version. */
  private readonly edited: ReadonlyMap<SentMessage, string>;

  constructor(ports: AdapterPorts, chat: PageChat, user: string | undefined, asked: UiRequest) {
    const { state } = ports;
    this.ports = ports;
    this.asked = asked;
    this.toKey = ({ id }) => chat.digestOfMessage(user, id);
    const own = asked.messages.filter(({ role }) => role === "user").slice(-COMPARED_MAX);
    // Some programs give all their messages one id.
    const hasIds = new Set(own.map(({ id }) => id)).size === own.length;
    this.edited = new Map(
      (hasIds ? own : []).flatMap((message) => {
        const { task = "", shown } = state.request(this.toKey(message))?.tasks.at(-1) ?? {};
        return shown === undefined || isSameMessage(state, task, shown, message)
          ? []
          : [[message, task]];
      }),
    );
  }

  /**
   * An edit begins a conversation that has only the page's texts, so it is told of all calls.
   * @param tasks those of the user in this chat, the oldest first
   */
  async findOtherVersions(tasks: readonly TaskRecord[]): ReturnType<typeof chooseOtherVersions> {
    const from = this.findFirstReplaced(tasks);
    if (from === undefined) return undefined;
    return chooseOtherVersions(this.ports.state, tasks.toReversed(), {
      conversation: tasks.at(-1)?.conversation,
      isReplaced: (task) => tasks.indexOf(task) >= from,
    });
  }

  /** Remembers the new and the edited messages, as they have arrived for this task. */
  async note(task: string): Promise<void> {
    const messages = new Set([...this.edited.keys(), ...this.asked.messages.slice(-1)]);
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
    const { again, messageId, message, messages } = this.asked;
    const [first] = this.edited.values();
    if (first !== undefined) return tasks.findIndex(({ id }) => id === first);
    // The page may also say so itself. Messages from before 0.7.0 have no digest.
    if (again || messageId !== message) return undefined;
    const kept = new Set(messages.map(({ id }) => parseAnswerId(id)));
    return tasks.findLastIndex(({ id }) => kept.has(id)) + 1;
  }
}
