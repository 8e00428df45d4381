/** What a chat agent can still do after Stop, and how it tells Stop from a restart. */
import { once } from "node:events";
import {
  convertToModelMessages,
  createUIMessageStream,
  generateText,
  streamText,
  type ToolSet,
  type UIMessage,
} from "ai";
import { MockLanguageModelV3 } from "ai/test";
import {
  type ChatAgentOptions,
  type ChatTurn,
  defineAgent,
  defineChatAgent,
  defineTeam,
  type EffectOptions,
  NonRetryableError,
} from "triad";
import { type ConversationGiven, testConversation } from "triad/testing";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { z } from "zod";
import type { MemoryCluster } from "../../packages/agent-worker/src/testing/memory-cluster.ts";

const NO_ANSWER = (): ReadableStream => createUIMessageStream({ execute: () => undefined });
const USAGE = {
  inputTokens: { total: 1, noCache: 1, cacheRead: 0, cacheWrite: 0 },
  outputTokens: { total: 1, text: 1, reasoning: 0 },
};

const clerk = defineAgent({
  name: "clerk",
  internal: true,
  async step(turn) {
    await turn.effect("book", {}, () => "booked", { undo: () => undefined });
    return turn.finish({ output: "Booked." });
  },
});

type Setup = Pick<ConversationGiven, "model">;

function open(chat: ChatAgentOptions["chat"], given: Setup = {}) {
  const agents = [defineChatAgent({ name: "assistant", chat }), clerk];
  return testConversation(defineTeam({ name: "shop", agents }), given);
}

/** Runs `code` as a chat agent, and returns its result. `stop` resolves when the signal has fired. */
async function runUntilStop<T>(
  code: (turn: ChatTurn, stop: () => Promise<void>) => Promise<T>,
  setup?: Setup,
): Promise<{ readonly result: T; readonly warnings: readonly string[] }> {
  const done = Promise.withResolvers<T>();
  const chat = open(async ({ turn }) => {
    const stop = async (): Promise<void> => {
      void chat.cancel();
      await once(turn.signal, "abort");
    };
    await code(turn, stop).then(done.resolve, done.reject);
    return NO_ANSWER();
  }, setup);
  const [reply, result] = await Promise.all([chat.say("Hello"), done.promise]);
  expect(reply.status).toBe("cancelled");
  return { result, warnings: chat.warnings };
}

/** A model that answers when the test says so, unless its request is aborted first. */
function createSlowModel() {
  const [asked, answer] = [Promise.withResolvers<void>(), Promise.withResolvers<string>()];
  const model = new MockLanguageModelV3({
    async doGenerate({ abortSignal }) {
      abortSignal?.throwIfAborted();
      abortSignal?.addEventListener("abort", () => answer.reject(abortSignal.reason));
      asked.resolve();
      const content = [{ type: "text", text: await answer.promise } as const];
      return { content, finishReason: { unified: "stop", raw: "" }, usage: USAGE, warnings: [] };
    },
  });
  return { model, asked: asked.promise, answer: answer.resolve };
}

const readOutcome = (call: Promise<{ readonly text: string }>): Promise<string> =>
  call.then(
    ({ text }) => text,
    ({ name }) => name,
  );

describe("after Stop, an effect", () => {
  it("runs once, and each has its own key", async () => {
    const { result, warnings } = await runUntilStop(async (turn, stop) => {
      const bill = (): Promise<string> => turn.effect("bill", {}, (key) => key);
      const before = await bill();
      await stop();
      return [before, await bill(), await bill()];
    });
    expect(new Set(result).size).toBe(3);
    expect(warnings).toEqual([]);
  });

  const retry = { attempts: 3, backoffMs: 1 };
  it.each<[string, number, EffectOptions, Error?]>([
    ["with `retry`", 3, { retry }],
    ["without `retry`", 1, {}],
    ["with a permanent error", 1, { retry }, new NonRetryableError("No credit.")],
    [
      "whose second retry would begin after a minute",
      2,
      { retry: { attempts: 3, backoffMs: 30_000 } },
    ],
  ])("%s is called %i times with one key", async (_what, count, options, error) => {
    const bill = vi.fn((_key: string) => Promise.reject(error ?? new Error("No credit.")));
    const { result, warnings } = await runUntilStop(async (turn, stop) => {
      await stop();
      return turn.effect("bill", {}, bill, options).catch(({ message }) => message);
    });
    expect(result).toBe("No credit.");
    expect(warnings.join()).toContain("has failed after Stop");
    expect(bill.mock.calls).toEqual(Array(count).fill(bill.mock.calls[0]));
  });

  it.each(["before", "after"])("that begins %s it times out, and is retried", async (moment) => {
    const [begun, keys] = [Promise.withResolvers<void>(), [] as string[]];
    const { result } = await runUntilStop(async (turn, stop) => {
      const bill = (key: string): Promise<string> | string => {
        begun.resolve();
        return keys.push(key) > 1 && !turn.signal.aborted
          ? "receipt"
          : new Promise(() => undefined);
      };
      if (moment === "after") await stop();
      const billing = turn.effect("bill", {}, bill, { timeoutMs: 200, retry });
      if (moment === "before") await begun.promise.then(stop);
      return billing;
    });
    expect([result, keys]).toEqual(["receipt", [keys[0], keys[0]]]);
  });

  it("that has failed before it makes only its remaining tries", async () => {
    const keys: string[] = [];
    const { result } = await runUntilStop(async (turn, stop) => {
      const bill = async (key: string): Promise<never> => {
        if (keys.push(key) === 2) await stop();
        throw new Error("Busy.");
      };
      return turn.effect("bill", {}, bill, { retry }).catch(String);
    });
    expect([result, keys]).toEqual(["Error: Busy.", Array(3).fill(keys[0])]);
  });

  it.each(["is running", "has not begun"])("that %s runs once, and returns", async (moment) => {
    const [begun, receipt] = [Promise.withResolvers<void>(), Promise.withResolvers<string>()];
    const bill = vi.fn(() => {
      begun.resolve();
      return receipt.promise;
    });
    const { result } = await runUntilStop(async (turn, stop) => {
      const billing = turn.effect("bill", {}, bill);
      if (moment === "is running") await begun.promise;
      await stop();
      receipt.resolve("receipt");
      return billing;
    });
    expect([result, bill.mock.calls.length]).toEqual(["receipt", 1]);
  });

  it("that a crash has interrupted keeps its key", async () => {
    const keys: string[] = [];
    const billed = Promise.withResolvers<void>();
    let starts = 0;
    const chat = open(async ({ turn }) => {
      if (++starts === 2) {
        void chat.cancel();
        await once(turn.signal, "abort");
      }
      await turn.effect("bill", {}, (key) => {
        if (keys.push(key) > 1) return billed.resolve();
        (Reflect.get(chat, "cluster") as MemoryCluster).lose();
        return new Promise<void>(() => undefined);
      });
      return NO_ANSWER();
    });
    await Promise.all([chat.say("Hello"), billed.promise]);
    expect(new Set(keys).size).toBe(1);
  });

  it.each([
    ["charge", ["charge", "bill"]],
    ["pay", ["charge"]],
  ])("runs only if new code still makes the recorded write: %s", async (newName, expected) => {
    const [made, ended] = [[] as string[], Promise.withResolvers<void>()];
    let starts = 0;
    const chat = open(async ({ turn }) => {
      const write = (name: string): Promise<number> => turn.effect(name, {}, () => made.push(name));
      if (++starts === 1) {
        await write("charge");
        const cluster: MemoryCluster = Reflect.get(chat, "cluster");
        const owner = Reflect.get(cluster, "owner");
        const dependencies = owner.dependencies.bind(owner);
        owner.dependencies = (dispatch: unknown) => ({
          ...dependencies(dispatch),
          version: "next",
        });
        await turn.effect("read", {}, () => new Promise(() => cluster.lose()), { readOnly: true });
      }
      if (starts === 2) {
        // Stop comes before this run has caught up, so the answer is replayed once more.
        void chat.cancel();
        return once(turn.signal, "abort").then(NO_ANSWER);
      }
      await Promise.allSettled([write(newName), write("bill")]);
      ended.resolve();
      return NO_ANSWER();
    });
    await Promise.all([chat.say("Hello"), ended.promise]);
    expect(made).toEqual(expected);
  });

  it("does not run if an earlier start has made it", async () => {
    const bill = vi.fn();
    let starts = 0;
    const { result } = await runUntilStop(async (turn, stop) => {
      if (++starts === 2) await turn.effect("stop", {}, () => null).then(stop);
      await turn.effect("bill", {}, bill);
      // The step waits for the subagent, and then starts again.
      return turn.call("clerk", { input: "Book." });
    }).catch((error: unknown) => ({ result: String(error) }));
    expect(result).toContain("already called before a restart");
    expect(bill).toHaveBeenCalledOnce();
  });
});

describe("after Stop, a model call", () => {
  const tools = { search: { inputSchema: z.object({}) } };
  it.each<[string, string, (turn: ChatTurn) => object]>([
    ["with an id is finished", "Holiday", () => ({ id: "title" })],
    ["with its own timeout is finished", "Holiday", () => ({ id: "title", timeout: 60_000 })],
    ["with `turn.signal` ends", "AbortError", (turn) => ({ id: "a", abortSignal: turn.signal })],
    ["with tools ends", "AbortError", () => ({ id: "planner", tools })],
    ["without an id ends", "AbortError", () => ({})],
  ])("%s", async (_what, expected, describeCall) => {
    for (const beginsAfterStop of [false, true]) {
      const slow = createSlowModel();
      const { result } = await runUntilStop(async (turn, stop) => {
        const { id, ...settings } = describeCall(turn) as { readonly id?: string };
        const model = turn.model(slow.model, { id });
        if (beginsAfterStop) await stop();
        const outcome = readOutcome(generateText({ model, prompt: "Name it.", ...settings }));
        if (!beginsAfterStop) await slow.asked.then(stop);
        slow.answer("Holiday");
        return outcome;
      });
      expect(result).toBe(expected);
      expect(slow.model.doGenerateCalls.length).toBeLessThan(2);
    }
  });

  it("with an id ends after ten seconds", async () => {
    onTestFinished(() => void vi.useRealTimers());
    const slow = createSlowModel();
    const { result } = await runUntilStop(async (turn, stop) => {
      const model = turn.model(slow.model, { id: "title" });
      const outcome = readOutcome(generateText({ model, prompt: "Name it." }));
      await slow.asked;
      vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
      await stop();
      await vi.advanceTimersByTimeAsync(10_000);
      return outcome;
    });
    expect(result).toBe("AbortError");
  });
});

describe("`turn.signal.reason.isRestart`", () => {
  it("is false after Stop, also while a subagent's work is undone", async () => {
    let isStopped = false;
    const { result } = await runUntilStop(async (turn, stop) => {
      // The undo replays this code.
      if (isStopped) await new Promise(() => undefined);
      await turn.call("clerk", { input: "Book." });
      await turn.effect("confirm", {}, () => null);
      isStopped = true;
      await stop();
      return turn.signal.reason;
    });
    expect(result).toMatchObject({ name: "AbortError", isRestart: false });
  });
});

it("tells the model about the calls without a result, and a repeat keeps its key", async () => {
  const keys: string[] = [];
  const inputSchema = z.object({});
  const chat = open(
    async ({ turn, messages }) => {
      const pay = async (_input: object, call: object): Promise<string> => {
        if (keys.push(Object(call).key) === 1) await chat.cancel();
        return "paid";
      };
      const tools = turn.tools<ToolSet>({ pay: { inputSchema, execute: pay } });
      const history = await convertToModelMessages(messages, { ignoreIncompleteToolCalls: true });
      return streamText({
        model: turn.model(new MockLanguageModelV3()),
        tools,
        messages: history,
        abortSignal: turn.signal,
      }).toUIMessageStream();
    },
    { model: () => ({ calls: [{ id: "call_1", name: "pay" }] }) },
  );
  expect((await chat.say("Pay.")).status).toBe("cancelled");

  const unfinished = { toolCallId: "call_1", state: "input-available", input: {} } as const;
  const messages: UIMessage[] = [
    { id: "1", role: "user", parts: [{ type: "text", text: "Pay." }] },
    { id: "2", role: "assistant", parts: [{ type: "tool-pay", ...unfinished }] },
    { id: "3", role: "assistant", parts: [{ type: "tool-askUser", ...unfinished }] },
  ];
  await chat.say("Did it work?", { messages });
  const prompt = JSON.stringify(chat.modelRequests.at(-1));
  expect(prompt).toContain("the call may have happened");
  expect(prompt).toContain("askUser");
  // If the model repeats the payment, the service can tell that it is the same one.
  expect(keys).toEqual([keys[0], keys[0]]);
});

it("a text that broke off at once does not reach the model", async () => {
  let seen: readonly string[] = [];
  const chat = open(
    async ({ turn, messages }) => {
      const history = await convertToModelMessages(messages);
      seen = history.map(({ role }) => role);
      const model = turn.model(new MockLanguageModelV3());
      return streamText({ model, messages: history }).toUIMessageStream();
    },
    { model: () => "Hi." },
  );
  const messages: UIMessage[] = [
    { id: "1", role: "user", parts: [{ type: "text", text: "Hello." }] },
    { id: "2", role: "assistant", parts: [{ type: "text", text: "", state: "streaming" }] },
  ];
  await chat.say("Are you there?", { messages });
  expect(seen).toEqual(["user", "user"]);
});
