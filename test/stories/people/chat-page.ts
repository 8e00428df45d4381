/** The page of docs/connect/chat-pages.md and its user: the class behind `useChat`, and `chatHandler`. */
import {
  AbstractChat,
  type ChatState,
  DefaultChatTransport,
  type DynamicToolUIPart,
  getToolName,
  isToolUIPart,
  lastAssistantMessageIsCompleteWithApprovalResponses,
  lastAssistantMessageIsCompleteWithToolCalls,
  type ToolUIPart,
  type UIMessage,
} from "ai";
import { chatHandler, type TaskRow } from "triad/client";
import {
  checkShownMessages,
  checkStoredChat,
  describeMessage,
  type StoredChat,
} from "../invariants/page.ts";
import { CHAT, type Play, USER } from "../play.ts";
import { hasChatAgent } from "../script/story.ts";
import type { Question } from "../task-list.ts";
import { Stuck } from "../trace.ts";
import type { Channel } from "./channel.ts";
import { createOwnRoute } from "./own-route.ts";
import { choose, createCheckedFetch } from "./requests.ts";

/** Only a name. Requests go straight to the handler. */
const API = "http://127.0.0.1/api/chat";

type Button = ToolUIPart | DynamicToolUIPart;

class Chat extends AbstractChat<UIMessage> {}

/** Copies messages, as React's state does. */
function createState(messages: UIMessage[]): ChatState<UIMessage> {
  return {
    status: "ready",
    error: undefined,
    messages,
    snapshot: (thing) => structuredClone(thing),
    pushMessage(message) {
      this.messages = [...this.messages, structuredClone(message)];
    },
    popMessage() {
      this.messages = this.messages.slice(0, -1);
    },
    replaceMessage(index, message) {
      this.messages = this.messages.with(index, structuredClone(message));
    },
  };
}

export class ChatPage implements Channel {
  private readonly play: Play;
  private readonly isStored: boolean;
  private readonly fetch: typeof fetch;
  private chat: Chat;
  private responses = 0;
  private responsesBeforeClick = 0;
  /** The user has clicked, and the page has not sent that yet. */
  private hasUnsentClick = false;
  private hasSwitchedVersion = false;
  /** The messages that an edit has taken out of a chat that only the browser keeps. */
  private readonly editedAway: string[] = [];

  constructor(play: Play) {
    const { urls, token } = play.access;
    this.play = play;
    this.isStored = play.story.channel === "storedChat";
    const handler = chatHandler({
      urls,
      token,
      user: () => USER,
      ...(this.isStored && { history: "stored" }),
      ...(play.agent && { agents: [play.agent] }),
    });
    const route = play.story.channel === "ownRoute" ? createOwnRoute(play) : handler;
    this.fetch = createCheckedFetch(play.trace, route);
    this.chat = this.createChat([]);
  }

  say(text: string): Promise<void> {
    return this.send(() => this.chat.sendMessage({ text }));
  }

  async edit(text: string, which?: number): Promise<void> {
    const isOrder = (message: UIMessage): boolean =>
      message.role === "user" && describeMessage(message).includes("job");
    const message = choose(this.chat.messages.filter(isOrder), which);
    if (message === undefined) return;
    const replaced = this.chat.messages.slice(this.chat.messages.indexOf(message)).filter(isOrder);
    if (this.play.story.channel === "keptChat")
      this.editedAway.push(...replaced.map(describeMessage));
    await this.send(() => this.chat.sendMessage({ text, messageId: message.id }));
  }

  async regenerate(): Promise<void> {
    if (this.chat.messages.length > 0) await this.send(() => this.chat.regenerate());
  }

  async switchVersion(which?: number): Promise<void> {
    const head = choose((await this.open()).versions?.[0]?.heads ?? [], which);
    if (head === undefined) return;
    this.hasSwitchedVersion = true;
    await this.request("PATCH", "", { head });
    await this.reload();
  }

  async stop(): Promise<void> {
    await this.request("POST", "/stop", {});
  }

  async disconnect(): Promise<void> {
    await this.chat.stop();
    await this.waitUntilIdle();
  }

  async reload(): Promise<void> {
    await this.disconnect();
    const { messages = [] } = this.isStored ? await this.open() : this.chat;
    this.chat = this.createChat(messages);
    this.play.trace.note(`page: reloads with ${describeMessage(this.chat.lastMessage)}`);
    await this.send(() => this.chat.resumeStream());
  }

  /** Clicks all buttons of the last message. A no goes to the first. */
  async answer(question: Question, isYes: boolean): Promise<boolean> {
    const { tasks, world } = this.play;
    const asker = tasks.listChain(question.row.task).at(-1) ?? question.row;
    if (asker.startedBy || asker.reportOf) return this.answerInBackground(question, asker, isYes);
    const newest = tasks.rows.findLast((row) => !row.calledBy && !row.startedBy);
    if (this.hasSwitchedVersion || tasks.findRoot(question.row.task) !== newest?.task) return false;
    // The chat's answer has ended, and stays so if an operator retries only a subagent.
    const isRetriedAlone = tasks
      .listChain(question.row.task)
      .some(({ task }) => task !== newest.task && this.play.retried.has(task));
    if (newest.endedAt && isRetriedAlone) return false;
    // An edit that answers an older question opens no newer task.
    if (this.editedAway.includes(newest.input)) return false;
    world.gate.open();
    await this.waitUntilIdle();
    // An idle page does not learn what was answered or retried elsewhere.
    if (this.listButtons().length === 0) {
      await this.reload();
      await this.waitUntilIdle();
    }
    if (!(await tasks.isOpen(question))) return true;
    if (this.listButtons().length > 0) return this.clickButtons(isYes);
    if (this.hasRepliedToOlderTask(newest)) return false;
    throw new Stuck("page/lacks-question", describeMessage(this.chat.lastMessage));
  }

  showsQuestion(): boolean {
    return this.chat.messages.some((message) => this.listButtons(message).length > 0);
  }

  /** A background question for the user must end the chat's last answer, once that has ended. */
  private async answerInBackground(
    question: Question,
    asker: TaskRow,
    isYes: boolean,
  ): Promise<boolean> {
    const { tasks, world, story } = this.play;
    if (question.answeredBy !== "user" && !question.question?.includes("for-inChat")) return false;
    world.gate.open();
    await this.play.advance();
    const messages = tasks.rows.filter((row) => tasks.findRequest(row.task) === row.task);
    const isBusy = tasks.open.some(
      (row) =>
        row.task !== asker.task && messages.some((one) => one.conversation === row.conversation),
    );
    // A chat that only the browser keeps has no link to its earlier conversations.
    const { conversation } = tasks.known.get(tasks.findRequest(asker.task)) ?? {};
    const isLeft = story.channel === "keptChat" && conversation !== messages.at(-1)?.conversation;
    if (isBusy || isLeft) return false;
    world.gate.open();
    await this.reload();
    await this.waitUntilIdle();
    if (!(await tasks.isOpen(question))) return true;
    if (this.listButtons().length > 0) return this.clickButtons(isYes);
    throw new Stuck("page/lacks-background-question", describeMessage(this.chat.lastMessage));
  }

  /** A reply goes to an older task if that asks with `inChat`. The last message is then its answer. */
  private hasRepliedToOlderTask(newest: TaskRow): boolean {
    const { story, tasks } = this.play;
    const [reply, answer] = this.chat.messages.slice(-2);
    return (
      Object.values(story.tools).some(({ asks }) => asks === "inChat") &&
      reply?.role === "user" &&
      describeMessage(reply) !== newest.input &&
      tasks.rows.some(({ task }) => task !== newest.task && answer?.id.includes(`${task}~`))
    );
  }

  async clickButtons(isYes: boolean): Promise<boolean> {
    this.play.world.gate.open();
    await this.waitUntilIdle();
    const buttons = this.listButtons();
    if (buttons.length === 0 || this.hasCutCall(buttons)) return false;
    const clickedIds = new Set(buttons.map(({ toolCallId }) => toolCallId));
    for (const [n, button] of buttons.entries()) await this.click(button, isYes || n > 0);
    // The SDK sends a tool's output at once. Further clicks follow when that stream has ended.
    // If it has brought new buttons, the SDK waits for those too.
    const isSent = (): boolean =>
      !this.hasUnsentClick && this.responses > this.responsesBeforeClick;
    const hasNewButtons = (): boolean =>
      this.chat.status === "ready" &&
      this.listButtons().some(({ toolCallId }) => !clickedIds.has(toolCallId));
    await this.play.waitUntil("page/click-not-sent", () => isSent() || hasNewButtons());
    return isSent() || this.clickButtons(true);
  }

  async check(): Promise<void> {
    await this.waitUntilIdle();
    checkShownMessages(this.play, this.chat.messages);
    if (this.isStored) checkStoredChat(this.play, await this.open(), this.chat.lastMessage);
  }

  private createChat(messages: UIMessage[]): Chat {
    const { trace } = this.play;
    const countingFetch: typeof fetch = (url, init) =>
      this.fetch(url, init).finally(() => this.responses++);
    return new Chat({
      id: CHAT,
      state: createState(messages),
      transport: new DefaultChatTransport({ api: API, fetch: countingFetch }),
      sendAutomaticallyWhen: (state) => this.decideToSend(state),
      onFinish: ({ message }) => void trace.note(`page: shows ${describeMessage(message)}`),
      onError: (error) => {
        trace.note(`page: error ${error.message.slice(0, 200)}`);
        if (/UIMessageStream|TypeValidation/.test(error.name))
          trace.fail("page/rejects-stream", error.message);
      },
    });
  }

  private decideToSend(state: { messages: UIMessage[] }): boolean {
    const sends =
      lastAssistantMessageIsCompleteWithToolCalls(state) ||
      lastAssistantMessageIsCompleteWithApprovalResponses(state);
    if (!sends) return false;
    if (this.hasUnsentClick) {
      this.hasUnsentClick = false;
      this.responsesBeforeClick = this.responses;
      return true;
    }
    this.play.trace.fail("page/sends-while-idle", describeMessage(state.messages.at(-1)));
    return false;
  }

  /** Ends the stream, begins a request, and waits until the server has taken it. */
  private async send(begin: () => Promise<void>): Promise<void> {
    await this.disconnect();
    const { responses, play } = this;
    begin().catch((error) => play.trace.fail("page/throws", String(error)));
    await play.waitUntil("progress/message-not-taken", () => this.responses > responses);
  }

  waitUntilIdle(): Promise<void> {
    return this.play.waitUntil("page/stream-never-ends", () =>
      ["ready", "error"].includes(this.chat.status),
    );
  }

  private listButtons(message = this.chat.lastMessage): readonly Button[] {
    const isForPage = (tool: string): boolean =>
      tool === "ask" || this.play.story.tools[tool]?.kind === "browser";
    const calls = message?.parts.filter(isToolUIPart) ?? [];
    return calls.filter(
      (call) =>
        call.state === "approval-requested" ||
        (call.state === "input-available" && isForPage(getToolName(call))),
    );
  }

  /** Stop leaves the running call of a chat agent open, and `useChat` then sends no click. */
  private hasCutCall(buttons: readonly Button[]): boolean {
    const calls = this.chat.lastMessage?.parts.filter(isToolUIPart) ?? [];
    const isCut = (call: Button): boolean =>
      call.state === "input-available" && !buttons.includes(call);
    return hasChatAgent(this.play.story) && calls.some(isCut);
  }

  private async click(button: Button, approved: boolean): Promise<void> {
    this.hasUnsentClick = true;
    const tool = getToolName(button);
    const at = this.play.trace.note(`page: ${approved ? "yes" : "no"} to ${tool}`);
    // The approval of another try comes as a question.
    const [, triedAgain] = /May the tool \W+(pay\d+)/.exec(JSON.stringify(button.input)) ?? [];
    if (triedAgain) this.play.consents.push({ tool: triedAgain, at });
    this.play.notePrice(JSON.stringify(button.input), at);
    if (button.state !== "approval-requested")
      return this.chat.addToolOutput({ tool, toolCallId: button.toolCallId, output: "yes" });
    if (approved) this.play.consents.push({ tool, at });
    return this.chat.addToolApprovalResponse({ id: button.approval.id, approved });
  }

  private async open(): Promise<StoredChat> {
    return JSON.parse(await this.request("GET", ""));
  }

  private async request(method: string, path: string, body?: object): Promise<string> {
    const content = body && {
      body: JSON.stringify(body),
      headers: { "content-type": "application/json" },
    };
    const response = await this.fetch(`${API}/${CHAT}${path}`, { method, ...content });
    return response.text();
  }
}
