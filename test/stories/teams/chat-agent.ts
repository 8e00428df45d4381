/** The chat agent of the stories. It runs a loop of the AI SDK, or does the job in its own code. */
import { createOpenAICompatible } from "@ai-sdk/openai-compatible";
import {
  convertToModelMessages,
  createUIMessageStream,
  isStepCount,
  isToolUIPart,
  streamText,
  type ToolSet,
  type UIMessage,
} from "ai";
import { type ChatTurn, defineChatAgent, type Tool, type Turn } from "triad";
import type { Traits } from "../script/story.ts";
import { AGENTS, type Bill, type Inquiry, type Sender } from "../world/contract.ts";
import { doJob } from "./job-code.ts";
import { inputSchema } from "./paying-tool.ts";
import { get, post, price, VERSION, WORLD_URL } from "./settings.ts";
import { createTools, readSetup, toSender } from "./tools.ts";

/** The AI SDK refuses a call that the user has left open. */
const dropOpenCalls = (message: UIMessage, n: number, all: readonly UIMessage[]): UIMessage => ({
  ...message,
  parts: message.parts.filter(
    (part) => n === all.length - 1 || !isToolUIPart(part) || part.state.startsWith("output-"),
  ),
});

/** The outer tool keeps all options, and the inner one does the work. */
function nestTool(turn: ChatTurn, sender: Sender, outer: Tool, { edit }: Traits): Tool {
  const { execute, readOnly = false } = outer as Required<Tool>;
  const name = edit ? `inner_v${VERSION}` : "inner";
  const inner = turn.tools({ [name]: { inputSchema, readOnly, execute } })[name]!;
  return {
    ...outer,
    async execute(input, options) {
      const result = await inner.execute(input, options);
      // A deployment can then come between the payment and the end of the tool.
      if (edit)
        await get<Inquiry>(sender.space, "inquire", {
          sender,
          mark: "[tool's end]",
          tools: [],
          receipts: [],
        });
      return result;
    },
  };
}

export const chatAgent = defineChatAgent<UIMessage, { messageId: string }>({
  name: AGENTS.chat,
  price,
  async chat({ messages, body, turn }) {
    const { task, agent, user, conversation } = turn;
    const input = JSON.stringify(messages.findLast(({ role }) => role === "user")?.parts);
    const view = { task, agent, user, conversation, step: 0, input };
    const sender = toSender(view);
    const setup = await readSetup(sender);
    if (setup.place === "chat") {
      const delta = JSON.stringify(await doJob(turn as unknown as Turn, view));
      return createUIMessageStream({
        generateId: () => body.messageId,
        execute({ writer }) {
          writer.write({ type: "start", messageId: body.messageId });
          writer.write({ type: "text-start", id: task });
          writer.write({ type: "text-delta", id: task, delta });
          writer.write({ type: "text-end", id: task });
        },
      });
    }

    const tools = await createTools(view);
    for (const [name, traits] of Object.entries(setup.tools))
      if (traits.isNested) tools[name] = nestTool(turn, sender, tools[name]!, traits);
    const provider = createOpenAICompatible({ name: "world", baseURL: `${WORLD_URL}/v1` });
    return streamText({
      model: turn.model(provider("simulated")),
      tools: turn.tools(tools) as ToolSet,
      abortSignal: turn.signal,
      instructions: "Help.",
      messages: await convertToModelMessages(messages.map(dropOpenCalls)),
      stopWhen: isStepCount(20),
    }).toUIMessageStream({
      originalMessages: messages,
      generateMessageId: () => body.messageId,
      onError: String,
      async onFinish() {
        if (turn.signal.reason?.isRestart) return;
        await turn.effect("bill", {}, (key) => post<Bill>(sender.space, "bill", { task, key }));
      },
    });
  },
});
