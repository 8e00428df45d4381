/** The AI SDK's tool option `replay`, wherever a tool can be given. The model is simulated. */
import { generateText, isStepCount } from "ai";
import { type AnyTool, defineAgent, defineTeam, type Tool, type Turn } from "triad";
import { testConversation } from "triad/testing";
import { describe, expect, it } from "vitest";
import type { MemoryCluster } from "../../packages/agent-worker/src/testing/memory-cluster.ts";
import { calling, inputSchema, openScene, type Run } from "./chat-scene.ts";

const PLACES = ["instructions", "turn.generate", "turn.tools", "chat agent", "inner tool"] as const;
type Place = (typeof PLACES)[number];

function createAgent(place: Place, pay: Tool) {
  if (place === "instructions")
    return defineAgent({ name: "desk", instructions: "Pay.", tools: { pay } });
  const runLoop = (turn: Turn): Promise<{ text: string }> =>
    place === "turn.generate"
      ? turn.generate({ prompt: "Pay.", tools: { pay } })
      : generateText({
          model: turn.model(),
          prompt: "Pay.",
          tools: turn.tools({ pay: pay as AnyTool }),
          stopWhen: isStepCount(3),
        });
  return defineAgent({
    name: "desk",
    step: async (turn) => turn.finish({ output: (await runLoop(turn)).text }),
  });
}

/** The worker is lost during the first payment. */
async function payWithCrash(place: Place, options: object) {
  let payments = 0;
  const execute = async (): Promise<string> => {
    if (++payments > 1) return "paid";
    cluster.lose();
    return new Promise(() => undefined);
  };
  const pay = { inputSchema, execute, ...options };
  const wrap = ({ turn }: Run): object => ({
    pay: { inputSchema, execute: () => turn.tools({ inner: pay }).inner.execute() },
  });
  const model = [calling("pay"), "Done."];
  const chat =
    place === "chat agent" || place === "inner tool"
      ? openScene({ model, tools: place === "inner tool" ? wrap : () => ({ pay }) }).conversation
      : testConversation(
          defineTeam({
            name: "shop",
            model: "openai:simulated",
            agents: [createAgent(place, pay)],
          }),
          { model },
        );
  const cluster: MemoryCluster = Reflect.get(chat, "cluster");
  const { status, error } = await chat.say("Pay.");
  return { status, error, payments };
}

describe.each(PLACES)("%s", (place) => {
  it.each([
    { replay: "never" },
    { replay: "never", onDoubt: "ask" },
    { replay: "safe", onDoubt: "ask" },
  ])("pays once with %j", async (options) => {
    const { status } = await payWithCrash(place, { onDoubt: "ask" });
    expect(await payWithCrash(place, options)).toMatchObject({ status, payments: 1 });
  });

  it('repeats an interrupted call with "safe"', async () => {
    expect(await payWithCrash(place, { replay: "safe" })).toMatchObject({
      status: "completed",
      payments: 2,
    });
  });

  it.each([
    [{ replay: "once" }, 'it must be "never" or "safe"'],
    [{ replay: "never", onDoubt: "sameKey" }, '`onDoubt: "sameKey"` would repeat its calls'],
    [{ replay: "never", effect: false }, "it runs in every replay"],
  ])("rejects %j", async (options, text) => {
    const paying = payWithCrash(place, options);
    const message = expect.stringContaining(text);
    if (place === "instructions")
      await expect(paying).rejects.toMatchObject({ code: "TRIAD_TEAM_INVALID", message });
    else
      expect(await paying).toMatchObject({
        payments: 0,
        error: { code: "TRIAD_STEP_INVALID", message },
      });
  });
});
