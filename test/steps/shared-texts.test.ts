/** A text goes to the log once, and a chat to its worker once. Both sides run with the real rules. */
import {
  type Command,
  type CommandResult,
  checkCommand,
  type DispatchBody,
  limits,
  modelOf,
} from "@triad/protocol";
import { CACHE_IDLE_MS, CACHE_SWEEP_MS, sweepCaches } from "@triad/protocol/internal";
import { describe, expect, it } from "vitest";
import { shortenPrompt } from "../../packages/agent-worker/src/core/text/shortened-prompt.ts";
import { KeptChats } from "../../packages/agent-worker/src/core/transcript/kept-chats.ts";
import { truncateToBytes } from "../../packages/agent-worker/src/effects/input/call-input.ts";
import { splitInput } from "../../packages/agent-worker/src/process/cluster/input-parts.ts";
import { TextSharer } from "../../packages/agent-worker/src/process/cluster/text-sharer.ts";
import { packRequest } from "../../packages/coordinator/src/api/requests/chat-pieces.ts";
import { buildDispatch } from "../../packages/coordinator/src/leader/dispatch/dispatch-body.ts";
import type { SentChat } from "../../packages/coordinator/src/leader/dispatch/dispatched-chat.ts";
import {
  readSentText,
  readWholeInput,
} from "../../packages/coordinator/src/rules/state/store/sent-texts.ts";
import { Chats } from "../../packages/coordinator/test/state/chat-state.ts";
import { fenceOf, finished, manifest } from "../../packages/coordinator/test/state/memory-state.ts";
import { oneOf, randomOf } from "./random-program.ts";

const RULES = `The rules. ${"Promise nothing. ".repeat(100)}`;
const TOOLS = JSON.stringify({ settings: {}, tools: [{ name: "look" }] });
const INPUT = JSON.stringify({ model: "m", prompt: [{ role: "system", content: RULES }] });

/** A worker and a cluster. The commands of one turn of the event loop share an entry. */
class Cluster {
  readonly log: Command[] = [];
  state: Chats;
  worker: TextSharer = this.startWorker();
  /** A command is applied twice, and only the second reply arrives. */
  losesReplies = false;
  /** Called before each command. The worker dies if it returns true. */
  diesAt: (command: Command) => boolean = () => false;

  constructor() {
    this.state = new Chats();
  }

  startWorker(): TextSharer {
    return new TextSharer({ propose: (one) => this.apply(one) });
  }

  private async apply(command: Command): Promise<CommandResult> {
    await new Promise(setImmediate);
    if (this.diesAt(command)) return new Promise(() => undefined);
    expect(checkCommand(command)).toEqual(command);
    this.log.push(command);
    if (this.losesReplies) this.state.one(command, ++this.state.at);
    const reply = this.state.one(command, ++this.state.at);
    await new Promise(setImmediate);
    return reply;
  }

  intend(task: string, n = 1, input = INPUT): Promise<CommandResult> {
    const call = { name: "model", kind: "model", inputDigest: "d", onDoubt: "sameKey" } as const;
    return this.worker.propose(
      { type: "EffectIntended", ...this.place(task, n), ...call, input },
      1,
    );
  }

  end(task: string, n = 1): Promise<CommandResult> {
    const request = { selection: "{}", texts: [{ text: RULES }, { text: TOOLS }] };
    const outcome = { kind: "returned", value: "1" } as const;
    return this.worker.propose({ type: "EffectDone", ...this.place(task, n), outcome, request }, 1);
  }

  /** Returns what the views would show of the call at the moment when its task ends. */
  async answer(task: string, input = INPUT): Promise<unknown> {
    this.state.begin(task, task);
    await this.intend(task, 1, input);
    void this.end(task);
    await this.worker.propose(finished(this.state, task), 1);
    expect(this.state.task(task)?.status).toBe("completed");
    const end = this.log.findLastIndex(({ type }) => type === "StepFinished");
    expect(this.log.slice(end + 1)).toEqual([]);
    return this.read(task);
  }

  read(task: string): unknown {
    const effect = this.state.effect(task, 1, 0, 1) ?? {};
    const [, ...digests] = this.state.effect(task, 1, 0, 1)?.request ?? [];
    return [readWholeInput(this.state, effect), ...digests.map((d) => readSentText(this.state, d))];
  }

  remove(task: string): void {
    this.state.run({ type: "ForgetConversation", conversation: `of-${task}` });
    this.state.pass(0);
  }

  countInLog(text: string): number {
    return JSON.stringify(this.log).split(text).length - 1;
  }

  get textKeys(): readonly string[] {
    return [...this.state.records.keys()].filter((key) => key.startsWith("sent"));
  }

  private place(task: string, n: number) {
    return { task, step: 1, member: 0, fence: fenceOf(this.state, task), n };
  }
}

describe("the texts of model calls", () => {
  const SHOWN = [INPUT, RULES, TOOLS];

  it("are logged once, and are removed with the last call that has them", async () => {
    const cluster = new Cluster();
    for (const task of ["a", "b", "c"]) expect(await cluster.answer(task)).toEqual(SHOWN);
    // Once as a part of the input, and once as the instructions of the request.
    expect(cluster.countInLog("The rules.")).toBe(2);
    expect(cluster.log).toHaveLength(9);
    cluster.remove("a");
    cluster.remove("b");
    expect(cluster.read("c")).toEqual(SHOWN);
    cluster.remove("c");
    expect(cluster.textKeys).toEqual([]);
  });

  it.each([false, true])(
    "are sent again after their deletion (lost replies: %s)",
    async (loses) => {
      const cluster = new Cluster();
      await cluster.answer("a");
      cluster.remove("a");
      cluster.losesReplies = loses;
      expect(await cluster.answer("b")).toEqual(SHOWN);
      expect(cluster.countInLog("StoreTexts")).toBe(2);
      cluster.remove("b");
      expect(cluster.textKeys).toEqual([]);
    },
  );

  it("are sent again to a cluster that was restored without them", async () => {
    const cluster = new Cluster();
    await cluster.answer("a");
    cluster.state = new Chats();
    expect(await cluster.answer("b")).toEqual(SHOWN);
  });

  it("are not stored if their call is removed before they arrive", async () => {
    const cluster = new Cluster();
    await cluster.answer("a");
    cluster.remove("a");
    cluster.state.begin("b", "b");
    cluster.diesAt = ({ type }) => {
      if (type === "StoreTexts") {
        cluster.state.run(finished(cluster.state, "b"));
        cluster.remove("b");
      }
      return false;
    };
    await cluster.intend("b");
    expect([cluster.countInLog("StoreTexts"), cluster.textKeys]).toEqual([1, []]);
  });

  it("come from the next worker if the first one dies before it has sent them", async () => {
    const cluster = new Cluster();
    await cluster.answer("a");
    cluster.remove("a");
    cluster.state.begin("b", "b");
    await new Promise<void>((died) => {
      cluster.diesAt = ({ type }) => type === "StoreTexts" && (died() ?? true);
      void cluster.intend("b");
    });
    expect(JSON.parse((cluster.read("b") as string[])[0] ?? "")).toEqual({
      model: "m",
      prompt: ["[… not recorded …]"],
    });
    cluster.diesAt = () => false;
    cluster.worker = cluster.startWorker();
    await cluster.intend("b");
    expect(cluster.read("b")).toEqual([INPUT]);
  });

  it("give back each input exactly, also one that is cut off", async () => {
    const random = randomOf(1);
    const drawText = (): string =>
      oneOf(random, ['"', "\\", "],[{", "😀", "é", "word ", '"model":"x']).repeat(
        oneOf(random, [1, 60, 300, 3_000]),
      );
    const draw = (depth: number): unknown => {
      const items = () => Array.from({ length: 5 * random() }, () => draw(depth + 1));
      if (depth > 2 || random() < 0.4) return drawText();
      return random() < 0.5 ? items() : { ...items(), ...(random() < 0.2 && { model: "inner" }) };
    };
    const cluster = new Cluster();
    let shared = 0;
    for (let n = 0; n < 200; n++) {
      const value = { system: draw(1), model: drawText(), messages: [draw(1), draw(1), draw(1)] };
      const json =
        n % 2 ? JSON.stringify(value) : shortenPrompt(value, limits.INPUT_SHOWN_BYTES_MAX);
      const input = truncateToBytes(json, limits.INPUT_SHOWN_BYTES_MAX);
      expect(await cluster.answer(`t${n}`, input)).toEqual([input, RULES, TOOLS]);
      expect(modelOf(splitInput(input).rest)).toBe(modelOf(input));
      shared += splitInput(input).parts.length;
      if (random() < 0.7) cluster.remove(`t${n}`);
    }
    expect(shared).toBeGreaterThan(100);
  });
});

describe("the request of a chat agent", () => {
  const agents = manifest().agents.map((agent) =>
    agent.name === "alice" ? { ...agent, isChat: true as const } : agent,
  );

  class Chat {
    readonly state = new Chats(undefined, { agents });
    worker = new KeptChats();
    private sent: SentChat | undefined;

    /** Returns the dispatched request, and the request that the worker makes of it. */
    send(task: string, body: unknown, texts: readonly string[]) {
      const { state } = this;
      const messages = texts.map((text) => ({ role: "user", text }));
      const pieces = packRequest(state, state.chat().head()?.conversation, body, messages);
      const chatRequest = { ...pieces, kept: [], denied: [] };
      expect(state.begin(task, "c", { to: "alice", requires: {}, chatRequest })).toBeUndefined();
      const built = buildDispatch(state, task, 0, undefined, false, this.sent);
      if (built === undefined) throw new Error("the task has no step");
      this.sent = { task, fence: built.head.fence, openedAt: state.task(task)?.openedAt ?? 0 };
      state.run(finished(state, task));
      const completed = this.worker.complete({ ...built.head, no: 1 }, built.body);
      const read = (one?: DispatchBody): string | undefined => one?.chat?.spans.join("");
      const expected = [body, ...messages].map((line) => `${JSON.stringify(line)}\n`).join("");
      return { dispatched: read(built.body), isRight: completed && read(completed) === expected };
    }
  }

  it("has only what is new, after appended, edited, removed and reordered messages", () => {
    const random = randomOf(2);
    const chat = new Chat();
    const texts: string[] = [];
    for (let n = 1; n <= 150; n++) {
      const change = oneOf(random, ["none", "none", "none", "none", "edit", "remove", "reverse"]);
      const at = Math.floor(random() * texts.length);
      if (change === "edit") texts.splice(at, 1, `edit ${n}`);
      if (change === "remove") texts.splice(at, 1);
      if (change === "reverse") texts.reverse();
      texts.push(`answer ${n}`, `question ${n}`);
      const { dispatched, isRight } = chat.send(`t${n}`, { n: n % 3 }, texts);
      expect(isRight).toBe(true);
      if (change === "none") expect(dispatched?.length).toBeLessThan(200);
    }
  });

  it("is refused by a worker that has lost the earlier one", () => {
    const chat = new Chat();
    chat.send("t1", {}, ["one"]);
    chat.worker = new KeptChats();
    expect(chat.send("t2", {}, ["one", "two"]).isRight).toBeUndefined();

    const idle = new Chat();
    idle.send("t1", {}, ["one"]);
    for (let ms = 0; ms < CACHE_IDLE_MS; ms += CACHE_SWEEP_MS) sweepCaches();
    expect(idle.worker.bytes).toBe(0);
    expect(idle.send("t2", {}, ["one", "two"]).isRight).toBeUndefined();
  });

  it("takes nothing from a deleted chat with the same ids", () => {
    const chat = new Chat();
    chat.send("t1", {}, ["old"]);
    chat.state.run({ type: "ForgetConversation", conversation: "of-t1" });
    chat.state.pass(0);
    expect(chat.send("t1", {}, ["new"]).isRight).toBe(true);
  });
});
