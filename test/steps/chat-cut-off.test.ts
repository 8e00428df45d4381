/** Stop in the middle of a response: the answer is saved and billed, also if its worker crashes then. */
import { MockLanguageModelV3 } from "ai/test";
import { describe, expect, it } from "vitest";
import { writeCutOff } from "../../packages/agent-worker/src/chat/cut-off.ts";
import type { SdkVersion } from "../integration/teams/chat-app.ts";
import { openScene, type Run } from "./chat-scene.ts";

const TEXT = "word ".repeat(200);

/** A simulated model that writes its text, and then waits until it is aborted. */
const createEndlessModel = (): MockLanguageModelV3 =>
  new MockLanguageModelV3({
    modelId: "endless",
    doStream: async ({ abortSignal }) => ({
      stream: new ReadableStream({
        start(stream) {
          stream.enqueue({ type: "text-start", id: "t" });
          stream.enqueue({ type: "text-delta", id: "t", delta: TEXT });
          abortSignal?.addEventListener("abort", () => stream.error(abortSignal.reason));
        },
      }),
    }),
  });

async function stop(version: SdkVersion, afterSave?: (run: Run) => Promise<void>) {
  const model = createEndlessModel();
  const written = Promise.withResolvers<string>();
  const scene = openScene({
    version,
    ...(afterSave && { afterSave }),
    mainModel: () => model,
    settings: ({ turn }) => ({
      onChunk({ chunk }: { readonly chunk: { readonly type: string } }) {
        if (chunk.type === "text-delta") written.resolve(turn.task);
      },
    }),
  });
  const reply = scene.conversation.say("Hello");
  const task = await written.promise;
  scene.cluster.leader.demand({ type: "EndTask", task, status: "cancelled", assign: [] });
  expect((await reply).status).toBe("cancelled");
  expect(model.doStreamCalls).toHaveLength(1);
  const texts = scene.saved.map(({ parts }) => parts.find((part) => part.type === "text")?.text);
  return { ...scene, texts, record: scene.cluster.leader.task(task) };
}

describe.each([6, 7, 7.1] as const)("with `ai` %s", (version) => {
  it("the call that Stop has cut off is billed by an estimate", async () => {
    const { bills, texts, record } = await stop(version);
    expect(texts).toEqual([TEXT]);
    expect(bills).toHaveLength(1);
    expect(bills[0]?.["endless"]?.tokensOut).toBeGreaterThanOrEqual(200);
    expect(record).not.toHaveProperty("stoppedRun");
  });

  it("after a crash in `onFinish`, the replay saves the same text, and makes the same bill", async () => {
    const { bills, texts } = await stop(version, (run) => run.crash());
    expect(texts).toEqual([TEXT, TEXT]);
    expect(bills).toEqual((await stop(version)).bills);
  });
});

it("keeps the beginning of a response that is too long for a command", () => {
  const part = { type: "text-delta", id: "t", delta: "é".repeat(1_000_000) } as const;
  const bytes = Buffer.byteLength(writeCutOff({ streams: [["call", [part]]], usage: {} }));
  expect(bytes).toBeGreaterThan(100 * 1024);
  expect(bytes).toBeLessThanOrEqual(128 * 1024);
});
