/** A route of an application that keeps its chats itself, and gets answers from `streamChat` or `runChat`. */

import { createUIMessageStream, createUIMessageStreamResponse, type UIMessage } from "ai";
import { SHAPES } from "../../history-shapes.ts";
import { CHAT, type Play, USER } from "../play.ts";
import { hasChatAgent } from "../script/story.ts";

export function createOwnRoute({
  client,
  story,
  agent,
}: Play): (request: Request) => Promise<Response> {
  const shape = SHAPES[story.shape ?? "whole"];
  let originalMessages: UIMessage[] = [];
  /** With another id, the page would show a resumed answer twice. */
  let messageId: string | undefined;

  async function openAnswer(request: Request): Promise<ReadableStream | undefined> {
    const options = { user: USER, signal: request.signal, onError: String };
    if (request.method === "GET") {
      const answerTo = originalMessages.findLast(({ role }) => role === "user")?.id;
      return client.chats.resume(CHAT, {
        ...options,
        ...(hasChatAgent(story) ? { answerTo } : { messageId }),
      });
    }
    if (request.url.endsWith("/stop")) return void (await client.chats.stop(CHAT, { user: USER }));
    originalMessages = (await request.json()).messages;
    const last = originalMessages.at(-1);
    messageId = last?.role === "assistant" ? last.id : crypto.randomUUID();
    if (hasChatAgent(story)) {
      return client.runChat({
        id: CHAT,
        messages: originalMessages,
        body: { messageId },
        whenBusy: story.interrupts && "interrupt",
        temporary: story.isTemporary,
        ...options,
      });
    }
    return client.streamChat({
      id: CHAT,
      messages: shape(originalMessages),
      agent,
      messageId,
      ...options,
    });
  }

  return async (request) => {
    const answer = await openAnswer(request);
    if (answer === undefined) return new Response(null, { status: 204 });
    const stream = createUIMessageStream({
      originalMessages,
      execute: ({ writer }) => writer.merge(answer),
    });
    return createUIMessageStreamResponse({ stream });
  };
}
