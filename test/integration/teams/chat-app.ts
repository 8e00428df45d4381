/**
 * An application's own chat code, for `ai` 6 and 7 with real provider packages. Tests run it as a
 * chat agent, and also without Triad. Its models and its bank are simulated (chat-agent/world.ts).
 */
import { createAnthropic } from "@ai-sdk/anthropic";
import { createGoogleGenerativeAI } from "@ai-sdk/google";
import { createOpenAI } from "@ai-sdk/openai";
import {
  type ChatAnswer,
  type ChatRequest,
  type ChatToolsOptions,
  defineAgent,
  defineChatAgent,
  defineTeam,
} from "@triad/agent-worker";
import * as ai7 from "ai";
import * as ai6 from "ai-6";
import * as anthropic6 from "ai-6-anthropic";
import * as google6 from "ai-6-google";
import * as openai6 from "ai-6-openai";
import * as aiNewest from "ai-7-newest";
import * as openaiNewest from "ai-7-newest-openai";
import { z } from "zod";
import { createSubagents } from "./chat-subagents.ts";

const SEVEN = { ...ai7, createAnthropic, createGoogleGenerativeAI, createOpenAI };
const SIX = { ...ai6, ...anthropic6, ...google6, ...openai6 } as unknown as typeof SEVEN;
const NEWEST = { ...SEVEN, ...aiNewest, ...openaiNewest } as unknown as typeof SEVEN;
/** 7 is the version that Triad depends on, and 7.1 the newest one that an application may have. */
export const SDKS = { 6: SIX, 7: SEVEN, 7.1: NEWEST };
export type SdkVersion = keyof typeof SDKS;

export const PROVIDERS = ["anthropic", "google", "openai", "responses"] as const;
/** A comparison may draw these. */
export const FEATURES = [
  "agent",
  "response",
  "title",
  "smooth",
  "think",
  "prepare",
  "writer",
] as const;

export interface Settings {
  readonly url: string;
  readonly version: SdkVersion;
  readonly provider: (typeof PROVIDERS)[number];
  /**
   * `database` reads a value that always changes into the prompt. `saves` reports the answer.
   * Subagents write to the application's `writer`, or with `pageWriter` straight to the page.
   */
  readonly has: readonly (
    | (typeof FEATURES)[number]
    | "database"
    | "saves"
    | "status"
    | "pageWriter"
  )[];
}

class ShopError extends Error {}

Object.assign(globalThis, { AI_SDK_LOG_WARNINGS: false });

export function createModel({ url, version, provider }: Settings) {
  const sdk = SDKS[version];
  const settings = { baseURL: `${url}/${provider}`, apiKey: "simulated" };
  switch (provider) {
    case "anthropic":
      return sdk.createAnthropic(settings)("claude-sonnet-4-5");
    case "google":
      return sdk.createGoogleGenerativeAI(settings)("gemini-2.5-flash");
    case "openai":
      return sdk.createOpenAI(settings).chat("gpt-4.1");
    case "responses":
      return sdk.createOpenAI(settings).responses("gpt-4.1");
  }
}

const tell = async (url: string, what: string, body: unknown): Promise<string> =>
  (await fetch(`${url}/${what}`, { method: "POST", body: JSON.stringify(body) })).text();

function createTools({ turn, body }: ChatRequest<ai7.UIMessage, Settings>): ai7.ToolSet {
  const { url, has } = body;
  const inputSchema = z.object({ n: z.number() });
  const acts = (name: string) => ({
    inputSchema,
    execute: ({ n }: { n: number }, call: object) =>
      tell(url, "run", { name, n, key: Object(call).key }),
  });
  // With `ai` 6, a result that takes no time would overtake the last chunks of its model.
  const lookUp = (): Promise<string> => tell(url, "look", {});
  const tools = {
    write: acts("write"),
    mail: { ...acts("mail"), onDoubt: "ask" },
    pay: { ...acts("pay"), needsApproval: true },
    refund: { ...acts("refund"), needsApproval: async () => true },
    draw: { inputSchema },
    fails: {
      inputSchema,
      execute: () => lookUp().then(() => Promise.reject(new ShopError("Sold out."))),
    },
    hides: {
      inputSchema,
      execute: () => lookUp().then(() => ({ hidden: "x".repeat(200_000), shown: 1 })),
      toModelOutput: () => ({ type: "text", value: "One." }) as const,
    },
    yields: {
      inputSchema,
      async *execute() {
        await lookUp();
        yield* ["loading", "ready"];
      },
    },
    // JSON has no big integers, so the browser gets a string.
    count: { inputSchema, execute: () => lookUp().then(() => ({ rows: 7n })) },
    card: { inputSchema, execute: () => turn.writer.write({ type: "data-card", data: 1 }) ?? "ok" },
    expert: {
      inputSchema,
      effect: false,
      execute: async () => (await turn.call("expert", { input: "Why?" })).output,
    },
    ...createSubagents({
      sdk: SDKS[body.version],
      turn,
      model: createModel(body),
      writesToPage: has.includes("writer") || has.includes("pageWriter"),
      tell: (what, sent) => tell(url, what, sent),
    }),
  };
  return tools;
}

export async function chat(request: ChatRequest<ai7.UIMessage, Settings>): Promise<ChatAnswer> {
  const { has, version } = request.body;
  const sdk = SDKS[version];
  const options = createStreamOptions(request);
  if (!has.includes("writer")) {
    const result = await streamAnswer(request, {});
    return has.includes("response")
      ? result.toUIMessageStreamResponse(options)
      : result.toUIMessageStream(options);
  }

  const { onFinish, onError, ...ownOptions } = options;
  const stream = sdk.createUIMessageStream({
    originalMessages: request.messages,
    onFinish,
    onError,
    async execute({ writer }) {
      const result = await streamAnswer(request, { writer });
      writer.merge(result.toUIMessageStream({ ...ownOptions, onError }));
    },
  });
  return has.includes("response") ? sdk.createUIMessageStreamResponse({ stream }) : stream;
}

async function streamAnswer(
  request: ChatRequest<ai7.UIMessage, Settings>,
  toolOptions: ChatToolsOptions,
) {
  const { messages, body, turn } = request;
  const { has } = body;
  const sdk = SDKS[body.version];
  const tools = turn.tools(createTools(request), toolOptions);
  if (has.includes("status")) {
    turn.writer.write({ type: "data-status", data: "working" });
  }
  if (has.includes("title")) {
    const model = turn.model(createModel(body), { id: "title" });
    await sdk.streamText({ model, prompt: "A title." }).text;
  }

  const model = turn.model(createModel(body));
  const middleware = sdk.extractReasoningMiddleware({ tagName: "think" });
  const orders = has.includes("database") ? ` Open: ${Math.random().toString(36)}` : "";
  const system = {
    role: "system",
    content: `You run a shop.${orders}`,
    providerOptions: { anthropic: { cacheControl: { type: "ephemeral" } } },
  } as const;
  const settings = {
    model: has.includes("think") ? sdk.wrapLanguageModel({ model, middleware }) : model,
    tools,
    maxRetries: 1,
    stopWhen: sdk.stepCountIs(4),
    prepareStep: ({ stepNumber }: { stepNumber: number }) =>
      has.includes("prepare") && stepNumber > 0 ? { system: "Be short." } : {},
  };
  const call = {
    messages: await sdk.convertToModelMessages(messages, {
      tools,
      ignoreIncompleteToolCalls: true,
    }),
    abortSignal: turn.signal,
    onError: () => undefined,
    experimental_transform: has.includes("smooth") ? sdk.smoothStream({ delayInMs: null }) : [],
  };
  return has.includes("agent")
    ? await new sdk.ToolLoopAgent({ ...settings, instructions: system }).stream(call)
    : sdk.streamText({ ...settings, ...call, system });
}

function createStreamOptions({ messages, body, turn }: ChatRequest<ai7.UIMessage, Settings>) {
  const { has, url } = body;
  const sdk = SDKS[body.version];
  return {
    originalMessages: messages,
    messageMetadata: ({ part }) => (part.type === "finish" ? part.totalUsage : undefined),
    onError(error) {
      if (sdk.APICallError.isInstance(error)) {
        return `Provider: ${error.statusCode}`;
      }
      return error instanceof ShopError
        ? `Shop: ${error.message}`
        : String(Object(error).message ?? error);
    },
    async onFinish({ responseMessage, isAborted }) {
      if (has.includes("saves")) {
        const { isRestart = false } = turn.signal.reason ?? {};
        await tell(url, "save", { ...responseMessage, isAborted, isRestart, usage: turn.usage() });
      }
    },
  } satisfies ai7.UIMessageStreamOptions<ai7.UIMessage>;
}

export default defineTeam({
  name: "shop",
  agents: [
    defineChatAgent({
      name: "assistant",
      chat,
      price: { inputUsdPerMillion: 1_000, outputUsdPerMillion: 0 },
    }),
    defineChatAgent({ name: "patient", chat, outageWaitMs: 600_000 }),
    defineAgent({ name: "expert", step: (turn) => turn.finish({ output: "Because." }) }),
  ],
});
