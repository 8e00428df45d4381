/**
 * The AI SDK alone, as a lower bound for programs that are built on it. It keeps conversations in
 * memory, and asks nobody for approvals.
 */
import { type ModelMessage, streamText } from "ai";
import { AGENTS } from "../workload.ts";
import { serveChats } from "./chat-server.ts";
import { loopSettings, model } from "./sdk-loop.ts";

const settings = {
  support: loopSettings(AGENTS.support, (tool, input) => tool.run(input)),
  coder: loopSettings(AGENTS.coder, (tool, input) => tool.run(input)),
};
const conversations = new Map<string, ModelMessage[]>();

serveChats(async ({ to, conversation, input = "" }, onText) => {
  const messages = conversations.get(conversation) ?? [];
  conversations.set(conversation, messages);
  messages.push({ role: "user", content: input });
  const result = streamText({ ...settings[to], model, messages });
  for await (const text of result.textStream) onText(text);
  messages.push(...(await result.responseMessages));
  return result.text;
});
