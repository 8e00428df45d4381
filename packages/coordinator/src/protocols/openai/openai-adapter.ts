/**
 * Serves the team through OpenAI's API (Models, Chat Completions and Responses). The model `triad`
 * is the whole team, and `triad/AGENT` is one agent.
 */

import { buffer } from "node:stream/consumers";
import { type AnyPart, type FileView, isId, TriadError } from "@triad/protocol";
import { mayAsk } from "../../api/access/chat-rules.ts";
import type { StreamEvent } from "../../api/http/event-stream.ts";
import type { AdapterCall, ProtocolAdapter } from "../../api/http/routes/protocol-routes.ts";
import { listCapableAgents } from "../../rules/state/learning/candidates.ts";
import type { AdapterPorts } from "../adapter-ports.ts";
import { listBackgroundQuestions } from "../chats/background-questions.ts";
import { followChatParts } from "../chats/chat-parts.ts";
import { type ChatRequest, type PlainChatMessage, readChatHeaders } from "../chats/chat-request.ts";
import { type ChatTask, takeChat } from "../chats/chats.ts";
import { listAnswerIds } from "../parts/questions.ts";
import { formatDataLine, sendEvents } from "../session/send-events.ts";
import { Session } from "../session/session.ts";
import { type About, createCompletion, streamCompletion } from "./chat-completions.ts";
import { readEarlierResponses, storeResponseText } from "./earlier-responses.ts";
import { sendOpenAiError, TaskFailed, toErrorBody, unfit } from "./errors.ts";
import {
  type Asked,
  isFields,
  readBody,
  readMessage,
  readRequestOptions,
  refuseSideRequest,
} from "./requests.ts";
import { Response, type ResponseEvent } from "./responses.ts";
import { type AnswerParts, answerParts } from "./shown-answer.ts";

/** Agents shown by GET /v1/models. */
const MODELS_MAX = 1_000;
const RESPONSE_ID = /^resp_(.+?)(?:~(\d+))?$/;
/** Larger images are left out, because a response contains their bytes. */
export const PICTURE_BYTES_MAX: number = 10 * 1024 * 1024;
const MS_PER_SECOND = 1_000;

export function openAiAdapter(ports: AdapterPorts): ProtocolAdapter {
  const adapter = new OpenAiAdapter(ports);
  return {
    operations: {
      listModels: (call) => adapter.models(call),
      createChatCompletion: (call) => adapter.complete(call),
      createResponse: (call) => adapter.respond(call),
    },
    sendError: sendOpenAiError,
  };
}

class OpenAiAdapter {
  private readonly ports: AdapterPorts;

  constructor(ports: AdapterPorts) {
    this.ports = ports;
  }

  async models({ request }: AdapterCall): Promise<object> {
    await this.ports.reads.current();
    const agents = listCapableAgents(this.ports.state, [], "user")
      .filter((name) => mayAsk(request.caller, name))
      .slice(0, MODELS_MAX);
    const ids = ["triad", ...agents.map((name) => `triad/${name}`)];
    return {
      object: "list",
      data: ids.map((id) => ({ id, object: "model", created: 0, owned_by: "triad" })),
    };
  }

  async complete(call: AdapterCall): Promise<unknown> {
    const body = readBody(call.request.body);
    const { messages, stream_options: options } = body;
    if (!Array.isArray(messages)) throw unfit("messages", "a list of messages is missing");
    const chatMessages = messages.map((message, at) => readMessage(message, `messages.${at}`));
    const parsed = readRequestOptions(body, chatMessages, "messages");
    const withUsage = isFields(options) && options["include_usage"] === true;
    return this.serveTask(call, parsed, undefined, (parts, { task, notice }) => {
      const metadata = this.buildMetadata(`chatcmpl-${task}`, parsed);
      if (!parsed.stream) return createCompletion(parts, metadata, notice);
      return chunksAsEvents(streamCompletion(parts, metadata, withUsage));
    });
  }

  async respond(call: AdapterCall): Promise<unknown> {
    const body = readBody(call.request.body);
    const { input, instructions, previous_response_id: previous } = body;
    const chatMessages = [
      ...(typeof instructions === "string" ? [{ by: "system", text: instructions }] : []),
      ...readMessages(input),
    ];
    const parsed = readRequestOptions(body, chatMessages, "input");
    return this.serveTask(
      call,
      parsed,
      typeof previous === "string" ? parseResponseId(previous) : undefined,
      (parts, { task, answered }) => {
        // A task has a response for each question, and one for its end.
        const answers = answered === undefined ? 0 : this.countAnswers(task);
        const id = `resp_${task}${answers === 0 ? "" : `~${answers}`}`;
        const metadata = {
          ...this.buildMetadata(id, parsed),
          previous: typeof previous === "string" ? previous : null,
        };
        const response = new Response(metadata, (file) => this.readImageAsBase64(file, call));
        const events = response.events(parts, (texts) =>
          storeResponseText(this.ports, task, answers, texts),
        );
        return parsed.stream ? numberEvents(events) : awaitLastResponse(events);
      },
    );
  }

  private countAnswers(id: string): number {
    const { state, reads } = this.ports;
    const task = reads.found(id);
    const closed = listBackgroundQuestions(state, task).filter(({ question }) => !question.isOpen);
    return listAnswerIds(state, task).length + closed.length;
  }

  private async readImageAsBase64(
    { id, type }: FileView,
    { request }: AdapterCall,
  ): Promise<string | undefined> {
    const file = (await this.ports.reads.current()).file(id, request.caller);
    if (
      file === undefined ||
      !/^image\/(?:png|jpeg|webp)$/.test(type) ||
      file.bytes > PICTURE_BYTES_MAX
    )
      return undefined;
    return (await buffer(await this.ports.files.read(file))).toString("base64");
  }

  private buildMetadata(id: string, { model }: Asked): About {
    return { id, model, created: Math.floor(this.ports.clock.wallMs() / MS_PER_SECOND) };
  }

  /** Finds or opens the task, and responds with what `write` returns: events, or one object. */
  private async serveTask(
    call: AdapterCall,
    { said, agent, user }: Asked,
    after: ChatRequest["after"],
    write: (
      parts: AnswerParts,
      task: ChatTask,
    ) => AsyncIterable<StreamEvent | string> | Promise<object | undefined>,
  ): Promise<unknown> {
    const { request, signal } = call;
    refuseSideRequest(request.headers);
    const { "idempotency-key": key, "x-stainless-retry-count": retries } = request.headers;
    const task = await takeChat(this.ports, {
      caller: request.caller,
      body: [request.url, request.body],
      said,
      agent,
      after,
      repeats: Number(retries ?? 0) > 0,
      inBody: { user },
      inHeaders: readChatHeaders(request.headers),
      ...(typeof key === "string" ? { idempotencyKey: key } : {}),
    });
    const history =
      after === undefined || task.answered === undefined
        ? said
        : [...readEarlierResponses(this.ports, task.task), ...said];
    const response = write(
      answerParts(this.streamParts(task, history, signal), task.answered),
      task,
    );
    const sent = await (response instanceof Promise ? response : sendEvents(call, response));
    if (sent) return sent;
    // The client has not received the whole response. `left` records that, so that an equal request
    // gets the same task.
    await new Session(this.ports, request.caller).cancelIfLeft(call, "openai", task.task);
    await task.left();
    return sent;
  }

  /** If the user's answer was rejected, the reason is put before the repeated question. */
  private async *streamParts(
    task: ChatTask,
    chatMessages: readonly PlainChatMessage[],
    signal: AbortSignal,
  ): AsyncGenerator<AnyPart, void> {
    const { complaint: rejection } = task;
    for await (const part of followChatParts(this.ports, task, chatMessages, signal)) {
      if (rejection !== undefined && part.type === "question")
        yield { ...part, text: `${rejection}\n\n${part.text}` };
      else yield part;
    }
  }
}

/**
 * Parses a response id into its task and its number of earlier answers. Ids with `~0` come from
 * feature level 2, which did not count answers to subagents, so their number is unknown.
 */
function parseResponseId(id: string): ChatRequest["after"] {
  const [, task = "", answers] = RESPONSE_ID.exec(id) ?? [];
  if (!isId(task))
    throw new TriadError("TRIAD_TASK_NOT_FOUND", `There is no response ${id}.`, [
      { path: "previous_response_id" },
    ]);
  return { task, answers: answers === "0" ? undefined : Number(answers ?? 0) };
}

function readMessages(input: unknown): readonly PlainChatMessage[] {
  if (typeof input === "string") return [{ by: "user", text: input }];
  if (!Array.isArray(input)) throw unfit("input", "it must be a text or a list of messages");
  // Skips items that are not messages. Clients send those back from earlier responses.
  return input.flatMap((item, at) =>
    isFields(item) && (item["type"] ?? "message") !== "message"
      ? []
      : [readMessage(item, `input.${at}`)],
  );
}

/** In Chat Completions, events have no names, and the last one (`[DONE]`) is not JSON. */
async function* chunksAsEvents(chunks: AsyncIterable<object>): AsyncGenerator<string, void> {
  try {
    for await (const chunk of chunks) yield formatDataLine(chunk);
  } catch (error) {
    if (!(error instanceof TaskFailed) && !(error instanceof TriadError)) throw error;
    yield formatDataLine(error instanceof TaskFailed ? error.body : toErrorBody(error));
  }
  yield "data: [DONE]\n\n";
}

async function* numberEvents(
  events: AsyncIterable<ResponseEvent>,
): AsyncGenerator<StreamEvent, void> {
  let n = 0;
  for await (const event of events)
    yield { event: event.type, data: { ...event, sequence_number: n++ } };
}

async function awaitLastResponse(
  events: AsyncIterable<ResponseEvent>,
): Promise<object | undefined> {
  let last: ResponseEvent | undefined;
  for await (const event of events) last = event;
  const isFinal = last !== undefined && /^response\.(completed|incomplete|failed)$/.test(last.type);
  return isFinal ? (last?.["response"] as object) : undefined;
}
