/** A simulated model. It refunds the named order, and then repeats the tool's result. */
import { existsSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { simulateReadableStream } from "ai";
import { MockLanguageModelV4 } from "ai/test";

const usage = {
  inputTokens: { total: 0, noCache: 0, cacheRead: 0, cacheWrite: 0 },
  outputTokens: { total: 0, text: 0, reasoning: 0 },
};

export const model = new MockLanguageModelV4({
  async doStream({ prompt }) {
    const last = JSON.stringify(prompt.at(-1));
    const [result] = /Order \d+ is paid back by \w+\./.exec(last) ?? [];
    // The test holds the answer back, to kill the process between the tool and the answer.
    while (result !== undefined && existsSync("hold")) {
      writeFileSync("held", "");
      await sleep(50);
    }
    const input = JSON.stringify({ order: Number(/Refund order (\d+)/.exec(last)?.[1]) });
    const parts =
      result === undefined
        ? ([
            { type: "tool-call", toolCallId: crypto.randomUUID(), toolName: "refund", input },
          ] as const)
        : ([
            { type: "text-start", id: "t" },
            { type: "text-delta", id: "t", delta: result },
            { type: "text-end", id: "t" },
          ] as const);
    const finishReason = { unified: result ? "stop" : "tool-calls", raw: undefined } as const;
    const finish = { type: "finish", finishReason, usage } as const;
    return { stream: simulateReadableStream({ chunks: [...parts, finish] }) };
  },
});
