/** `client.chats`: lists, opens, changes, exports and deletes the chats that Triad stores. */

import { type ExportLine, type Json, type OldChatsPage, TriadError } from "@triad/protocol/words";
import { pathPart, queryOf } from "../path-part.ts";
import type { RequestSender } from "../request-sender.ts";
import { createTryHeader } from "../try-header.ts";
import { type ChatStream, toUserHeader } from "./chat-connection.ts";
import { readExport } from "./chat-export.ts";
import { type ResumeChatOptions, resumeChat } from "./stream-chat.ts";

export interface ChatView {
  /** The id that your chat UI or route gave the chat. Two users can have the same id. */
  readonly id: string;
  /**
   * The title. It is the chat's first words, until a model or the user sets one. At most 200
   * characters.
   */
  readonly title: string;
  /** A model is writing the title. */
  readonly titlePending?: true;
  /** If true, only the list of archived chats has it. */
  readonly archived: boolean;
  /** Your own data, up to 16 KiB. Empty until you set it. */
  readonly metadata: Readonly<Record<string, Json>>;
  /** When Triad first stored it, in ISO 8601. */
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
  /** One of these answers waits for a reviewer. It need not be the last one. */
  readonly waitsForStaff?: true;
  /** Why the last answer has failed. */
  readonly error?: string;
}

export interface ChatChanges {
  /** The new title. Default: unchanged. */
  readonly title?: string;
  /** Moves the chat into the archive, or out of it. Default: unchanged. */
  readonly archived?: boolean;
  /** Your own data about the chat. It replaces the earlier data. Default: unchanged. */
  readonly metadata?: Readonly<Record<string, Json>>;
  /** The id of a message. The shown branch then ends with it and its answer. Default: unchanged. */
  readonly head?: string;
}

export interface ChatOptions {
  /** Whose chat it is. Default: no user. */
  readonly user?: string;
  /** Aborts the request. Default: none. */
  readonly signal?: AbortSignal;
}

export interface ExportChatsOptions {
  /** The `cursor` of an earlier export. Default: all chats. */
  readonly since?: string | undefined;
  /** The tenant whose chats are meant. Default: all that the key may see. */
  readonly space?: string | undefined;
  /** Stops it. Default: none. */
  readonly signal?: AbortSignal;
}

export interface OldChatsCount {
  /** The chats that were counted or removed. */
  readonly chats: number;
  /** Further old chats, which stay because they have open tasks. */
  readonly open: number;
}

export interface OldChatsOptions extends Omit<ExportChatsOptions, "since"> {
  /** The chats whose last use was before this time. */
  readonly usedBefore: Date;
  /** Gets the sums so far, every few seconds. Default: none. */
  readonly onProgress?: (count: OldChatsCount) => void;
}

/** A request about old chats works for up to this long. */
const OLD_CHATS_MS = 5_000;
/** A deletion waits this long for the undo of the tasks that it cancels. */
const UNDO_MS = 30_000;

/** The stored chats: `client.chats`. */
export class Chats {
  readonly #requests: RequestSender;

  /** @hidden The client makes it. */
  constructor(requests: RequestSender) {
    this.#requests = requests;
  }

  /**
   * Returns a page of a user's chats.
   * @example const { chats } = await client.chats.list({ user: "ada", limit: 20 });
   */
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

  /**
   * The chat with its newest messages, or with those before the message `before`.
   * @example const { messages } = await client.chats.get(chatId, { user: "ada" });
   */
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

  /**
   * Changes a chat, such as its title.
   * @example await client.chats.change(chatId, { title: "Lisbon" }, { user: "ada" });
   */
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

  /**
   * An answer of `client.runChat` or `client.streamChat` again, from its beginning. Nothing runs
   * twice. Undefined if Triad does not have it.
   * @example
   * const stream = await client.chats.resume(chatId, { user: "ada" });
   * if (!stream) return new Response(null, { status: 204 });
   * return createUIMessageStreamResponse({ stream });
   */
  resume(id: string, options: ResumeChatOptions = {}): Promise<ChatStream | undefined> {
    return resumeChat(this.#requests, id, options);
  }

  /**
   * The chats of all users, with their messages, calls, costs and ratings, as flat objects.
   * @example
   * for await (const line of client.chats.export()) {
   *   console.log(JSON.stringify(line));
   * }
   */
  async *export({
    since,
    space,
    ...call
  }: ExportChatsOptions = {}): AsyncGenerator<ExportLine, void> {
    const { response } = await this.#requests.open(
      `/v1/chats/export${queryOf({ since, space })}`,
      call,
    );
    yield* readExport(response, call.signal);
  }

  /**
   * How many chats `removeOld` would remove.
   * @example
   * const usedBefore = new Date("2025-01-01");
   * console.log(await client.chats.countOld({ usedBefore }));
   */
  countOld(options: OldChatsOptions): Promise<OldChatsCount> {
    return this.#sumOld("GET", options);
  }

  /**
   * Removes the old chats of all users for good. Those with open tasks stay.
   * @example await client.chats.removeOld({ usedBefore: new Date("2025-01-01") });
   */
  removeOld(options: OldChatsOptions): Promise<OldChatsCount> {
    return this.#sumOld("DELETE", options);
  }

  async #sumOld(
    method: string,
    { usedBefore, space, onProgress, ...call }: OldChatsOptions,
  ): Promise<OldChatsCount> {
    let sum: OldChatsCount = { chats: 0, open: 0 };
    let after: string | undefined;
    do {
      const path = `/v1/chats/old${queryOf({ usedBefore: usedBefore.toJSON(), space, after })}`;
      const page = await this.#requests.json<OldChatsPage>(method, path, ["chats"], {
        heldMs: OLD_CHATS_MS,
        ...call,
      });
      sum = { chats: sum.chats + page.chats, open: sum.open + page.open };
      onProgress?.(sum);
      after = page.next;
    } while (after !== undefined);
    return sum;
  }

  /**
   * Cancels the chat's answer, if one runs or waits.
   * @example await client.chats.stop(chatId, { user: "ada" });
   */
  async stop(id: string, { user, ...call }: ChatOptions = {}): Promise<void> {
    const sent = { headers: toUserHeader(user), body: {}, tryHeader: createTryHeader(), ...call };
    try {
      await this.#requests.open(`/v1/chat/${pathPart(id)}/stop`, sent, "POST");
    } catch (error) {
      if (!(error instanceof TriadError && error.code === "TRIAD_TASK_NOT_FOUND")) throw error;
    }
  }

  /**
   * Cancels what runs, and removes all branches with their tasks and files. With `ifExists`, a chat
   * that Triad does not have is no error.
   * @example await client.chats.remove(chatId, { user: "ada", ifExists: true });
   */
  async remove(
    id: string,
    { user, ifExists, ...call }: ChatOptions & { readonly ifExists?: boolean } = {},
  ): Promise<void> {
    const path = `/v1/chat/${pathPart(id)}${queryOf({ user })}`;
    try {
      await this.#requests.json<ChatView>("DELETE", path, ["id"], { heldMs: UNDO_MS, ...call });
    } catch (error) {
      const isAbsent = error instanceof TriadError && error.code === "TRIAD_CHAT_NOT_FOUND";
      if (!(isAbsent && ifExists)) throw error;
    }
  }
}
