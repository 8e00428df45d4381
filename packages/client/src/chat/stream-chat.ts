/**
 * `client.streamChat`: the answer of a team as the chunks of the AI SDK, for a route that keeps its
 * chats itself. If the stream breaks, the same request is sent again, and the answer goes on.
 */
import { type DeclaredContext, type FactChanges, TriadError } from "@triad/protocol/words";
import { backOffMs } from "../back-off.ts";
import { EMPTY_STREAMS_MAX } from "../event-stream.ts";
import { pause } from "../pause.ts";
import type { Opened, RequestSender } from "../request-sender.ts";
import { createTryHeader } from "../try-header.ts";
import { type ChatError, maskChunkErrors, streamInputs } from "./chat-calls.ts";
import {
  type ChatStream,
  checkOptionNames,
  type Open,
  readUntilBreak,
  reopen,
  toContextHeader,
  toUserHeader,
} from "./chat-connection.ts";
import { addMetadata, type ChatMetadataPart } from "./chat-metadata.ts";
import { applyTransforms, type ChatTransform } from "./chat-transform.ts";
import { withFileIds } from "./chat-uploads.ts";
import { type Chunk, ChunkJoiner } from "./chunk-joiner.ts";
import { followChatAgent, TASK_HEADER } from "./run-chat.ts";

export interface ChatAnswerOptions {
  /** Whose chat it is. Agents and tools get the name as `user`. Default: no user. */
  readonly user?: string | undefined;
  /** The id of the answer. Default: `createUIMessageStream` makes one, or else the browser. */
  readonly messageId?: string | undefined;
  /**
   * Returns the text that the browser gets for an error. Default: "An error occurred.", as with the
   * AI SDK.
   */
  readonly onError?: ((error: ChatError) => string) | undefined;
  /**
   * Returns the answer's metadata, as in the AI SDK. It gets the usage, including that of finished
   * subagents, and the model that has answered. A resumed answer reports its usage again. Default:
   * none.
   * @example
   * messageMetadata: ({ part }) =>
   *   part.type === "finish" ? part.totalUsage : undefined
   */
  readonly messageMetadata?: ((event: { readonly part: ChatMetadataPart }) => unknown) | undefined;
  /** Changes the stream on its way to the browser, such as `smoothStream()`. Default: none. */
  readonly experimental_transform?: ChatTransform | readonly ChatTransform[] | undefined;
  /** Ends the stream. The answer goes on, until `client.chats.stop` cancels it. Default: none. */
  readonly signal?: AbortSignal | undefined;
}

/** Returns a text part, or nothing to leave the part out. */
// biome-ignore lint/suspicious/noExplicitAny: each application has its own types of data
export type DataPartConverter = (part: any) => { type: string; text?: string } | undefined;

export interface StreamChatOptions extends ChatAnswerOptions {
  /** The id of the chat. */
  readonly id: string;
  /**
   * The `UIMessage`s that the model reads. You may prune, cut or summarize them. The last one is
   * the user's, or has their clicks and results.
   */
  readonly messages: readonly {
    readonly id: string;
    readonly role: string;
    readonly parts: readonly object[];
  }[];
  /** The agent that answers. Default: the team chooses. */
  readonly agent?: string | undefined;
  /**
   * They are set with a new message, and not with an approval. A fact keeps its value until you
   * pass another, or `undefined` to remove it. Instructions, hooks and tools read them. Default:
   * none.
   */
  readonly facts?: FactChanges<object> | undefined;
  /** Secrets for the tools, such as the user's token. Default: none. */
  readonly runtimeContext?: DeclaredContext<object> | undefined;
  /**
   * Turns a `data-*` part of a message into a text for the model, as in `convertToModelMessages`.
   * Default: the model gets no such part.
   */
  readonly convertDataPart?: DataPartConverter | undefined;
  /** Is told of each part of the messages that the model does not get. Default: `console.warn`. */
  readonly onWarning?: ((message: string) => void) | undefined;
}

export interface ResumeChatOptions extends ChatAnswerOptions {
  /**
   * The id of the user's message whose answer you want, running or finished. A chat agent's stopped
   * answer can't be resumed. Default: the last one. A chat agent's answer then comes only while it
   * runs.
   */
  readonly answerTo?: string | undefined;
  /**
   * For a chat agent: whether to send what the message had before the last click. `true` includes
   * the answered approvals, which only a chat UI with `ai` 7 can read. Default: the whole
   * message without these approvals, for `ai` 6 and 7.
   */
  readonly wholeMessage?: boolean | undefined;
}

const NO_CONTENT = 204;
const ONLY_FOR_AGENTS =
  "A chat agent makes its own chunks. `messageId`, `messageMetadata` and `experimental_transform` are for an agent of `defineAgent`.";

const OPTIONS: readonly string[] = [
  "id",
  "messages",
  "user",
  "agent",
  "facts",
  "runtimeContext",
  "messageId",
  "onError",
  "onWarning",
  "messageMetadata",
  "convertDataPart",
  "experimental_transform",
  "signal",
] satisfies readonly (keyof StreamChatOptions)[];

function warn({ onWarning = console.warn }: Partial<StreamChatOptions>, problem: string): void {
  onWarning(`streamChat: ${problem}`);
}

/**
 * Converts data parts and drops system messages. The browser may have written a system message, so
 * it must not count as an instruction.
 */
function prepareMessages(options: StreamChatOptions): StreamChatOptions["messages"] {
  const { messages, convertDataPart } = options;
  const problems = new Set<string>();
  const convert = (part: object, role: string): object => {
    const { type } = Object(part);
    const isData = String(type).startsWith("data-");
    const converted = isData ? convertDataPart?.(part) : undefined;
    if (converted?.type === "text") return { type: "text", text: `\n${converted.text}\n` };
    const isRead = type === "text" || type === "file" || type === "step-start";
    if (converted !== undefined || (role === "user" && !isRead && !(isData && convertDataPart)))
      problems.add(
        `the model does not get the part ${JSON.stringify(type)}; make it a text with \`convertDataPart\`, or pass it in \`facts\``,
      );
    return part;
  };
  // The coordinator says what is wrong with a message of another form.
  const modelMessages = messages
    .filter((message) => message?.role !== "system")
    .map((message) =>
      Array.isArray(message?.parts)
        ? { ...message, parts: message.parts.map((part) => convert(part, message.role)) }
        : message,
    );
  if (modelMessages.length < messages.length)
    problems.add(
      "the model gets no system message; pass a summary as a message of the user, and other values in `facts`",
    );
  for (const problem of problems) warn(options, problem);
  return modelMessages;
}

export async function streamChat(
  requests: RequestSender,
  options: StreamChatOptions,
): Promise<ChatStream> {
  checkOptionNames("streamChat", options, OPTIONS);
  const { id, user, messages, agent, facts, runtimeContext, messageId, signal } = options;
  if (!Array.isArray(messages))
    throw new TriadError(
      "TRIAD_BAD_REQUEST",
      "`messages` must be the list of the chat's UIMessages.",
    );
  const userHeader = toUserHeader(user);
  const upload = async (bytes: ArrayBuffer): Promise<Response> => {
    const uploadRequest = {
      headers: userHeader,
      body: new Blob([bytes]),
      ...(signal && { signal }),
    };
    return (await requests.open("/v1/files", uploadRequest, "POST")).response;
  };
  const undefinedFacts = Object.entries(facts ?? {}).flatMap(([name, value]) =>
    value === undefined ? name : [],
  );
  const modelMessages = prepareMessages(options);
  const chatRequestJson = await withFileIds(
    JSON.stringify({ id, messages: modelMessages, model: agent, routeDetails: { undefinedFacts } }),
    upload,
  );
  const route = { request: crypto.randomUUID(), answerId: messageId, hasBegun: false };
  // `page` is the request as a browser's `useChat` would send it. `route` is what the application's
  // server adds.
  const body = { page: JSON.parse(String(chatRequestJson)), facts, route };
  const headers = { ...userHeader, ...toContextHeader(runtimeContext) };
  const request = { headers, body, isSpread: true, tryHeader: createTryHeader() };
  const stream = await openAnswer(
    requests,
    (signal) => requests.open("/v1/server-chat", { ...request, signal }, "POST"),
    options,
  );
  // A reconnect sends the same body again, now with this flag set.
  route.hasBegun = true;
  if (stream === undefined)
    throw new TriadError("TRIAD_CLUSTER_UNREACHABLE", "The answer is not from a coordinator.");
  return stream;
}

export function resumeChat(
  requests: RequestSender,
  id: string,
  options: ResumeChatOptions,
): Promise<ChatStream | undefined> {
  const resume = { answerTo: options.answerTo };
  const body = {
    page: { id, routeDetails: {} },
    route: { request: crypto.randomUUID(), answerId: options.messageId, resume },
  };
  return openAnswer(
    requests,
    async (signal) => {
      const request = { headers: toUserHeader(options.user), body, signal, isSpread: true };
      const opened = await requests.open("/v1/server-chat", request, "POST");
      resume.answerTo ??= decodeURIComponent(opened.response.headers.get("triad-answer-to") ?? "");
      return opened;
    },
    { ...options, id },
  );
}

async function openAnswer(
  requests: RequestSender,
  open: Open,
  options: Partial<StreamChatOptions> & { readonly id: string },
): Promise<ChatStream | undefined> {
  const { signal: callerSignal, onError = () => "An error occurred.", messages = [] } = options;
  const closing = new AbortController();
  const signal = AbortSignal.any([
    closing.signal,
    ...(callerSignal === undefined ? [] : [callerSignal]),
  ]);
  const first = await open(signal);
  if (first.response.status === NO_CONTENT) return undefined;
  if (first.response.headers.has(TASK_HEADER)) {
    if (options.messageId ?? options.messageMetadata ?? options.experimental_transform) {
      closing.abort();
      throw new TriadError("TRIAD_BAD_REQUEST", ONLY_FOR_AGENTS);
    }
    return followChatAgent(requests, first, options, closing);
  }

  const warnings = decodeURIComponent(first.response.headers.get("triad-warnings") ?? "[]");
  for (const problem of JSON.parse(warnings)) warn(options, problem);
  const answer = streamInputs(followAnswer(first, open, signal));
  const masked = maskChunkErrors(answer, messages.at(-1)?.parts ?? [], onError);
  const chunks = addMetadata(masked, options.messageMetadata);
  const stream = new ReadableStream<Chunk>({
    async pull(controller) {
      const { done, value } = await chunks.next();
      if (done) controller.close();
      else controller.enqueue(value);
    },
    cancel: () => closing.abort(),
  });
  return applyTransforms(stream, [options.experimental_transform ?? []].flat(), () =>
    closing.abort(),
  );
}

async function* followAnswer(
  first: Opened,
  open: Open,
  signal: AbortSignal,
): AsyncGenerator<Chunk, void> {
  const joiner = new ChunkJoiner();
  try {
    for (let opened = first, triesWithoutProgress = 0; ; opened = await reopen(open, signal)) {
      for await (const { data } of readUntilBreak(opened.response)) {
        if (data === "[DONE]") return;
        for (const chunk of joiner.next(JSON.parse(data))) {
          if (chunk["transient"] !== true) triesWithoutProgress = 0;
          yield chunk;
        }
      }
      if (++triesWithoutProgress > EMPTY_STREAMS_MAX)
        throw new TriadError(
          "TRIAD_CLUSTER_UNREACHABLE",
          "The stream of the answer keeps breaking.",
        );
      opened.leave();
      joiner.restart();
      await pause(backOffMs(triesWithoutProgress, 1, Math.random()), signal);
    }
  } catch (error) {
    if (!signal.aborted) throw error;
    yield* joiner.next({ type: "abort" });
  }
}
