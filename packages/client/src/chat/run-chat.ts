/**
 * `client.runChat`: gives a request to a chat agent, and returns the chunks of its answer. If the
 * connection breaks, the client follows the same task again.
 */
import { ChunkLines, type DeclaredContext, TriadError, type UiChunk } from "@triad/protocol/words";
import { notCoordinator } from "../answer.ts";
import { backOffMs } from "../back-off.ts";
import { EMPTY_STREAMS_MAX } from "../event-stream.ts";
import { pause } from "../pause.ts";
import type { Opened, RequestSender } from "../request-sender.ts";
import { createTryHeader, type TryHeader } from "../try-header.ts";
import {
  type ChatStream,
  checkOptionNames,
  readUntilBreak,
  reopen,
  toContextHeader,
  toUserHeader,
} from "./chat-connection.ts";
import { type MessageForm, ResumedMessage } from "./resumed-message.ts";
import { StartJoiner } from "./start-joiner.ts";

export interface RunChatOptions {
  /** The id of the chat. Its requests run one after the other. */
  readonly id: string;
  /**
   * The `UIMessage`s. The agent gets them as they are, but an interrupted tool call gets its
   * recorded result or an error. A browser tool or an approval that the user has ignored stays
   * open, so pass `ignoreIncompleteToolCalls` to `convertToModelMessages`.
   */
  readonly messages: readonly {
    readonly id: string;
    readonly role: string;
    readonly parts: readonly object[];
  }[];
  /** Whose chat it is. An approval holds only for this person. Default: no user. */
  readonly user?: string | undefined;
  /** Any JSON for this request. It is stored, so pass keys in `runtimeContext`. Default: `{}`. */
  readonly body?: unknown;
  /** The chat agent that answers. Default: the team's only one. */
  readonly agent?: string | undefined;
  /**
   * What a new message of the user does while the chat's previous answer runs. `"interrupt"` stops
   * that answer, and `"queue"` waits for it. A click or a tool's result always waits. Default: `"queue"`.
   */
  readonly whenBusy?: "queue" | "interrupt" | undefined;
  /**
   * The chat appears in no list, export, webhook, score or memory, and is deleted 10 minutes after
   * its last answer, unless that waits for the user. Its costs stay in the usage. Pass it with each
   * request of the chat. Default: false.
   */
  readonly temporary?: boolean | undefined;
  /** Secrets, such as the user's API key. Default: none. */
  readonly runtimeContext?: DeclaredContext<object> | undefined;
  /** No model is asked once the answer has cost this much. Default: no limit. */
  readonly budgetUsd?: number | undefined;
  /**
   * Returns the text that the browser gets if the task fails without an `error` chunk, as when
   * `chat` throws. Default: Triad's own message about a wrong use, or else "An error occurred."
   */
  readonly onError?: ((error: Error) => string) | undefined;
  /** Ends the stream. The answer goes on, until `client.chats.stop` cancels it. Default: none. */
  readonly signal?: AbortSignal | undefined;
  /** Stops this answer, as `abortSignal` does in `streamText`. Default: none. */
  readonly stopSignal?: AbortSignal | undefined;
}

type ReaderOptions = Pick<RunChatOptions, "id" | "user" | "onError" | "signal" | "stopSignal"> & {
  readonly wholeMessage?: boolean | undefined;
  readonly messages?: RunChatOptions["messages"];
};

const OPTIONS = [
  "id",
  "messages",
  "user",
  "body",
  "agent",
  "whenBusy",
  "temporary",
  "runtimeContext",
  "budgetUsd",
  "onError",
  "signal",
  "stopSignal",
] satisfies readonly (keyof RunChatOptions)[];

const PATH = "/v1/run-chat";
/** A header that only the answer of a chat agent has. It names the task. */
export const TASK_HEADER = "triad-chat-task";
/** A connection that has lasted this long was a good one, although a slow tool sent nothing. */
const HEALTHY_MS = 5_000;

export async function runChat(
  requests: RequestSender,
  options: RunChatOptions,
): Promise<ChatStream> {
  checkOptionNames("runChat", options, OPTIONS);
  const { id, user, messages, body, agent, budgetUsd, whenBusy, temporary, runtimeContext } =
    options;
  const closing = new AbortController();
  const request = {
    headers: { ...toUserHeader(user), ...toContextHeader(runtimeContext) },
    body: {
      id,
      request: crypto.randomUUID(),
      messages,
      body,
      agent,
      budgetUsd,
      whenBusy,
      temporary,
    },
    // Balances the requests over the coordinators in round-robin order.
    isSpread: true,
    tryHeader: createTryHeader(),
    signal: AbortSignal.any([closing.signal, options.signal ?? []].flat()),
  };
  return followChatAgent(
    requests,
    await requests.open(PATH, request, "POST"),
    options,
    closing,
    request.tryHeader,
  );
}

/**
 * Streams the answer of a chat agent, and reconnects to the same task if the connection breaks.
 * @param first the response that is already open
 * @param closing aborts the request of `first`
 */
export function followChatAgent(
  requests: RequestSender,
  first: Opened,
  reader: ReaderOptions,
  closing: AbortController,
  tryHeader: TryHeader = createTryHeader(),
): ChatStream {
  const task = first.response.headers.get(TASK_HEADER);
  if (task === null) {
    throw notCoordinator("the answer names no task", first.response);
  }
  const signal = AbortSignal.any([closing.signal, reader.signal ?? []].flat());
  const resumeRequest = {
    headers: toUserHeader(reader.user),
    body: { id: reader.id, task },
    signal,
    isSpread: true,
    tryHeader,
  };
  const open = (): Promise<Opened> =>
    reopen(() => requests.open(PATH, resumeRequest, "POST"), signal);
  const decoder = new AnswerDecoder(reader, chooseMessageForm(reader, first));
  const batches = readBatches(first, open, signal, decoder);

  // The request to stop names the task, because the chat's next request may arrive first.
  const stop = (): void => {
    if (decoder.hasEnded) {
      return;
    }
    const stopRequest = {
      headers: resumeRequest.headers,
      body: { ...resumeRequest.body, stops: true },
    };
    requests
      .open(PATH, stopRequest, "POST")
      .catch((error: unknown) => console.warn(`runChat: the answer was not stopped: ${error}`));
  };
  reader.stopSignal?.addEventListener("abort", stop, { once: true });
  if (reader.stopSignal?.aborted) {
    stop();
  }

  return new ReadableStream<UiChunk>({
    async pull(controller) {
      const { done, value } = await batches.next();
      if (closing.signal.aborted) {
        return;
      }
      for (const chunk of value ?? []) {
        controller.enqueue(chunk);
      }
      if (done) {
        controller.close();
      }
    },
    cancel: () => closing.abort(),
  });
}

async function* readBatches(
  first: Opened,
  open: () => Promise<Opened>,
  signal: AbortSignal,
  decoder: AnswerDecoder,
): AsyncGenerator<readonly UiChunk[], undefined> {
  try {
    for (let opened = first, triesWithoutProgress = 0; ; opened = await open()) {
      const openedAtMs = performance.now();
      for await (const { event, data } of readUntilBreak(opened.response)) {
        const chunks = decoder.read(event, data);
        if (chunks.length > 0) {
          triesWithoutProgress = 0;
          yield chunks;
        }
      }
      if (decoder.hasEnded) {
        return;
      }

      signal.throwIfAborted();
      triesWithoutProgress =
        performance.now() - openedAtMs > HEALTHY_MS ? 1 : triesWithoutProgress + 1;
      if (triesWithoutProgress > EMPTY_STREAMS_MAX) {
        const message = "The stream of the answer keeps breaking.";
        throw new TriadError("TRIAD_CLUSTER_UNREACHABLE", message);
      }
      // Makes the next request go to another coordinator.
      opened.leave();
      await pause(backOffMs(triesWithoutProgress, 1, Math.random()), signal);
    }
  } catch (error) {
    if (!signal.aborted) {
      throw error;
    }
    yield [{ type: "abort" }];
  }
  return;
}

/**
 * Undefined if the chat UI keeps the earlier message itself. The header gives the default.
 */
function chooseMessageForm(
  { wholeMessage }: ReaderOptions,
  { response }: Opened,
): MessageForm | undefined {
  if (wholeMessage === undefined) {
    return response.headers.has("triad-whole-message") ? "portable" : undefined;
  }
  return wholeMessage ? "exact" : undefined;
}

/**
 * The messages of these errors are only Triad's advice for the developer, so they are safe to show.
 * Other errors may quote anything.
 */
const SHOWN_CODES: readonly unknown[] = ["TRIAD_STEP_INVALID", "TRIAD_EFFECT_MISMATCH"];

const maskError = (error: Error): string =>
  SHOWN_CODES.includes(Object(error).code) ? error.message : "An error occurred.";

/**
 * Converts the server-sent events of a chat agent's answer into chunks. The event `start` names a
 * run of the agent's step, and that run's lines (encoded chunks) follow from the first one. After a
 * crash there is a new run, whose repeated chunks the joiner drops. `continued` has the earlier
 * message that this answer extends, and `end` says how the task has ended.
 */
class AnswerDecoder {
  hasEnded = false;
  private readonly onError: (error: Error) => string;
  private readonly readyChunks: UiChunk[] = [];
  private readonly joiner = new StartJoiner((chunk) =>
    this.resumedMessage ? this.resumedMessage.add(chunk) : this.readyChunks.push(chunk),
  );
  private readonly resumedMessage: ResumedMessage | undefined;
  private lines = new ChunkLines();
  /**
   * The fencing token of the step's current run. If a reconnect brings the same token, the lines
   * that were already read are skipped.
   */
  private fence = "";
  private linesRead = 0;
  private linesToSkip = 0;
  private hasError = false;
  /** A resumed stream has no `messages`, and the chat UI may already show a part of its answer. */
  private readonly continuesMessage: boolean;

  constructor({ onError = maskError, messages }: ReaderOptions, form: MessageForm | undefined) {
    this.continuesMessage = messages === undefined || Object(messages.at(-1)).role === "assistant";
    this.resumedMessage =
      form && new ResumedMessage(form, (chunk) => void this.readyChunks.push(chunk));
    this.onError = onError;
  }

  read(event: string, data: string): readonly UiChunk[] {
    if (event === "start") {
      this.start(data);
    } else if (event === "continued") {
      this.resumedMessage?.addEarlier(JSON.parse(data));
    } else if (event === "end") {
      this.end(JSON.parse(data));
    } else {
      for (const line of data.split("\n")) {
        this.readLine(line);
      }
    }
    return this.readyChunks.splice(0);
  }

  private start(fence: string): void {
    if (fence !== this.fence) {
      this.fence = fence;
      this.lines = new ChunkLines();
      this.linesRead = 0;
      this.joiner.restart();
    }
    this.linesToSkip = this.linesRead;
  }

  private readLine(line: string): void {
    if (this.linesToSkip > 0) {
      this.linesToSkip--;
      return;
    }
    this.linesRead++;
    const chunk = this.lines.decode(line);
    if (chunk !== undefined) {
      this.hasError ||= chunk.type === "error";
      this.joiner.add(chunk);
    }
  }

  private end({ status, code, message }: Readonly<Record<string, string>>): void {
    this.hasEnded = true;
    this.resumedMessage?.flush();
    if (status === "cancelled") {
      this.joiner.abort(this.continuesMessage);
    } else if (status !== "completed" && !this.hasError) {
      const errorText = String(this.onError(Object.assign(new Error(message), { code })));
      this.joiner.add({ type: "error", errorText });
    }
  }
}
