import {
  convertToModelMessages,
  createUIMessageStream,
  createUIMessageStreamResponse,
  stepCountIs,
  streamText,
} from "ai";
import { getUserId } from "@/lib/auth";
import { saveChat } from "@/lib/chats";
import { model } from "@/lib/model";
import { tools } from "@/lib/tools";

export async function POST(request: Request) {
  const user = await getUserId(request);
  if (user === undefined) return new Response("Sign in.", { status: 401 });
  const { id, messages } = await request.json();
  const stream = createUIMessageStream({
    originalMessages: messages,
    generateId: () => crypto.randomUUID(),
    async execute({ writer }) {
      const settings = { model, tools, stopWhen: stepCountIs(5) };
      const result = streamText({ ...settings, messages: await convertToModelMessages(messages) });
      writer.merge(result.toUIMessageStream());
    },
    onEnd: (end) => saveChat(user, id, end.messages),
  });
  return createUIMessageStreamResponse({ stream });
}
