/** What the user and the staff do. An action that does not fit its moment does nothing. */
import { checkApproval, checkUnseenQuestions } from "../invariants/consent.ts";
import { CHAT, type Play, USER } from "../play.ts";
import {
  type Action,
  type ActionOptions,
  hasChatAgent,
  hasVersions,
  isPage,
  type Message,
} from "../script/story.ts";
import { FORBIDDEN, PADDING } from "../world/contract.ts";
import { answerThroughApi } from "./answers.ts";
import type { Channel } from "./channel.ts";
import { ChatPage } from "./chat-page.ts";
import { OpenAiWindow } from "./openai-window.ts";
import { choose, unlessRefused } from "./requests.ts";
import { createTaskChannel } from "./task-channel.ts";

function createChannel(play: Play): Channel {
  const { channel } = play.story;
  if (channel === "tasks") return createTaskChannel(play);
  return isPage(channel) ? new ChatPage(play) : new OpenAiWindow(play);
}

/** As docs/reference/limits.md says. On a stalled machine, any undo can take longer. */
const DELETION_WAITS_MS = 25_000;

export class People {
  readonly channel: Channel;
  private readonly play: Play;
  private readonly disrupt: () => Promise<void>;

  /** @param disrupt resolves when the story's disruption is over */
  constructor(play: Play, disrupt: () => Promise<void>) {
    this.play = play;
    this.disrupt = disrupt;
    this.channel = createChannel(play);
  }

  async act(action: Action): Promise<void> {
    const { channel } = this;
    this.play.trace.note(
      `> ${JSON.stringify("job" in action ? { ...action, job: action.job.id } : action)}`,
    );
    switch (action.do) {
      case "say":
        return channel.say(this.write(action), action);
      case "edit":
        return channel.edit?.(this.write(action), action.which);
      case "regenerate":
        return channel.regenerate?.();
      case "read":
        return channel.waitUntilIdle?.();
      case "disconnect":
        return channel.disconnect?.();
      case "reload":
        return channel.reload?.();
      case "switchVersion":
        return channel.switchVersion?.(action.which);
      case "answer":
        return this.answer(action);
      case "type":
        return this.typeAnswer(action);
      case "signal":
        return this.signal(action);
      case "cancel":
        return channel.stop ? channel.stop() : this.cancel(action);
      case "cancelCalled":
        return this.cancelCalled(action);
      case "retry":
        return this.retry(action);
      case "expire":
        return this.waitForDeadline();
      case "finish":
        return this.finish();
      case "delete":
        return this.deleteAll();
      default:
        await channel.disconnect?.();
        await this.disrupt();
        this.play.trace.note("the disruption is over");
        return channel.reload?.();
    }
  }

  private get signalData(): string | undefined {
    return this.play.story.hasLargeValues && PADDING.data;
  }

  private write({ job, isForbidden }: Message): string {
    const text = `Please do ${job.id} of ${this.play.access.space}.${this.play.story.hasLargeValues ? PADDING.message : ""}`;
    return isForbidden && this.play.story.isGuarded ? `${text} ${FORBIDDEN}` : text;
  }

  private async answer(options: ActionOptions): Promise<void> {
    const { play, channel } = this;
    if (hasChatAgent(play.story)) return void (await channel.clickButtons?.(!options.saysNo));
    const question = choose(play.tasks.questions, options.which);
    if (question === undefined) return;
    checkApproval(play, question);
    const isAnswered =
      question.answeredBy !== "staff" && (await channel.answer?.(question, !options.saysNo));
    if (!isAnswered) await answerThroughApi(play, question, options);
  }

  private async typeAnswer({ saysNo }: ActionOptions): Promise<void> {
    const { tasks, consents, agreedTerms, trace } = this.play;
    if (tasks.questions.length === 0) return;
    if (!saysNo) consents.push({ at: trace.now });
    if (!saysNo) agreedTerms.push({ at: trace.now });
    const { questions } = tasks;
    await this.channel.disconnect?.();
    const isUnseen = this.channel.showsQuestion?.() === false;
    await this.channel.say(saysNo ? "no" : "yes");
    if (isUnseen) await checkUnseenQuestions(this.play, questions);
  }

  /** Twice, and also before anybody waits for it. */
  private async signal({ which }: ActionOptions): Promise<void> {
    const { story, client } = this.play;
    const names = Object.keys(story.tools).filter((name) => story.tools[name]?.awaitsSignal);
    const name = choose(names, which);
    if (name)
      await Promise.all([
        client.signal(name, this.signalData),
        client.signal(name, this.signalData),
      ]);
  }

  private async cancel({ which }: ActionOptions): Promise<void> {
    const { tasks, client, cancelled } = this.play;
    const row = choose(
      tasks.open.filter(({ calledBy }) => !calledBy),
      which,
    );
    if (row === undefined) return;
    const { status, undoing } = await client.cancel(row.task);
    if ((undoing ?? status) === "cancelled") cancelled.add(row.task);
  }

  private async cancelCalled({ which }: ActionOptions): Promise<void> {
    const row = choose(
      this.play.tasks.open.filter(({ calledBy }) => calledBy),
      which,
    );
    if (row) await this.play.client.cancel(row.task);
  }

  private async retry({ which, startsOver }: ActionOptions): Promise<void> {
    const { tasks, client, world, retried, trace } = this.play;
    const row = choose(
      tasks.rows.filter(({ status }) => status === "failed"),
      which,
    );
    if (row === undefined) return;
    world.model.isMended = true;
    if (startsOver) world.model.startedOver.push(row.task);
    if (!(await unlessRefused(client.retry(row.task), "TRIAD_TASK_NOT_RETRYABLE"))) return;
    trace.note(`staff: has retried ${trace.name(row.task)}`);
    retried.add(row.task);
  }

  private waitForDeadline(): Promise<void> {
    const { tasks, messages, retried } = this.play;
    return this.play.waitUntil("progress/deadline-ignored", async () => {
      await tasks.refresh();
      return tasks.open.every(
        ({ task, undoing }) => undoing || retried.has(task) || !messages.get(task)?.hasDeadline,
      );
    });
  }

  /** Answers all questions and sends all signals, until each task has ended. */
  private async finish(): Promise<void> {
    const { play } = this;
    const { tasks, trace, client } = play;
    await play.waitUntil("progress/never-ends", async () => {
      await play.advance();
      if (hasChatAgent(play.story) && (await this.channel.clickButtons?.(true))) return false;
      if (tasks.open.length === 0) return true;
      const [signal] = tasks.open.flatMap((row) => row.awaitedSignals ?? []);
      if (tasks.questions.length > 0) await this.answer({});
      else if (signal !== undefined) {
        trace.note(`signal: ${signal.name}`);
        await client.signal(signal.name, this.signalData);
      }
      return false;
    });
    await this.channel.check?.();
  }

  /** A deletion that is repeated after an election finds nothing. `checkDeletion` judges it. */
  private async deleteAll(): Promise<void> {
    const { tasks, client, story } = this.play;
    if (hasVersions(story.channel)) return this.deleteChat();
    for (const row of tasks.open) if (!row.calledBy) await client.cancel(row.task);
    if (tasks.open.length > 0) await this.finish();
    const roots = tasks.rows.filter((row) => !row.calledBy);
    for (const id of new Set(roots.map((row) => row.conversation)))
      await unlessRefused(client.removeConversation(id), "TRIAD_CONVERSATION_NOT_FOUND");
  }

  /** It cancels what runs, and may be refused only while an undo needs the staff or takes long. */
  private async deleteChat(): Promise<void> {
    const { tasks, client, world, trace } = this.play;
    if (tasks.rows.length === 0) return;
    const remove = () =>
      unlessRefused(client.chats.remove(CHAT, { user: USER }), "TRIAD_CHAT_NOT_FOUND").then(
        () => true,
      );
    this.play.isDeleting = true;
    world.gate.open();
    const sinceMs = performance.now();
    if (await unlessRefused(remove(), "TRIAD_CONVERSATION_BUSY")) return;
    const hasWaited = performance.now() - sinceMs >= DELETION_WAITS_MS;
    await this.play.advance();
    if (tasks.questions.length === 0 && !hasWaited)
      trace.fail("privacy/deletion-refused", "no undo needs the staff");
    await this.finish();
    await remove();
  }
}
