/**
 * A conversation is a list of messages, and a message is a list of parts. This is a stored format,
 * so fields and types may be added, but never removed. The parts that a model writes have the field
 * names of the AI SDK 7, but they don't follow later versions of it. A reader keeps the parts whose
 * type it does not know, and passes over them.
 */
import type { Json } from "../text/json.ts";

/** A stored file, as the API names it. */
interface FileReference {
  readonly id: string;
  readonly name: string;
  readonly type: string;
  readonly bytes: number;
}

interface FromProvider {
  /** By provider: signatures, ids of items, citations. Only the model that sent it gets it back. */
  readonly providerOptions?: Readonly<Record<string, Readonly<Record<string, Json>>>>;
}

export interface TextPart extends FromProvider {
  readonly type: "text" | "reasoning";
  readonly text: string;
}

/** A page or a document that the model has used. */
export interface SourcePart extends FromProvider {
  readonly type: "source";
  readonly url?: string;
  readonly title?: string;
}

export interface FilePart extends FromProvider {
  readonly type: "file" | "reasoning-file";
  readonly mediaType: string;
  readonly file?: FileReference;
  /** Base64, in place of `file`, if a model's file could not be stored. */
  readonly data?: string;
  /** In place of `file`, if a user's file is in the store of an application. */
  readonly url?: string;
  readonly filename?: string;
}

export interface CallPart extends FromProvider {
  readonly type: "tool-call";
  readonly toolCallId: string;
  readonly toolName: string;
  readonly input: Json;
  /** What the tool's schema has made of the input, if that differs. */
  readonly used?: Json;
  /** The provider runs the tool. Its result is a part of this answer, or of the next one. */
  readonly providerExecuted?: boolean;
}

/**
 * The type is `text`, `json`, `error-text`, `error-json`, or `content` for a list of texts and
 * files.
 */
export type ToolOutput = { readonly type: string; readonly value?: Json };

export interface ResultPart extends FromProvider {
  readonly type: "tool-result";
  readonly toolCallId: string;
  readonly toolName: string;
  readonly output: ToolOutput;
  /** The tool has made this output for the model, with `toModelOutput`. */
  readonly isConverted?: true;
  /** The call has used the memory that `memoryOf` names. */
  readonly isPrivate?: true;
  /**
   * The pictures that a provider's tool has made. The output has these references where it had
   * their bytes.
   */
  readonly files?: readonly FileReference[];
}

/** Data that only its provider understands, such as a compacted history. */
interface CustomPart extends FromProvider {
  readonly type: "custom";
  readonly kind: string;
}

/**
 * A range of events that a model does not get in full. The number 0 stands for the summary and for
 * what is remembered about the user.
 */
export interface LeftOut {
  readonly from: number;
  readonly to: number;
  /** `contents`: only calls stay, without their results. */
  readonly what: "files" | "contents" | "all";
}

export interface SummaryPart {
  readonly type: "summary";
  readonly text: string;
  /** The first event that it does not cover. */
  readonly from: number;
  /** The messages that it covers had several users. */
  readonly isShared?: true;
  /**
   * The message of its task, and that message's files. The model gets them whole, also if the
   * summary covers them.
   */
  readonly request?: string;
  /** `request` is the note of a report, and not a user's message. */
  readonly isNote?: true;
  readonly files?: readonly FileReference[];
  /** How many of the agent's rounds in that task it covers. */
  readonly rounds?: number;
  /** The deferred tools that searches have found. The model keeps them. */
  readonly foundTools?: readonly string[];
}

/** The parts that Triad itself adds to a conversation. */
export type TriadPart =
  | SummaryPart
  /**
   * The model of this message has rejected a request, for the reason `why`. The model accepts a
   * request that leaves out `events` and has at most `tokens` tokens.
   */
  | {
      readonly type: "left-out";
      readonly events: readonly LeftOut[];
      /** The events up to this one are sent without their thoughts. */
      readonly thoughtsUpTo?: number;
      readonly tokens?: number;
      readonly why?: string;
    }
  /**
   * `count` rounds in a row have made no progress. `text` is what the model is told, if anything.
   */
  | {
      readonly type: "repeated";
      readonly count: number;
      readonly isCut?: true;
      readonly text?: string;
    }
  /**
   * The agent's guardrails have checked the task's message after a hand-off. If `text` is set, the
   * agent gets that text instead of the message.
   */
  | { readonly type: "checked"; readonly text?: string }
  /** The previous answer could not be used, and the model was asked again with this text. */
  | { readonly type: "again"; readonly text: string }
  /** If `to` names a job that several agents share, `agents` are those that may get the task. */
  | { readonly type: "handoff"; readonly to: string; readonly agents?: readonly string[] }
  /** A task has ended. `text` is its status, with the code of its error. */
  | {
      readonly type: "ended";
      readonly how: "completed" | "refused" | "interrupted" | "early";
      readonly text: string;
    }
  /** For example, what was undone. */
  | { readonly type: "note"; readonly text: string };

export type MessagePart =
  | TextPart
  | SourcePart
  | FilePart
  | CallPart
  | ResultPart
  | CustomPart
  | TriadPart;

/** What an agent's hooks get of a round, beside its parts. No model gets it. */
export interface HookData {
  readonly finishReason: string;
  readonly tokensIn: number;
  readonly tokensOut: number;
  /** By the id of a call: its tool's result, if the model got something else. */
  readonly results: Readonly<Record<string, Json>>;
  /** `stopWhen` was met, so the model must answer in the next round. */
  readonly mustAnswer?: true;
}

export interface ConversationMessage {
  readonly role: "user" | "assistant" | "tool" | "triad";
  /** The agent, or "user". */
  readonly by: string;
  /** The person who wrote it, if the request has named one. */
  readonly user?: string;
  /**
   * The message's task had this user's memory. Other users' tasks get the message without its
   * private parts (private-parts.ts).
   */
  readonly memoryOf?: string;
  /**
   * The model that wrote it, or that it replies to. Absent if that makes no difference, as for a
   * plain answer.
   */
  readonly model?: string;
  /** The answer was stopped, and this is what its reader had seen. */
  readonly isStopped?: true;
  /** On the last message of a round, if its agent has hooks. */
  readonly hookData?: HookData;
  readonly parts: readonly MessagePart[];
}

type PartOf<Type> = MessagePart extends infer Part
  ? Part extends { readonly type: infer Own }
    ? Type extends Own
      ? Part
      : never
    : never
  : never;

/** The parts of these messages that have this type. */
export function findParts<Type extends MessagePart["type"]>(
  messages: readonly Pick<ConversationMessage, "parts">[],
  type: Type,
): readonly PartOf<Type>[] {
  return messages.flatMap(({ parts }) =>
    parts.filter((part) => part.type === type),
  ) as PartOf<Type>[];
}

export const joinTextParts = (messages: readonly Pick<ConversationMessage, "parts">[]): string =>
  findParts(messages, "text")
    .map(({ text }) => text)
    .join("");

/**
 * A text stays a text: as JSON, its quotes and line breaks would be escaped, which costs tokens.
 */
export function createToolOutput(value: Json, hasFailed: boolean): ToolOutput {
  const type = typeof value === "string" && value !== "" ? "text" : "json";
  return { type: hasFailed ? `error-${type}` : type, value };
}

/**
 * Whether a part is a text or a tool call without provider data. Data of the provider `triad`,
 * which stands for Triad's own models, is ignored.
 */
export function isPlainPart(part: MessagePart): boolean {
  if (part.type !== "text" && part.type !== "tool-call") return false;
  if (part.type === "tool-call" && part.providerExecuted === true) return false;
  return Object.keys(part.providerOptions ?? {}).every((provider) => provider === "triad");
}

/** The prefix of the tool with which a model hands off. The agent's name follows. */
export const TRANSFER = "transfer_to_";
/** The prefix of the tool with which a model calls a subagent. */
export const ASK = "ask_";
