/**
 * An application with a title, billing and research loops inside tools, for `ai` 6 and 7. Tests run
 * it as a chat agent, and also without Triad. Its backend is simulated (chat-interruptions/backend.ts).
 */
import { type ChatRequest, defineChatAgent, defineTeam } from "@triad/agent-worker";
import type { ToolSet, UIMessage, UIMessageChunk } from "ai";
import { z } from "zod";
import { createModel, SDKS, type Settings } from "./chat-app.ts";

export type AppSettings = Omit<Settings, "has">;
type Request = ChatRequest<UIMessage, AppSettings>;

const inputSchema = z.object({ path: z.string() });

async function post(url: string, body: unknown, signal?: AbortSignal): Promise<string> {
  const init = { method: "POST", body: JSON.stringify(body), signal: signal ?? null };
  return (await fetch(url, init)).text();
}

/** The backend learns from the address which loop is asking. */
const getModel = ({ turn, body }: Request, loop: string, id?: string) =>
  turn.model(createModel({ ...body, has: [], url: `${body.url}/model/${loop}` }), { id });

function createTools(request: Request, show: (path: string) => void): ToolSet {
  const { turn, body } = request;
  const sdk = SDKS[body.version];
  return {
    order: {
      inputSchema,
      async execute({ path }, call) {
        await post(`${body.url}/order/${path}`, { key: Object(call).key }, call.abortSignal);
        show(path);
        return `result of ${path};`;
      },
    },
    research: {
      inputSchema,
      async execute({ path }, { abortSignal }) {
        show(path);
        const { text } = sdk.streamText({
          model: getModel(request, path, "research"),
          tools: turn.tools(createTools(request, show)),
          prompt: `Research ${path}.`,
          stopWhen: sdk.stepCountIs(9),
          ...(abortSignal && { abortSignal }),
        });
        return `result of ${path}; ${await text}`;
      },
    },
  };
}

export function chat(request: Request): ReadableStream<UIMessageChunk> {
  const { messages, body, turn } = request;
  const sdk = SDKS[body.version];
  const question = messages.at(-1)?.id ?? "";
  const report = (what: string, data: unknown): Promise<string> =>
    post(`${body.url}/report/${what}`, data);

  async function makeTitle(): Promise<void> {
    const { text } = sdk.streamText({
      model: getModel(request, "title", "title"),
      prompt: "Name it.",
    });
    await report("title", await text);
  }

  return sdk.createUIMessageStream({
    generateId: () => `answer to ${question}`,
    async execute({ writer }) {
      const show = (data: string): void => turn.writer.write({ type: "data-progress", data });
      const result = sdk.streamText({
        model: getModel(request, question),
        tools: turn.tools(createTools(request, show), { writer }),
        messages: await sdk.convertToModelMessages(messages),
        abortSignal: turn.signal,
        stopWhen: sdk.stepCountIs(9),
        onError: () => undefined,
      });
      writer.merge(result.toUIMessageStream());
      if (messages.length === 1) {
        await makeTitle();
      }
    },
    async onFinish({ responseMessage }) {
      if (turn.signal.reason?.isRestart) {
        return;
      }
      await report("save", responseMessage);
      await turn.effect("bill", {}, () => report("bill", turn.usage()));
    },
  });
}

export default defineTeam({
  name: "library",
  agents: [defineChatAgent({ name: "researcher", chat, outageWaitMs: 600_000 })],
});
