/** A chat agent continues after a call with "ask" whose outcome is unknown, and an operator is asked. */
import { isStepCount, streamText, type ToolSet } from "ai";
import { MockLanguageModelV3 } from "ai/test";
import { type ChatAgentOptions, defineChatAgent, defineTeam } from "triad";
import { testConversation } from "triad/testing";
import { describe, expect, it, vi } from "vitest";
import { z } from "zod";
import type { MemoryCluster } from "../../packages/agent-worker/src/testing/memory-cluster.ts";

const inputSchema = z.object({});

/** Each answer pays twice. The very first payment meets the fault. */
function open(place: string, fault: string) {
  const stopped = Promise.withResolvers<string>();
  const pay = vi
    .fn(async () => "paid")
    .mockImplementationOnce(async () => {
      if (fault === "an error") throw new Error("The line broke.");
      if (fault === "Stop") {
        void conversation.cancel();
        return stopped.promise;
      }
      cluster.lose();
      return new Promise<string>(() => undefined);
    });
  const chat: ChatAgentOptions["chat"] = async ({ turn }) => {
    turn.signal.addEventListener("abort", () => stopped.resolve("paid"));
    const tool = { inputSchema, onDoubt: "ask", execute: pay };
    const outer = {
      inputSchema,
      execute: () => Object(turn.tools({ inner: tool }).inner).execute({}),
    };
    const payHere = (): Promise<string> =>
      turn.effect("pay", {}, pay, { onDoubt: "ask" }).catch(String);
    const results = place === "chat" ? [await payHere(), await payHere()] : [];
    const report = { inputSchema, execute: () => results.shift() };
    return streamText({
      model: turn.model(new MockLanguageModelV3()),
      tools: turn.tools({ pay: { tool, inner: outer, chat: report }[place] } as ToolSet),
      prompt: "Go.",
      abortSignal: turn.signal,
      stopWhen: isStepCount(2),
    }).toUIMessageStream({ onError: String });
  };
  const agents = [defineChatAgent({ name: "assistant", chat })];
  const conversation = testConversation(defineTeam({ name: "shop", agents }), {
    model: () => ({ calls: [{ name: "pay" }] }),
  });
  const cluster: MemoryCluster = Reflect.get(conversation, "cluster");
  const say = async (): Promise<unknown[]> => {
    const { chunks = [] } = await conversation.say("Pay.");
    return chunks.flatMap(({ output, errorText }) => output ?? errorText ?? []);
  };
  const listQuestions = () =>
    [...cluster.leader.state.list("detached/")].flatMap(([key, { questions }]) =>
      questions.map(({ step, n }) => ({ task: key.slice("detached/".length), step, n })),
    );
  return { pay, say, listQuestions, cluster, conversation };
}

describe.each(["chat", "tool", "inner"])("a call in the place %s", (place) => {
  it.each(["an error", "a crash", "Stop"])(
    "is not repeated after %s until the answer",
    async (fault) => {
      const { pay, say, listQuestions, cluster } = open(place, fault);
      const blocked = expect.stringContaining("an operator is deciding");
      const unknown = expect.stringMatching(/outcome is unknown.*An operator has been asked/s);
      expect(await say()).toEqual(fault === "Stop" ? [] : [unknown, blocked]);
      expect(await say()).toEqual([blocked, blocked]);
      expect(listQuestions()).toHaveLength(1);

      cluster.leader.demand({
        type: "EffectResolved",
        ...listQuestions()[0]!,
        verdict: { kind: "repeat" },
        request: "answer",
        assign: [],
      });
      expect([listQuestions(), pay.mock.calls.length]).toEqual([[], 1]);
      expect(await say()).toEqual(["paid", "paid"]);
    },
  );
});
