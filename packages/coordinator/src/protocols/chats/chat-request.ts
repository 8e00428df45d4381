/**
 * Describes a request that carries a whole chat history, and computes the digests under which the
 * log records it. A later request finds its earlier task by these digests, so they decide who can
 * continue a chat:
 *
 * - N1: A chat with an id or a user belongs to its tenant (`space`), so it can be continued with
 *   another API key. A chat with neither belongs to the API key, because nothing else identifies
 *   its user.
 * - N2: The chats of a signed-in user belong to that user.
 */
import type { IncomingHttpHeaders } from "node:http";
import {
  type ChatPlace,
  encodeCanonical,
  type ImportedMessage,
  limits,
  type RequestSender,
} from "@triad/protocol";
import type { Caller } from "../../api/access/guard.ts";
import { headerName, userIn } from "../../api/http/name-headers.ts";
import type { SubmitRequest } from "../../api/requests/api.ts";
import type { Sha256 } from "../../ports.ts";
import type { TaskRecord } from "../../rules/state/records/records.ts";
import type { Question } from "../parts/questions.ts";
import type { ChatFile } from "./chat-files.ts";

/** One message of a chat. `by` is `user`, `assistant`, `system` or another name. */
export interface PlainChatMessage {
  readonly by: string;
  readonly text: string;
  /** The speaker's name, if the client sends one. It is only used to tell chats apart. */
  readonly name?: string;
  /** Its pictures and other files, if it has any. */
  readonly files?: readonly ChatFile[];
  /** The ids of the unanswered questions in this message, if the protocol has such ids. */
  readonly asks?: readonly string[];
  /** Set if a server has imported the message. The import is used instead of `text`. */
  readonly imported?: ImportedMessage;
}

/** Which chat it is, and whose. */
export interface ChatNames {
  readonly chat?: string | undefined;
  readonly user?: string | undefined;
}

export interface ChatRequest {
  readonly caller: Caller;
  /** The request's whole body. Two requests count as equal if their bodies are. */
  readonly body: unknown;
  /** The whole chat. The last message is by `user`. */
  readonly said: readonly PlainChatMessage[];
  /** The agent that answers. If absent, the router chooses. */
  readonly agent?: string | undefined;
  /** The facts that the application's server sets for a new task. */
  readonly facts?: SubmitRequest["facts"];
  readonly inBody: ChatNames;
  /** These win over `inBody`, because a server sets headers, while a browser may write the body. */
  readonly inHeaders: ChatNames;
  readonly idempotencyKey?: string | undefined;
  /** Whether the client has marked this request as a retry. */
  readonly repeats: boolean;
  /** Whether the client is a chat UI that can run browser tools (tools without `execute`). */
  readonly hasPage?: boolean;
  /**
   * The response that this request follows, if the client names one, and how many answers its task
   * had then.
   */
  readonly after?: { readonly task: string; readonly answers: number | undefined } | undefined;
  /** The task's position in the chat, if the chat is stored. */
  readonly place?: ChatPlace | undefined;
  readonly otherVersions?: RequestSender["otherVersions"];
  /** Whether the sender has seen this question of the task. Default: `said` decides. */
  readonly hasSeen?: (task: TaskRecord, question: Question) => boolean;
}

/** Whether the request has earlier messages, and so tells what its sender has seen. */
export const hasHistory = (messages: readonly PlainChatMessage[]): boolean =>
  omitSystemMessages(messages).length > 1;

/** Whether the last message is the user's and has a text or files, as every request must. */
export function endsWithUser(messages: readonly PlainChatMessage[]): boolean {
  const last = messages.at(-1);
  return last?.by === "user" && (last.text.trim() !== "" || last.files !== undefined);
}

export const resolveChatNames = ({ inBody, inHeaders }: ChatRequest): ChatNames => ({
  chat: inHeaders.chat ?? inBody.chat,
  user: inHeaders.user ?? inBody.user,
});

/** @throws TriadError TRIAD_BAD_REQUEST */
export function readChatHeaders(headers: IncomingHttpHeaders): ChatNames {
  return {
    chat:
      headerName(headers, "triad-chat", limits.CHAT_ID_LENGTH_MAX) ??
      headerName(headers, "x-openwebui-chat-id", limits.CHAT_ID_LENGTH_MAX),
    user: userIn(headers),
  };
}

/** The owner of a named chat: the tenant, and the signed-in user if there is one (N1 and N2). */
export const identifyOwner = ({ space, subject }: Caller): readonly string[] =>
  subject === undefined ? [space] : [space, subject];

/** Whether it is known which person writes. */
export const isPersonal = ({ subject }: Caller, { user }: ChatNames): boolean =>
  subject !== undefined || user !== undefined;

export class ChatDigests {
  private readonly request: ChatRequest;
  private readonly sha256: Sha256;
  private readonly names: ChatNames;
  private readonly hasIdOrUser: boolean;

  constructor(request: ChatRequest, sha256: Sha256) {
    this.request = request;
    this.sha256 = sha256;
    this.names = resolveChatNames(request);
    this.hasIdOrUser = this.names.chat !== undefined || isPersonal(request.caller, this.names);
  }

  /** The digest of the whole request. */
  whole(): string {
    return this.hasIdOrUser ? this.hashWithOwner("request", this.content()) : this.wholeByKey();
  }

  /** The digest of the whole request as feature level 2 computed it, which includes the API key. */
  wholeByKey(): string {
    return this.hashWithApiKey(this.names, this.content());
  }

  /**
   * The digest of a chat up to a message. Clients change system messages, for example to insert the
   * time. So system messages count only if the chat has neither an id nor a known user.
   */
  chat(messages: readonly PlainChatMessage[], after?: ChatRequest["after"]): string {
    const counted = this.hasIdOrUser ? omitSystemMessages(messages) : messages;
    const hashes = counted.flatMap(({ by, files = [] }, at) =>
      by === "user" ? files.map(({ hash }) => [at, hash]) : [],
    );
    return this.hashWithOwner("chat", [
      trimMessages(counted),
      counted.map(({ name }) => name),
      after,
      ...hashes,
    ]);
  }

  /** The digest of the chat's id, whatever its messages are. Undefined if the chat has no id. */
  id(): string | undefined {
    return this.names.chat === undefined ? undefined : this.hashWithOwner("id", null);
  }

  /** The digest of the user's messages alone. */
  asked(messages: readonly PlainChatMessage[]): string {
    return this.hashWithOwner("asked", trimMessages(messages.filter(({ by }) => by === "user")));
  }

  /** The digest `chat` as feature level 2 computed it, without headers and system messages. */
  chatByKey(messages: readonly PlainChatMessage[]): string {
    return this.hashWithApiKey(this.request.inBody, trimMessages(omitSystemMessages(messages)));
  }

  private content(): unknown {
    const { body, idempotencyKey } = this.request;
    return idempotencyKey === undefined ? body : [idempotencyKey, body];
  }

  private hashWithOwner(kind: string, content: unknown): string {
    const { caller, agent = "" } = this.request;
    const { user = "", chat = "" } = this.names;
    return this.sha256(
      encodeCanonical([
        kind,
        identifyOwner(caller),
        this.hasIdOrUser ? "" : caller.who,
        agent,
        user,
        chat,
        JSON.stringify(content),
      ]),
    );
  }

  private hashWithApiKey({ user = "", chat = "" }: ChatNames, content: unknown): string {
    const { caller, agent = "" } = this.request;
    return this.sha256(
      encodeCanonical([caller.who, caller.space, agent, user, chat, JSON.stringify(content)]),
    );
  }
}

export const omitSystemMessages = (
  messages: readonly PlainChatMessage[],
): readonly PlainChatMessage[] => messages.filter(({ by }) => by !== "system");
const trimMessages = (messages: readonly PlainChatMessage[]): readonly (readonly string[])[] =>
  messages.map(({ by, text }) => [by, text.trim()]);
