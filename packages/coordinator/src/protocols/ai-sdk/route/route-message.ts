/**
 * A new message that a route has passed to `client.streamChat`, and the steps that find or open its
 * task. take-message.ts combines these steps.
 *
 * The client may retry a call of `streamChat`, and each retry must get the same task. But if the same
 * message comes in another call, the user wants another answer.
 */
import { TriadError } from "@triad/protocol";
import { readChatMessage } from "../../../rules/state/features/chats/chat-store.ts";
import { isReport } from "../../../rules/state/records/background-records.ts";
import type { TaskRecord } from "../../../rules/state/records/records.ts";
import type { AdapterPorts } from "../../adapter-ports.ts";
import type { ChatRequest } from "../../chats/chat-request.ts";
import { findTasksByDigest } from "../../chats/earlier-task.ts";
import { hasWorked } from "../../chats/regenerated.ts";
import { Session } from "../../session/session.ts";
import type { StoredChat } from "../stored/stored-chat.ts";
import { type Position, StoredMessage, type Taken } from "../stored/stored-message.ts";
import { isAboutCall, UiAnswers } from "../ui-answers.ts";
import type { RouteRequest, UiRequest } from "../ui-messages.ts";

/**
 * The task whose answer is to be streamed. "startOver" means that a task of the chat has just been
 * ended, so the chat must be read again.
 */
export type RouteResult = Taken | "startOver";

/** How the route's messages compare with the chat that Triad has. */
export interface HistoryMatch {
  /** The task that the last message has opened in an earlier call. */
  readonly repeated: TaskRecord | undefined;
  /** The task that a new one would follow. */
  readonly after: TaskRecord | undefined;
  /** Whether the user has changed a message of the branch that the chat shows. */
  readonly isEdit: boolean;
}

export class RouteMessage extends StoredMessage {
  private readonly call: RouteRequest;
  private readonly session: Session;
  private cachedCallDigest: string | undefined;

  constructor(
    ports: AdapterPorts,
    caller: ChatRequest["caller"],
    chat: StoredChat,
    asked: UiRequest & { readonly route: RouteRequest },
  ) {
    super(ports, caller, chat, asked);
    this.call = asked.route;
    this.session = new Session(ports, caller);
  }

  /** Identifies this message in this call of `streamChat`. It is the same in each retry. */
  private get callDigest(): string {
    this.cachedCallDigest ??= this.request(this.call.request).sender.digest;
    return this.cachedCallDigest;
  }

  /**
   * Returns the earlier result if the message has already answered a question, or if this request
   * retries a call that already has a task.
   * @throws TriadError TRIAD_CHAT_NOT_FOUND if the call had a task, and that task is gone
   */
  async findEarlierResult({ repeated }: HistoryMatch): Promise<Taken | undefined> {
    const { state } = this.ports;
    const reply = readChatMessage(state, repeated?.id ?? "").replies?.find(
      ({ message }) => message === this.sent.id,
    );
    if (repeated !== undefined && reply !== undefined) return this.repeatReply(repeated, reply);

    const earlierTask = findTasksByDigest(state, this.callDigest).at(-1);
    if (earlierTask !== undefined) return this.repeat(earlierTask, []);
    if (this.call.hasBegun)
      throw new TriadError("TRIAD_CHAT_NOT_FOUND", "The chat was deleted during its answer.");
    return undefined;
  }

  /** Whether the message repeats that of the chat's last task, and that task has used tools. */
  repeatsHeadWithWork({ repeated }: HistoryMatch): boolean {
    if (repeated === undefined || repeated.id !== this.head?.id) return false;
    return hasWorked(this.ports.state, repeated);
  }

  /**
   * Ends the chat's last task if it waits for a browser tool whose call the messages no longer have.
   * @returns whether the task has ended
   */
  async endDroppedWaits(): Promise<boolean> {
    return this.head !== undefined && this.createUiAnswers(this.head).endDroppedWaits();
  }

  /** Shows the answer of an earlier task again. An edit cancels the open tasks that it replaces. */
  async showEarlierAnswer(
    { repeated, isEdit }: HistoryMatch,
    task: string,
    notice: string | undefined,
  ): Promise<Taken> {
    const { callDigest, chat, session } = this;
    for (const id of isEdit ? chat.listOpenOnOtherBranches(repeated) : []) await session.cancel(id);
    const result = await this.showAgain(task, notice);
    await session.note(callDigest, task);
    return result;
  }

  /**
   * Takes the message as the answer to an open question of the chat's last task. Returns undefined
   * if the message does not follow that task, or if there is no question that a text can answer.
   */
  async answerOpenQuestion({ after }: HistoryMatch): Promise<Taken | undefined> {
    if (after?.id !== this.head?.id || this.asked.hasClicked) return undefined;
    const found = await this.findQuestion();
    if (found === undefined || isAboutCall(this.ports.state, found[1])) return undefined;
    return this.reply(...found);
  }

  /**
   * If the message follows the chat's last task, it declines its open approvals and browser tools.
   * Those of a report stay open unless the sender has seen them.
   */
  async declineOpenCalls({ after }: HistoryMatch): Promise<void> {
    for (const task of after?.id === this.head?.id ? this.asking : [])
      await this.createUiAnswers(task).declineCalls(
        (question) => !isReport(task) || this.hasSeen(task, question),
      );
  }

  /** Opens a new task. Only an edit or a repeated message cancels the tasks that it replaces. */
  openTask(
    route: HistoryMatch & NonNullable<Position["route"]>,
    notice: string | undefined,
  ): Promise<Taken> {
    const { after, repeated, isEdit } = route;
    const keepsOthers = !isEdit && repeated === undefined;
    return this.open({ after, history: [], route, keepsOthers }, this.call.request, notice);
  }

  private createUiAnswers(task: TaskRecord): UiAnswers {
    return new UiAnswers(this.session, this.chat.user, [task], this.asked);
  }
}
