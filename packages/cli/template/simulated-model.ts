/**
 * A simulated model, so that the shop runs without a key. It follows the fixed rules of `decide`,
 * and does not read instructions.
 */
import { simulateReadableStream } from "ai";
import { MockLanguageModelV4 } from "ai/test";

type Request = Parameters<MockLanguageModelV4["doStream"]>[0];
type Message = Request["prompt"][number];
type Answer = { readonly text: string } | { readonly tool: string; readonly input?: object };

/** What the customer wrote. Triad's notes are left out. */
function wordsOf(message: Message): string {
  const parts = message.role === "user" ? message.content : [];
  return parts
    .map((part) =>
      part.type === "text" ? part.text.replace(/<triad>.*?<\/triad>/gs, "").trim() : "",
    )
    .join("");
}

/** The result of the tool that has just run, if one has. */
function resultOf(message: Message | undefined): string | undefined {
  const part = message?.role === "tool" ? message.content.at(-1) : undefined;
  if (part?.type !== "tool-result" || part.toolName.startsWith("transfer_to_")) return undefined;
  return "value" in part.output && typeof part.output.value === "string"
    ? part.output.value
    : JSON.stringify(part.output);
}

function decide({ prompt, tools = [] }: Request): Answer {
  const has = (tool: string): boolean => tools.some(({ name }) => name === tool);
  const said = prompt.map(wordsOf).filter((words) => words !== "");
  const order = Number(said.at(-1)?.match(/\d+/)?.[0]);
  const wantsRefund = /refund|money|pay.* back/i.test(said.at(-1) ?? "");
  const result = resultOf(prompt.at(-1));
  if (Number.isNaN(order))
    return {
      text: 'I am a simulated model. Write "Where is order 8?" or "I want a refund for order 7."',
    };
  if (has("refund")) {
    if (result !== undefined)
      return {
        text: result.includes("paid back") ? result : "I am sorry, we can't refund this order.",
      };
    return wantsRefund ? { tool: "refund", input: { order } } : { tool: "transfer_to_orders" };
  }
  if (result === undefined) return { tool: "findOrder", input: { order } };
  if (!result.startsWith("Order")) return { text: `I can't find order ${order}.` };
  return wantsRefund ? { tool: "transfer_to_refunds" } : { text: result };
}

/** @param wordMs how long the model takes for each word */
export function simulatedModel(wordMs = 0): MockLanguageModelV4 {
  return new MockLanguageModelV4({
    provider: "simulated",
    modelId: "shop",
    async doStream(request) {
      const answer = decide(request);
      const usage = {
        inputTokens: { total: 0, noCache: 0, cacheRead: 0, cacheWrite: 0 },
        outputTokens: { total: 0, text: 0, reasoning: 0 },
      };
      const parts =
        "tool" in answer
          ? [
              {
                type: "tool-call",
                toolCallId: crypto.randomUUID(),
                toolName: answer.tool,
                input: JSON.stringify(answer.input ?? {}),
              } as const,
            ]
          : [
              { type: "text-start", id: "text" } as const,
              ...answer.text
                .split(/(?= )/)
                .map((delta) => ({ type: "text-delta", id: "text", delta }) as const),
              { type: "text-end", id: "text" } as const,
            ];
      const finish = {
        type: "finish",
        finishReason: { unified: "tool" in answer ? "tool-calls" : "stop", raw: undefined },
        usage,
      } as const;
      return {
        stream: simulateReadableStream({ chunks: [...parts, finish], chunkDelayInMs: wordMs }),
      };
    },
  });
}
