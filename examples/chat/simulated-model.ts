/** A simulated model, so that the example needs no key. It follows a script, and writes slowly enough for a reload in the middle. */
import { simulateReadableStream } from "ai";
import { MockLanguageModelV4 } from "ai/test";

const GREETING =
  "I am a simulated model, and I write slowly. Reload this page while I do, and you will still get my whole answer, once. Then ask me for a refund.";

function script(request: string, [order, paid]: readonly unknown[]): { text: string; tool?: string; input?: object } {
  if (!/refund/i.test(request)) return { text: GREETING };
  if (order === undefined) return { text: "Let me look at your orders.", tool: "chooseOrder" };
  if (paid === undefined) return { text: "I can pay that back.", tool: "refund", input: { order } };
  return { text: JSON.stringify(paid).includes("receipt") ? `The ${order} is paid back.` : "Nothing was paid." };
}

export const simulatedModel = new MockLanguageModelV4({
  async doStream({ prompt }) {
    const [request, ...later] = prompt.slice(prompt.findLastIndex(({ role }) => role === "user"));
    const results = later
      .flatMap((message) => (message.role === "tool" ? message.content : []))
      .map((part) => ("output" in part && "value" in part.output ? part.output.value : null));
    const { text, tool, input = {} } = script(JSON.stringify(request), results);
    const usage = { inputTokens: { total: 0, noCache: 0, cacheRead: 0, cacheWrite: 0 }, outputTokens: { total: 0, text: 0, reasoning: 0 } };
    const chunks = [
      { type: "text-start", id: "text" } as const,
      ...text.split(/(?= )/).map((delta) => ({ type: "text-delta", id: "text", delta }) as const),
      { type: "text-end", id: "text" } as const,
      ...(tool ? [{ type: "tool-call", toolCallId: crypto.randomUUID(), toolName: tool, input: JSON.stringify(input) } as const] : []),
      { type: "finish", finishReason: { unified: tool ? "tool-calls" : "stop", raw: undefined }, usage } as const,
    ];
    return { stream: simulateReadableStream({ chunks, chunkDelayInMs: 200 }) };
  },
});
