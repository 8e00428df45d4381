/** `client.chats`: the chats that Triad stores for pages. */
import type { Json } from "@triad/protocol/words";
import { pathPart, queryOf } from "./path-part.ts";
import type { RequestSender } from "./request-sender.ts";

export interface ChatView {
  readonly id: string;
  readonly title: string;
  /** A model is writing the title. */
  readonly titlePending?: true;
  readonly archived: boolean;
  readonly metadata: Readonly<Record<string, Json>>;
  readonly createdAt: string;
  /** When a message came, or an answer ended. */
  readonly updatedAt: string;
  /** Grows with each change. */
  readonly version: number;
}

export interface ChatList {
  /** The newest first. */
  readonly chats: readonly ChatView[];
  /** As `after`, it gets the next page. */
  readonly next?: string;
}

/** `Message` is `UIMessage` of the AI SDK. */
export interface OpenedChat<
  Message = { readonly id: string; readonly role: string; readonly parts: readonly Json[] },
> extends ChatView {
  /** Of the shown branch, the oldest first. */
  readonly messages: Message[];
  /**
   * For each message of the user that has other versions: the `head` that shows each, and which one
   * is shown.
   */
  readonly versions: readonly {
    readonly message: string;
    readonly heads: readonly string[];
    readonly shown: number;
  }[];
  /** As `before`, it gets the earlier messages. */
  readonly next?: string;
  /** The last answer is still being written. */
  readonly running: boolean;
  /** Why the last answer has failed. */
  readonly error?: string;
}

export interface ChatChanges {
  readonly title?: string;
  readonly archived?: boolean;
  /** Replaces the earlier one. */
  readonly metadata?: Readonly<Record<string, Json>>;
  /** The id of a message. The shown branch then ends with it and its answer. */
  readonly head?: string;
}

export interface ChatOptions {
  /** Whose chat it is. */
  readonly user?: string;
  readonly signal?: AbortSignal;
}

export class Chats {
  readonly #requests: RequestSender;

  constructor(requests: RequestSender) {
    this.#requests = requests;
  }

  async list({
    user,
    archived,
    after,
    limit,
    ...call
  }: ChatOptions & {
    readonly archived?: boolean;
    readonly after?: string;
    readonly limit?: number;
  } = {}): Promise<ChatList> {
    return this.#requests.json(
      "GET",
      `/v1/chat${queryOf({ user, archived, after, limit })}`,
      ["chats"],
      call,
    );
  }

  /** The chat with its newest messages, or with those before the message `before`. */
  async get(
    id: string,
    {
      user,
      before,
      limit,
      ...call
    }: ChatOptions & { readonly before?: string; readonly limit?: number } = {},
  ): Promise<OpenedChat> {
    return this.#requests.json(
      "GET",
      `/v1/chat/${pathPart(id)}${queryOf({ user, before, limit })}`,
      ["id", "messages"],
      call,
    );
  }

  async change(
    id: string,
    changes: ChatChanges,
    { user, ...call }: ChatOptions = {},
  ): Promise<ChatView> {
    return this.#requests.json(
      "PATCH",
      `/v1/chat/${pathPart(id)}${queryOf({ user })}`,
      ["id", "title"],
      { body: changes, ...call },
    );
  }

  /** Cancels what runs, and removes all branches with their tasks and files. */
  async remove(id: string, { user, ...call }: ChatOptions = {}): Promise<void> {
    await this.#requests.json<ChatView>(
      "DELETE",
      `/v1/chat/${pathPart(id)}${queryOf({ user })}`,
      ["id"],
      call,
    );
  }
}
