/**
 * The options `facts` and `importChat` of `chatHandler`. With them, the application's server adds
 * data to a message from the browser: facts, and the chat's messages from before it used Triad.
 */
import type { FactChanges } from "@triad/protocol/words";
import { parseChatBody } from "./chat-uploads.ts";

/** Gets a copy of the request, so it may read the body. The browser has chosen the chat's `id`. */
export type ChatCallback<Result> = (
  request: Request,
  chat: { readonly id: string; readonly user: string | undefined },
) => Result | undefined | Promise<Result | undefined>;

export interface ChatAdditions {
  /**
   * Facts for each new message, such as the user's city. Instructions, `prepareStep` and tools read
   * them. The browser can't set them. `null` removes a fact, and `undefined` leaves it unchanged.
   * An answer to a question or an approval sets none. Default: none.
   */
  readonly facts?: ChatCallback<FactChanges<object>>;
  /**
   * Returns the `UIMessage`s of a chat that your own database has, with their tool calls. It is
   * called for a message of a chat that Triad does not have yet. Check that the chat is the user's.
   * A call without a result counts as failed, and the model gets only the names of files. Needs
   * `history: "stored"`. Default: none.
   */
  readonly importChat?: ChatCallback<readonly object[]>;
}

interface PageRequest {
  readonly request: Request;
  readonly user: string | undefined;
  readonly body: ArrayBuffer | string | undefined;
  readonly hasChat: (id: string) => Promise<boolean>;
}

/** Returns the body for `POST /v1/server-chat`. Undefined if there is nothing to add. */
export async function addToMessage(
  { facts, importChat }: ChatAdditions,
  { request, user, body, hasChat }: PageRequest,
): Promise<string | undefined> {
  if (facts === undefined && importChat === undefined) return undefined;
  const page = parseChatBody(typeof body === "string" ? body : new TextDecoder().decode(body));
  const id = page?.["id"];
  // Pass such a body on unchanged. The coordinator reports what is wrong with it.
  if (typeof id !== "string") return undefined;
  const imports = importChat !== undefined && !(await hasChat(id));
  return JSON.stringify({
    page,
    facts: await facts?.(request.clone(), { id, user }),
    oldMessages: imports ? ((await importChat(request.clone(), { id, user })) ?? []) : undefined,
  });
}
