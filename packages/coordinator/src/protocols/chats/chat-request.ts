/**
 * A request that brings a whole chat, and the digests under which the log remembers it.
 *
 * - N1: A chat with an id or a user belongs to its space, so it goes on with another key. Without
 *   both, the key is all that is known of its person.
 * - N2: The chats of somebody who has signed in belong to that person.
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
import type { ChatFile } from "./chat-files.ts";

/** `by` is `user`, `assistant`, `system` or another name. */
export interface Said {
  readonly by: string;
  readonly text: string;
  /** The speaker, if the client names one. It only tells chats apart. */
  readonly name?: string;
  /** Its pictures and other files, if it has any. */
  readonly files?: readonly ChatFile[];
  /** The ids of the questions that it shows without an answer, if the protocol has such ids. */
  readonly asks?: readonly string[];
  /** Set if a server has imported it. This replaces its text. */
  readonly imported?: ImportedMessage;
}

/** Which chat it is, and whose. */
export interface ChatNames {
  readonly chat?: string | undefined;
  readonly user?: string | undefined;
}

export interface ChatRequest {
  readonly caller: Caller;
  /** The whole request. Equal ones have equal bodies. */
  readonly body: unknown;
  /** The whole chat. The last message is by `user`. */
  readonly said: readonly Said[];
  /** The agent that answers. If absent, the router chooses. */
  readonly agent?: string | undefined;
  /** What the chat's server sets for a new task. */
  readonly facts?: SubmitRequest["facts"];
  readonly inBody: ChatNames;
  /**
   * They come before those in the body, because a server sets them, and a page may have written the
   * body.
   */
  readonly inHeaders: ChatNames;
  readonly idempotencyKey?: string | undefined;
  /** The client says that it repeats an earlier request. */
  readonly repeats: boolean;
  /** The client can run the tools that have no `execute`. */
  readonly hasPage?: boolean;
  /**
   * The response that this request follows, if the client names one, and how many answers its task
   * had then.
   */
  readonly after?: { readonly task: string; readonly answers: number | undefined } | undefined;
  /** Where its task stands, if the chat is stored. */
  readonly place?: ChatPlace | undefined;
  readonly otherVersions?: RequestSender["otherVersions"];
}

/** Whether a chat ends as a request must: with words or files of the user. */
export function endsWithUser(said: readonly Said[]): boolean {
  const last = said.at(-1);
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

/** Who owns what has a name of its own. Follows N1 and N2. */
export const identifyOwner = ({ space, subject }: Caller): readonly string[] =>
  subject === undefined ? [space] : [space, subject];

/** Whether it is known which person writes. */
export const isPersonal = ({ subject }: Caller, { user }: ChatNames): boolean =>
  subject !== undefined || user !== undefined;

export class ChatDigests {
  private readonly request: ChatRequest;
  private readonly sha256: Sha256;
  private readonly names: ChatNames;
  private readonly isNamed: boolean;

  constructor(request: ChatRequest, sha256: Sha256) {
    this.request = request;
    this.sha256 = sha256;
    this.names = resolveChatNames(request);
    this.isNamed = this.names.chat !== undefined || isPersonal(request.caller, this.names);
  }

  /** Of the whole request. */
  whole(): string {
    return this.isNamed ? this.owned("request", this.content()) : this.wholeByKey();
  }

  /** The same in the form of feature level 2. */
  wholeByKey(): string {
    return this.byKey(this.names, this.content());
  }

  /**
   * Of a chat up to a message. Clients change system messages, for example to tell the time. So
   * those count only if nothing else names the person.
   */
  chat(said: readonly Said[], after?: ChatRequest["after"]): string {
    const counted = this.isNamed ? filterSpoken(said) : said;
    const hashes = counted.flatMap(({ by, files = [] }, at) =>
      by === "user" ? files.map(({ hash }) => [at, hash]) : [],
    );
    return this.owned("chat", [
      trimMessages(counted),
      counted.map(({ name }) => name),
      after,
      ...hashes,
    ]);
  }

  /** Of the chat's id, whatever its messages. Undefined if it has none. */
  id(): string | undefined {
    return this.names.chat === undefined ? undefined : this.owned("id", null);
  }

  /** Of the user's messages alone. */
  asked(said: readonly Said[]): string {
    return this.owned("asked", trimMessages(said.filter(({ by }) => by === "user")));
  }

  /**
   * `chat` in the form of feature level 2, which knows no headers and leaves system messages out.
   */
  chatByKey(said: readonly Said[]): string {
    return this.byKey(this.request.inBody, trimMessages(filterSpoken(said)));
  }

  private content(): unknown {
    const { body, idempotencyKey } = this.request;
    return idempotencyKey === undefined ? body : [idempotencyKey, body];
  }

  private owned(kind: string, content: unknown): string {
    const { caller, agent = "" } = this.request;
    const { user = "", chat = "" } = this.names;
    return this.sha256(
      encodeCanonical([
        kind,
        identifyOwner(caller),
        this.isNamed ? "" : caller.who,
        agent,
        user,
        chat,
        JSON.stringify(content),
      ]),
    );
  }

  private byKey({ user = "", chat = "" }: ChatNames, content: unknown): string {
    const { caller, agent = "" } = this.request;
    return this.sha256(
      encodeCanonical([caller.who, caller.space, agent, user, chat, JSON.stringify(content)]),
    );
  }
}

const filterSpoken = (said: readonly Said[]): readonly Said[] =>
  said.filter(({ by }) => by !== "system");
const trimMessages = (said: readonly Said[]): readonly (readonly string[])[] =>
  said.map(({ by, text }) => [by, text.trim()]);
