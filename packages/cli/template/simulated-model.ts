/**
 * A simulated model, so that the shop runs without a key. It follows the fixed rules of `decide`,
 * and does not read instructions.
 */
import { simulateReadableStream } from "ai";
import { MockLanguageModelV4 } from "ai/test";

type Request = Parameters<MockLanguageModelV4["doStream"]>[0];
type Message = Request["prompt"][number];
type Answer = { readonly text: string } | { readonly tool: string; readonly input?: object };

const ABOUT_REFUNDS = /refund|money|pay.* back/i;
const ABOUT_ORDERS = /order|parcel|package|deliver/i;
const USAGE = {
  inputTokens: { total: 0, noCache: 0, cacheRead: 0, cacheWrite: 0 },
  outputTokens: { total: 0, text: 0, reasoning: 0 },
};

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

/** Answers the prompts of `triad examples` and of `routing.model`, always in English. */
function helpRouter(prompt: string): string | undefined {
  const [, agent] = /^The agent "(.+?)" answers users/.exec(prompt) ?? [];
  if (agent === "orders") return "Where is my order?\nWhen will my order come?\nMy order is late.";
  if (agent === "refunds") return "I want a refund.\nRefund my money.\nPlease pay me back.";
  if (agent !== undefined) return `I have a question about ${agent}.`;
  const [, message] = /^New message: (.*)/m.exec(prompt) ?? [];
  if (message === undefined) return undefined;
  if (ABOUT_REFUNDS.test(message)) return "refunds";
  return ABOUT_ORDERS.test(message) ? "orders" : "none";
}

function decide({ prompt, tools = [] }: Request): Answer {
  const has = (tool: string): boolean => tools.some(({ name }) => name === tool);
  const said = prompt.map(wordsOf).filter((words) => words !== "");
  const forRouter = helpRouter(said.at(-1) ?? "");
  if (forRouter !== undefined) return { text: forRouter };
  const order = Number(said.at(-1)?.match(/\d+/)?.[0]);
  const wantsRefund = ABOUT_REFUNDS.test(said.at(-1) ?? "");
  const result = resultOf(prompt.at(-1));
  const findsOrders = has("findOrder") || has("transfer_to_orders");
  if (Number.isNaN(order) || !(wantsRefund || findsOrders)) {
    const other = findsOrders ? '"Where is order 8?" or ' : "";
    return { text: `I am a simulated model. Write ${other}"I want a refund for order 7."` };
  }
  if (!has("findOrder") && has("transfer_to_refunds")) return { tool: "transfer_to_refunds" };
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

/** The answer in the form of the AI SDK. */
function respond(request: Request) {
  const answer = decide(request);
  const part =
    "tool" in answer
      ? ({
          type: "tool-call",
          toolCallId: crypto.randomUUID(),
          toolName: answer.tool,
          input: JSON.stringify(answer.input ?? {}),
        } as const)
      : ({ type: "text", text: answer.text } as const);
  const unified = "tool" in answer ? "tool-calls" : "stop";
  return { part, finishReason: { unified, raw: undefined } } as const;
}

/** @param wordMs how long the model takes for each word */
export function simulatedModel(wordMs = 0): MockLanguageModelV4 {
  return new MockLanguageModelV4({
    provider: "simulated",
    modelId: "shop",
    async doGenerate(request) {
      const { part, finishReason } = respond(request);
      return { content: [part], finishReason, usage: USAGE, warnings: [] };
    },
    async doStream(request) {
      const { part, finishReason } = respond(request);
      const parts =
        part.type === "tool-call"
          ? [part]
          : [
              { type: "text-start", id: "text" } as const,
              ...part.text
                .split(/(?= )/)
                .map((delta) => ({ type: "text-delta", id: "text", delta }) as const),
              { type: "text-end", id: "text" } as const,
            ];
      const finish = { type: "finish", finishReason, usage: USAGE } as const;
      return {
        stream: simulateReadableStream({ chunks: [...parts, finish], chunkDelayInMs: wordMs }),
      };
    },
  });
}
