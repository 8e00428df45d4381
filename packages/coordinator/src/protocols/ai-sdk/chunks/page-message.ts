/**
 * One message of the agent in a page. A task has several if a person types the answer to a
 * question, because the page puts the person's message between them.
 *
 * - P1: After an answer, the page gets what has followed it. Of what came before, it gets only the
 *   calls, questions and results that its message lacks.
 * - P2: A page finds a tool call only in the message that it is writing, and sends only the answers
 *   of its last message. So a further message begins with all that is still open.
 */

import type { QuestionPart } from "@triad/protocol";
import type { UIMessageChunk } from "ai";
import type { StateReader } from "../../../rules/state/store/state-reader.ts";
import { getTaskDefaults } from "../../../rules/state/store/task-defaults.ts";
import type { PageDetail, PagePart, SharedId } from "../../parts/page-parts.ts";
import { INPUT_DATA } from "../../parts/page-parts.ts";
import { type FileAddress, withAddress } from "../stored/file-address.ts";
import type { RouteRequest, SentMessage } from "../ui-messages.ts";
import { createAnswerId, createPortableId } from "./page-ids.ts";
import { type LaidOutPart, StepLayout } from "./step-layout.ts";
import { UiChunks } from "./ui-chunks.ts";

export interface PageMessage {
  readonly task: string;
  readonly mark: string;
  /** The question after whose answer the stream begins. */
  readonly answered?: string | undefined;
  /** The answer does not fit, so the question is asked again. */
  readonly complaint?: string | undefined;
  /** With a complaint: the stream begins at the first answer to any of these questions. */
  readonly laterAnswers?: readonly string[] | undefined;
  /** Set if the page goes on with a message that it has. */
  readonly continued?: SentMessage | undefined;
}

export interface PageReader {
  mayAnswer(question: QuestionPart): boolean;
  /** Set in a stored chat: where the page gets its files. */
  readonly files?: FileAddress | undefined;
  /** Set for `client.streamChat`. Without an id, the route's own stream makes one. */
  readonly route?: Pick<RouteRequest, "answerId" | "wantsDetails"> | undefined;
}

export const choosePageDetail = (state: StateReader, task: string, isRoute = false): PageDetail =>
  isRoute || getTaskDefaults(state, state.task(task)).showsSdkParts ? "sdk" : "basic";

export async function* streamMessageChunks(
  parts: AsyncIterable<PagePart> | Iterable<PagePart>,
  message: PageMessage,
  reader: PageReader,
): AsyncGenerator<UIMessageChunk> {
  const { answered, complaint, continued, laterAnswers = [answered] } = message;
  const writer = new MessageWriter(message, reader);
  // Some pages send an approval until its call has a result, whatever step it is in.
  const isRepeating = continued?.parts.at(-1)?.type === "step-start";
  let earlier: PagePart[] | undefined = answered === undefined ? undefined : [];
  if (earlier === undefined) yield* writer.begin([]);
  for await (const part of parts) {
    const isLast = part.type === "waits" || part.type === "end";
    if (earlier !== undefined) {
      if (!isLast && !(part.type === "answer" && laterAnswers.includes(part.id))) {
        earlier.push(part);
        continue;
      }
      // An error keeps the page from sending the same answer again and again.
      if (isLast && complaint === undefined)
        return yield { type: "error", errorText: "This question is over." };
      yield* writer.begin(earlier);
      earlier = undefined;
    }
    if (part.type === "waits" && isRepeating && !writer.isAsking) continue;
    yield* writer.write(part);
    if (isLast) return;
  }
}

type ToolPart = Extract<PagePart, { type: "call" | "result" | "question" | "answer" }>;

const isToolPart = (part: PagePart): part is ToolPart =>
  ["call", "result", "question", "answer"].includes(part.type);

class MessageWriter {
  private readonly message: PageMessage;
  private readonly reader: PageReader;
  private readonly layout: StepLayout;
  private readonly chunks: UiChunks;
  /** The calls that the page has, by their ids and by those of their approvals. */
  private readonly shown = new Map<string | undefined, SentMessage["parts"][number]>();
  private readonly providerCalls = new Set<string>();
  private readonly sharedIds = new Map<string, string>();

  constructor(message: PageMessage, reader: PageReader) {
    const { route, files } = reader;
    this.message = message;
    this.reader = reader;
    this.layout = new StepLayout(reader.mayAnswer);
    this.chunks = new UiChunks({
      messageId:
        route === undefined ? createAnswerId(message) : (message.continued?.id ?? route.answerId),
      describesErrors: route?.wantsDetails === true,
      marksCalls: route === undefined,
      sendsDecisions: files !== undefined,
    });
    for (const part of message.continued?.parts ?? [])
      this.shown.set(part.toolCallId, part).set(part.approval?.id, part);
  }

  get isAsking(): boolean {
    return this.layout.isAsking;
  }

  /** Follows P1 and P2. @param earlier the parts before the answer */
  *begin(earlier: readonly PagePart[]): Generator<UIMessageChunk> {
    const { continued, complaint, answered, mark } = this.message;
    for (const part of earlier) this.noteId(part);
    yield this.chunks.start;
    if (continued === undefined) {
      yield { type: "start-step" };
      this.chunks.skipText(readStepText(earlier));
    } else yield* this.catchUp(earlier.filter((part) => !isToolPart(part) || this.isShown(part)));
    if (complaint) yield* this.write({ type: "text", step: 0, text: complaint });

    const missed = earlier.filter(isToolPart).filter((part) => !this.isShown(part));
    const over = new Set(
      missed.flatMap(({ type, id }) => (type === "result" || type === "answer" ? id : [])),
    );
    if (complaint === undefined && answered !== undefined) over.add(answered);
    for (const part of missed) if (mark === "" || !over.has(part.id)) yield* this.write(part);
  }

  *write(part: PagePart): Generator<UIMessageChunk> {
    this.noteId(part);
    // The calls of a further message have other ids.
    if (part.type === "data" && part.name === INPUT_DATA && this.message.mark !== "") return;
    if (part.type === "call" && part.needsApproval !== true && this.isShown(part)) return;
    yield* this.translate(this.layout.next(part));
  }

  /** Goes through what the page has, and sends only the ends that it lacks. */
  private *catchUp(parts: readonly PagePart[]): Generator<UIMessageChunk> {
    const laidOut = [
      ...parts.flatMap((part) => [...this.layout.next(part)]),
      ...this.layout.showQuestions(),
    ];
    for (const chunk of [...this.translate(laidOut), ...this.chunks.endText()]) {
      if (chunk.type === "tool-approval-response") yield chunk;
      if (!chunk.type.startsWith("tool-output") || !("toolCallId" in chunk)) continue;
      const call = this.shown.get(chunk.toolCallId);
      if (call !== undefined && (!call.state?.startsWith("output") || call["preliminary"] === true))
        yield chunk;
    }
  }

  private *translate(parts: Iterable<LaidOutPart>): Generator<UIMessageChunk> {
    for (const part of parts)
      for (const own of this.chunks.next(part)) {
        const chunk = {
          ...withAddress(own, this.reader.files),
          ...("toolCallId" in own && { toolCallId: this.toPageId(own.toolCallId) }),
          ...("approvalId" in own && { approvalId: this.toPageId(own.approvalId) }),
        };
        const isKnown =
          chunk.type === "tool-approval-response" &&
          this.shown.get(chunk.approvalId)?.approval?.approved === chunk.approved;
        // A route masks errors, and must leave alone those that its page has written.
        const isOwnError =
          chunk.type === "tool-output-error" &&
          this.reader.route !== undefined &&
          this.shown.get(chunk.toolCallId)?.state === "output-error";
        if (!isKnown && !isOwnError) yield chunk;
      }
  }

  private noteId(part: PagePart): void {
    if (part.type === "call" && part.provider !== undefined) this.providerCalls.add(part.id);
    const { sharedId } = part as SharedId;
    if (sharedId !== undefined && isToolPart(part)) this.sharedIds.set(part.id, sharedId);
  }

  private isShown({ id }: ToolPart): boolean {
    return this.shown.has(this.toPageId(id));
  }

  private toPageId(id: string): string {
    const { task, mark } = this.message;
    if (this.providerCalls.has(id)) return id;
    if (this.reader.route === undefined) return id + mark;
    const shared = this.sharedIds.get(id);
    return shared === undefined
      ? createPortableId(task, id, mark)
      : shared + mark.replace("~", "_");
  }
}

/** Of the agent's last step in these parts. */
function readStepText(parts: readonly PagePart[]): string {
  let text = "";
  for (const part of parts) {
    if (part.type === "step") text = "";
    if (part.type === "text") text += part.text;
    if (part.type === "void") text = part.kept;
  }
  return text;
}
