/**
 * Plays the actors' part of a story. It has a tenant of its own, so the other invariants need no
 * exception for its tasks. It shares the deployment, and so the disruption and the canary.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { checkFailures, checkMessages, checkMoney } from "../invariants/actors.ts";
import { checkDeletion } from "../invariants/privacy.ts";
import { checkNothingWaits } from "../invariants/progress.ts";
import { checkTimers, listPendingTimers } from "../invariants/timers.ts";
import { checkTrees } from "../invariants/tree.ts";
import { send } from "../people/answers.ts";
import { ChatPage } from "../people/chat-page.ts";
import { choose, unlessRefused } from "../people/requests.ts";
import { type Access, CHAT, Play, USER } from "../play.ts";
import type { Trace } from "../trace.ts";
import { AUDIT, type Audit, REPEAT_MS, SECRETARY, TELLER } from "./contract.ts";
import type { ActorAction, Time, Work } from "./script.ts";

const COUNTER = "counter";
const OTHER_COUNTER = "other-counter";

export class ActorPlay extends Play {
  /** The works that the teller and the secretary were given, by their ids. */
  readonly works = new Map<string, Work>();
  /** Undefined until all work has ended. */
  audit: Audit | undefined;
  private readonly page: ChatPage;
  private readonly actionsLeft: ActorAction[];
  private hasChat = false;

  constructor(actions: readonly ActorAction[], access: Access, trace: Trace) {
    super({ channel: "storedChat", tools: {}, actions: [] }, access, trace);
    this.actionsLeft = [...actions];
    this.page = new ChatPage(this);
    this.world.gate.open();
  }

  override get agent(): string {
    return SECRETARY;
  }

  async playUntilDisruption(): Promise<void> {
    const count = this.actionsLeft.findIndex((action) => action.do === "disrupt") + 1;
    await this.catchFailure(async () => {
      await this.act(this.actionsLeft.splice(0, count));
      await this.page.disconnect();
    });
  }

  async playToEnd(): Promise<void> {
    await this.catchFailure(async () => {
      await this.act(this.actionsLeft.splice(0));
      await this.playEnding();
      await this.deleteAll();
    });
    await this.page.disconnect();
  }

  private async act(actions: readonly ActorAction[]): Promise<void> {
    for (const action of actions) {
      await sleep(action.pauseMs ?? 0);
      this.trace.note(`> ${JSON.stringify(action)}`);
      await this.perform(action);
    }
  }

  private async perform(action: ActorAction): Promise<unknown> {
    const { page, tasks, client } = this;
    if ("moves" in action) {
      const work = { id: action.id, moves: action.moves };
      const input = JSON.stringify(work);
      this.works.set(work.id, work);
      if (action.do === "submit")
        return this.submit(input, action.isElsewhere ? OTHER_COUNTER : COUNTER);
      this.hasChat ||= action.do === "say";
      return action.do === "say" ? page.say(input) : page.edit(input, action.which);
    }
    if (action.do === "disrupt") return undefined;
    if (action.do === "stop") return page.stop();
    if (action.do === "regenerate") return page.regenerate();
    if (action.do === "reload") return page.reload();

    await tasks.refresh();
    if (action.do === "forget") return this.forgetOtherCounter();
    if (action.do === "answer" || action.do === "deny")
      return this.answer(action.which, action.do === "deny");
    const rows =
      action.do === "retry"
        ? tasks.rows.filter(({ status, calledBy }) => status === "failed" && !calledBy)
        : tasks.open.filter(({ input }) => input.startsWith('{"id"'));
    const row = choose(rows, action.which);
    if (row === undefined) return undefined;
    if (action.do === "cancel") return client.cancel(row.task);
    this.retried.add(row.task);
    return unlessRefused(client.retry(row.task), "TRIAD_TASK_NOT_RETRYABLE");
  }

  private submit(input: string, conversation: string): ReturnType<Play["client"]["submit"]> {
    return this.client.submit({ input, conversation, user: USER, to: TELLER });
  }

  /** The actors must keep what its tasks have done, and still get their sends and undos. */
  private async forgetOtherCounter(): Promise<void> {
    const isThere = ({ conversation }: { conversation: string }): boolean =>
      conversation.startsWith(OTHER_COUNTER);
    if (!this.tasks.open.some(isThere)) await this.remove(OTHER_COUNTER);
  }

  /** Returns false if a task of the conversation is open. */
  private async remove(conversation: string): Promise<boolean> {
    const removing = unlessRefused(
      this.client.removeConversation(conversation),
      "TRIAD_CONVERSATION_NOT_FOUND",
    );
    return (
      (await unlessRefused(
        removing.then(() => true),
        "TRIAD_CONVERSATION_BUSY",
      )) ?? false
    );
  }

  /** A credit is never denied, because its money would be lost. */
  private async answer(which = 0, denies = false): Promise<void> {
    const question = choose(this.tasks.questions, which);
    if (question === undefined) return;
    const isNo = denies && !question.row.input.includes('"receive"');
    await send(this, question, { answer: isNo ? "no" : "yes" });
  }

  /** Answers all questions, until each task has ended. */
  private settle(): Promise<void> {
    return this.waitUntil("progress/never-ends", async () => {
      await this.tasks.refresh();
      await this.answer();
      return this.tasks.open.length === 0;
    });
  }

  private async readAudit(): Promise<Audit> {
    await this.settle();
    const task = await this.submit(AUDIT, AUDIT);
    await this.settle();
    return JSON.parse((await this.client.task(task.id)).output ?? "");
  }

  /** Sends a move to the owner of a timer. */
  private async changeTimer(owner: string, id: string, time: Time): Promise<void> {
    const of = owner === "a" ? owner : undefined;
    const moves = [{ ...time, do: "timer", of } as const];
    await this.act([{ do: owner === SECRETARY ? "say" : "submit", id, moves }]);
  }

  private async playEnding(): Promise<void> {
    const { tasks, page } = this;
    let audit = await this.readAudit();
    while (listPendingTimers(this, audit).some(({ isAwaited }) => isAwaited)) {
      const rings = audit.diary.filter(({ event }) => event === "ring").length;
      await this.waitUntil("timers/lost", async () => {
        await tasks.refresh();
        return tasks.rows.filter(({ input }) => input.includes('"event":"ring"')).length > rings;
      });
      audit = await this.readAudit();
    }
    if (this.hasChat) await page.reload();
    const owners = new Set(listPendingTimers(this, audit).map(({ owner }) => owner));
    // The chat must take one more message.
    if (this.hasChat) owners.add(SECRETARY);
    for (const owner of owners) await this.changeTimer(owner, `job998${owner}`, {});
    await this.settle();
    // A timer that is wrongly left gets the time to fire.
    await sleep(REPEAT_MS);

    this.audit = await this.readAudit();
    checkMoney(this, this.audit);
    checkMessages(this, this.audit);
    checkTimers(this, this.audit);
    checkFailures(this);
    if (this.hasChat) await page.check();
    await checkNothingWaits(this);
    // A message that was undone stays completed, unlike the task of a subagent.
    await checkTrees(
      this,
      ({ task, input }) => this.wasRetried(task) && /withdraw|deposit/.test(input),
    );
  }

  /** Each owner has a timer when it is deleted, which must not bring it back. */
  private async deleteAll(): Promise<void> {
    const { tasks, client } = this;
    for (const owner of ["a", TELLER, ...(this.hasChat ? [SECRETARY] : [])])
      await this.changeTimer(owner, `job999${owner}`, { inMs: REPEAT_MS });
    await this.settle();
    await this.waitUntil("privacy/deletion-refused", async () => {
      const removing = client.chats.remove(CHAT, { user: USER });
      await unlessRefused(removing, "TRIAD_CHAT_NOT_FOUND", "TRIAD_CONVERSATION_BUSY");
      await tasks.refresh();
      for (const [id, [row]] of Map.groupBy(tasks.rows, (one) => one.conversation)) {
        if (row?.actor === undefined) await this.remove(id);
        else
          await unlessRefused(
            client.actors.delete(row.actor.name, row.actor.key),
            "TRIAD_CONVERSATION_BUSY",
          );
      }
      return tasks.rows.length === 0;
    });
    await sleep(REPEAT_MS);
    await checkDeletion(this);
  }
}
