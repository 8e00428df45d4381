/** The tools of chat-app.ts that run a loop of their own. chat-agent/inner-script.ts plays its model. */
import type { ChatTurn } from "@triad/agent-worker";
import type * as ai from "ai";
import { z } from "zod";

/** A whole loop, a stream that is merged into the page, and a stream of preliminary results. */
export const SUBAGENTS = ["research", "delegate", "narrate"] as const;

interface Application {
  readonly sdk: typeof ai;
  readonly turn: ChatTurn;
  readonly model: ai.LanguageModel;
  readonly writesToPage: boolean;
  tell(what: string, body: object): Promise<string>;
}

const inputSchema = z.object({ n: z.number() });

function createLoop({ sdk, turn, model, writesToPage, tell }: Application) {
  const search = {
    inputSchema,
    async execute({ n }: { n: number }, call: object) {
      const receipt = await tell("inner", { name: "search", n, key: Object(call).key });
      if (writesToPage) {
        turn.writer.write({ type: "data-search", data: n });
      }
      return { receipt, at: new Date(0), absent: undefined };
    },
  };
  const soldOut = {
    inputSchema,
    async execute({ n }: { n: number }, call: object): Promise<never> {
      await tell("inner", { name: "soldOut", n, key: Object(call).key });
      throw new RangeError("Sold out.", { cause: new Error("The shelf is empty.") });
    },
  };
  const digest = {
    inputSchema,
    async execute(_input: object, call: object) {
      const { object } = await sdk.generateObject({
        model: turn.model(model),
        schema: inputSchema,
        prompt: "You digest.",
      });
      await tell("inner", { name: "digest", n: object.n, key: Object(call).key });
      return "digested";
    },
  };
  return {
    model: turn.model(model),
    tools: turn.tools({ search, soldOut, digest }) as ai.ToolSet,
    stopWhen: sdk.stepCountIs(5),
  };
}

export function createSubagents(application: Application) {
  const { sdk, turn, writesToPage, tell } = application;
  const options = { sendStart: false, sendFinish: false };
  return {
    research: {
      inputSchema,
      // Two of these in one answer make equal inner calls.
      execute: async () =>
        (await sdk.generateText({ ...createLoop(application), prompt: "You research." })).text,
    },
    delegate: {
      inputSchema,
      async execute({ n }: { n: number }) {
        const agent = new sdk.ToolLoopAgent(createLoop(application));
        const result = await agent.stream({ prompt: `You research topic ${n}.` });
        if (writesToPage) {
          turn.writer.merge(result.toUIMessageStream(options));
        }
        const text = await result.text;
        // Without Triad, the result would race the last merged chunks.
        await tell("look", {});
        return text;
      },
    },
    narrate: {
      inputSchema,
      async *execute({ n }: { n: number }) {
        const prompt = `You research topic ${n}.`;
        const result = sdk.streamText({ ...createLoop(application), prompt });
        yield* sdk.readUIMessageStream({ stream: result.toUIMessageStream() });
      },
    },
  };
}
