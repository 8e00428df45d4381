/** A simulated model with one answer, so that the team runs without a key. Delete it later. */
import type { AnyModel } from "triad";

const text = "I am a simulated model. Give the team a real one in team.ts.";
const finishReason = { unified: "stop", raw: undefined } as const;
const usage = {
  inputTokens: { total: 0, noCache: 0, cacheRead: 0, cacheWrite: 0 },
  outputTokens: { total: 0, text: 0, reasoning: 0 },
};

export const simulatedModel: Extract<AnyModel, { specificationVersion: "v4" }> = {
  specificationVersion: "v4",
  provider: "simulated",
  modelId: "one-answer",
  supportedUrls: {},
  doGenerate: async () => ({
    content: [{ type: "text", text }],
    finishReason,
    usage,
    warnings: [],
  }),
  doStream: async () => ({
    stream: new ReadableStream({
      start(controller) {
        controller.enqueue({ type: "text-start", id: "text" });
        controller.enqueue({ type: "text-delta", id: "text", delta: text });
        controller.enqueue({ type: "text-end", id: "text" });
        controller.enqueue({ type: "finish", finishReason, usage });
        controller.close();
      },
    }),
  }),
};
