/**
 * Chat pages with `useChat` of the AI SDK. A chat's id finds its latest task, so a page that comes back gets the whole answer, at every coordinator. Closing the
 * connection changes nothing. `POST …/stop` cancels the task.
 */
import { encodeCanonical, TriadError } from "@triad/protocol";
import type { UIMessageChunk } from "ai";
import type { FastifyReply, FastifyRequest } from "fastify";
import type { Caller } from "../../api/access/guard.ts";
import { answerOf, toldOf } from "../../api/http/error-answers.ts";
import type { Door, DoorCall } from "../../api/http/routes/door-routes.ts";
import { Chats, type ChatTask } from "../chats/chats.ts";
import { Desk } from "../desk/desk.ts";
import { dataLine, sendEvents } from "../desk/send-events.ts";
import type { DoorPorts } from "../door-ports.ts";
import { openQuestions } from "../parts/questions.ts";
import { partsOf } from "../parts/task-parts.ts";
import { UiChunks } from "./ui-chunks.ts";
import { readRequest, type UiRequest } from "./ui-messages.ts";
import { withoutRepetition } from "./without-repetition.ts";

export function aiSdkDoor(ports: DoorPorts): Door {
  const door = new ChatDoor(ports);
  return {
    operations: {
      sendChatMessage: (call) => door.send(call),
      resumeChat: (call) => door.resume(call),
      stopChat: (call) => door.stop(call),
    },
    sendError,
  };
}

/** The page shows the whole body as the error's message. So the code is in a header. */
function sendError(error: unknown, request: FastifyRequest, reply: FastifyReply): void {
  const told = toldOf(error, request);
  const { status, headers } = answerOf(told);
  void reply
    .code(status)
    .headers({ ...headers, "content-type": "text/plain; charset=utf-8", "triad-error-code": told.code })
    .send(told.message);
}

const nothingLeft = async (): Promise<void> => undefined;

class ChatDoor {
  private readonly ports: DoorPorts;
  private readonly chats: Chats;

  constructor(ports: DoorPorts) {
    this.ports = ports;
    this.chats = new Chats(ports);
  }

  async send(call: DoorCall): Promise<unknown> {
    const { request } = call;
    const { caller } = request;
    const asked = readRequest(request.body);
    await this.ports.reads.current();
    const task = asked.answers.length > 0 ? await this.answer(caller, asked) : await this.take(caller, asked, request.body);
    return this.stream(call, task, asked.answers.length > 0 ? asked : undefined);
  }

  async resume(call: DoorCall): Promise<unknown> {
    await this.ports.reads.current();
    const task = this.latest(call.request.caller, chatOf(call));
    if (task === undefined) return call.reply.code(204).send();
    return this.stream(call, { task, left: nothingLeft });
  }

  async stop({ request, reply }: DoorCall): Promise<unknown> {
    await this.ports.reads.current();
    const task = this.latest(request.caller, chatOf({ request }));
    if (task === undefined) throw new TriadError("TRIAD_TASK_NOT_FOUND", "This chat has no task.");
    await this.ports.commands.cancel(task, request.caller.who);
    return reply.code(204).send();
  }

  private digest({ who, space }: Caller, chat: string): string {
    return this.ports.sha256(encodeCanonical(["useChat", who, space, chat]));
  }

  private latest(caller: Caller, chat: string): string | undefined {
    return this.ports.state.request(this.digest(caller, chat))?.tasks.at(-1)?.task;
  }

  private async take(caller: Caller, { chat, said, message, again, agent, user }: UiRequest, body: unknown): Promise<ChatTask> {
    const task = await this.chats.take({
      ...{ caller, body, said, scope: chat, repeats: false },
      // The same message with the same chat before it is a repetition, unless the page wants another answer.
      ...(again ? {} : { idempotencyKey: `${chat} ${message}` }),
      ...(agent === undefined ? {} : { agent }),
      ...(user === undefined ? {} : { user }),
    });
    if (task.complaint !== undefined) throw new TriadError("TRIAD_ANSWER_INVALID", task.complaint);
    await this.ports.commands.write({ type: "NoteRequest", digest: this.digest(caller, chat), task: task.task, isLeft: false });
    return task;
  }

  private async answer(caller: Caller, { chat, answers, user }: UiRequest): Promise<ChatTask> {
    const task = this.latest(caller, chat);
    if (task === undefined)
      throw new TriadError("TRIAD_TASK_NOT_FOUND", "The question of this chat is not known. It may have been removed.");
    const open = openQuestions(this.ports.state, this.ports.reads.found(task));
    const desk = new Desk(this.ports, caller);
    let answered: string | undefined;
    for (const one of answers) {
      const question = open.find(({ id }) => id === one.question);
      // An earlier request, or somebody else, has answered it.
      if (question === undefined) continue;
      const complaint = await desk.answer(question, one.value, desk.digest(question.id), user);
      if (complaint !== undefined) throw new TriadError("TRIAD_ANSWER_INVALID", complaint);
      answered ??= one.question;
    }
    return { task, answered: answered ?? answers.at(-1)?.question ?? "", left: nothingLeft };
  }

  /** @param page the request whose last message the stream continues */
  private async stream(call: DoorCall, task: ChatTask, page?: UiRequest): Promise<void> {
    if (!(await sendEvents(call, lines(this.chunks(task, page, call.signal)), { "x-vercel-ai-ui-message-stream": "v1" })))
      await task.left();
  }

  /** If the request answered a question, only what came after it, and the results that the page lacks. */
  private async *chunks({ task, answered }: ChatTask, page: UiRequest | undefined, signal: AbortSignal): AsyncGenerator<UIMessageChunk> {
    const chunks = new UiChunks();
    const all = partsOf(task, this.ports, signal);
    const parts = answered === undefined ? all : withoutRepetition(all, answered, page?.said.at(-1)?.text ?? "");
    const isLacking = (chunk: UIMessageChunk): boolean =>
      chunk.type.startsWith("tool-output") && "toolCallId" in chunk && page?.unfinished.includes(chunk.toolCallId) === true;
    const lacking: UIMessageChunk[] = [];
    let isOurs = answered === undefined;
    if (isOurs) yield* chunks.begin(`answer-${task}`);
    for await (const part of parts) {
      const isLast = part.type === "waits" || part.type === "end";
      if (isOurs) yield* chunks.next(part);
      else if (!isLast) lacking.push(...[...chunks.next(part)].filter(isLacking));
      // An error keeps the page from sending the same answer again and again.
      else yield { type: "error", errorText: "This question is over." };
      if (isLast) return;
      if (part.type !== "answer" || part.id !== answered) continue;
      isOurs = true;
      yield* [...chunks.begin(`answer-${task}`), ...lacking];
    }
  }
}

async function* lines(chunks: AsyncIterable<UIMessageChunk>): AsyncGenerator<string> {
  for await (const chunk of chunks) yield dataLine(chunk);
  yield "data: [DONE]\n\n";
}

const chatOf = ({ request }: Pick<DoorCall, "request">): string => (request.params as { readonly chat: string }).chat;
