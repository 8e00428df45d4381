/**
 * A chat agent in the test kit, written as in the setup guide: it saves and bills in `onFinish`.
 * A test supplies its tools, and can crash its worker.
 */
import type { ToolSet, UIMessage } from "ai";
import { MockLanguageModelV3 } from "ai/test";
import {
  type ChatAgentOptions,
  type ChatTurn,
  defineAgent,
  defineChatAgent,
  defineTeam,
  type TeamOptions,
} from "triad";
import { type ConversationGiven, testConversation } from "triad/testing";
import { z } from "zod";
import type { MemoryCluster } from "../../packages/agent-worker/src/testing/memory-cluster.ts";
import { SDKS, type SdkVersion } from "../integration/teams/chat-app.ts";

export const inputSchema = z.object({});
export const calling = (...names: string[]) => ({
  calls: names.map((name) => ({ id: `call_${name}`, name })),
});
export const createModel = (modelId: string) => new MockLanguageModelV3({ modelId });

export interface Run {
  readonly turn: ChatTurn;
  /** Counts the runs of `chat` from 1. */
  readonly count: number;
  /** Loses the worker in one run, and does nothing in the others. */
  crash(): Promise<void>;
}

interface Given extends Pick<ConversationGiven, "model"> {
  readonly version?: SdkVersion;
  /** Further members of the team. */
  readonly agents?: TeamOptions["agents"];
  /** The run in which `crash` loses the worker. Default: 1. */
  readonly crashingRun?: number;
  tools?(run: Run): object;
  /** Runs in `onFinish`, between the save and the bill. */
  afterSave?(run: Run): Promise<void>;
  /** Default: a model with the id "main". */
  mainModel?(run: Run): MockLanguageModelV3;
  /** More settings of `streamText`. */
  settings?(run: Run): object;
}

const expert = defineAgent({
  name: "expert",
  internal: true,
  model: "openai:wise",
  async step(turn) {
    if (turn.input === "book") await turn.effect("book", {}, () => 1, { undo: () => undefined });
    if (turn.input.startsWith("think")) await turn.generate({ prompt: "20" });
    if (turn.input === "think") return turn.finish();
    await new Promise((resolve) => turn.signal.addEventListener("abort", resolve));
    return turn.finish();
  },
});

export function openScene(options: Given) {
  const {
    version = 7,
    crashingRun = 1,
    tools,
    settings,
    afterSave,
    mainModel,
    agents: others = [],
    ...given
  } = options;
  const sdk = SDKS[version];
  const saved: UIMessage[] = [];
  const bills: ReturnType<ChatTurn["usage"]>[] = [];
  let runs = 0;
  const chat: ChatAgentOptions["chat"] = async ({ turn, messages }) => {
    const count = ++runs;
    async function crash(): Promise<void> {
      if (count !== crashingRun) return;
      // The results so far reach the log first.
      await new Promise((resolve) => setTimeout(resolve, 50));
      cluster.lose();
      await new Promise(() => undefined);
    }
    const run = { turn, count, crash };
    return sdk
      .streamText({
        model: turn.model(mainModel?.(run) ?? createModel("main")),
        tools: turn.tools((tools?.(run) ?? {}) as ToolSet),
        messages: await sdk.convertToModelMessages(messages),
        stopWhen: sdk.stepCountIs(9),
        abortSignal: turn.signal,
        onError: () => undefined,
        ...settings?.(run),
      })
      .toUIMessageStream({
        originalMessages: messages,
        onError: String,
        async onFinish({ responseMessage }) {
          if (turn.signal.reason?.isRestart) return;
          saved.push(responseMessage);
          await afterSave?.(run);
          await turn.effect("bill", {}, () => void bills.push(turn.usage()));
        },
      });
  };
  const agents = [defineChatAgent({ name: "assistant", chat }), expert, ...others];
  const team = defineTeam({ name: "shop", agents });
  const conversation = testConversation(team, given);
  const cluster: MemoryCluster = Reflect.get(conversation, "cluster");
  return { conversation, cluster, saved, bills };
}
