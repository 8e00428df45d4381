/** `next build` compiles this, with the application's own versions of `ai` and of TypeScript. */
import type { InferUITool, ToolSet, UIDataTypes, UIMessage, UIMessageStreamWriter } from "ai";
import { defineTool, type InferAgentUITools } from "triad";
import type { StreamChatOptions } from "triad/client";
import { z } from "zod";
import type { assistant } from "@/agents/team";

type Message = UIMessage<unknown, UIDataTypes, InferAgentUITools<typeof assistant>>;
type Refund = Extract<Message["parts"][number], { type: "tool-refund"; state: "output-available" }>;
({ order: 1 }) satisfies Refund["input"];
// @ts-expect-error: the result is a text
1 satisfies Refund["output"];

const greet = defineTool({
  description: "Greets.",
  inputSchema: z.object({}),
  execute(_input, { facts, turn }) {
    turn.writer satisfies UIMessageStreamWriter<Message>;
    // @ts-expect-error: the team declares its facts
    facts.langauge = "de";
    return facts.language;
  },
});
({ greet }) satisfies ToolSet;
"de" satisfies InferUITool<typeof greet>["output"];
// @ts-expect-error: the result is a text
1 satisfies InferUITool<typeof greet>["output"];
// @ts-expect-error: the declared facts hold for a route too
({ langauge: "de" }) satisfies StreamChatOptions["facts"];
