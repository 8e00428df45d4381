/**
 * Turns the parts of a task into the chunks of one assistant message in the chat UI (the `page`). A
 * task spans several assistant messages if the user types the answer to a question, because the UI
 * shows the typed message between them.
 *
 * - P1: After a question is answered, the UI gets everything that follows the answer. From before
 *   the answer, it gets only the calls, questions and results that its message lacks.
 * - P2: `useChat` looks for a tool call only in the message that it is writing, and sends only the
 *   answers in its last message. So each further message begins by repeating all open calls and
 *   questions.
 */

import type { UIMessageChunk } from "ai";
import { parseQuestionTime } from "../../../rules/state/records/question-id.ts";
import type { SharedId, UiPart } from "../../parts/ui-parts.ts";
import { INPUT_DATA } from "../../parts/ui-parts.ts";
import { type FileAddress, withAddress } from "../stored/file-address.ts";
import type { RouteRequest, SentMessage } from "../ui-messages.ts";
import { AnsweredApprovals } from "./answered-approvals.ts";
import { type LaidOutPart, type QuestionRules, StepLayout } from "./step-layout.ts";
import { UiChunks } from "./ui-chunks.ts";
import { createAnswerId, createPortableId } from "./ui-ids.ts";

export interface AnswerMessage {
  readonly task: string;
  /**
   * A suffix that keeps the ids in a task's further messages unique, such as `~1a2b3c4d`. It is
   * empty in the task's first message.
   */
  readonly mark: string;
  /** The id of the question that was answered. The stream begins after that answer. */
  readonly answered?: string | undefined;
  /** Why the answer was rejected. The question is then asked again. */
  readonly complaint?: string | undefined;
  /** If `complaint` is set, the stream begins at the first answer to any of these questions. */
  readonly laterAnswers?: readonly string[] | undefined;
  /**
   * The log time of the `complaint`. The questions that begin after it count like `laterAnswers`,
   * because the code may stop asking those.
   */
  readonly rejectedAt?: number | undefined;
  /** The assistant message that the UI already has, if the stream continues it. */
  readonly continued?: SentMessage | undefined;
}

export interface UiReader extends QuestionRules {
  /** Set in a stored chat: returns the URL from which the browser loads a file. */
  readonly files?: FileAddress | undefined;
  /** Set for `client.streamChat`. Without `answerId`, the route's own stream creates the id. */
  readonly route?: Pick<RouteRequest, "answerId"> | undefined;
  /** Leaves out the fields of errors, which a route otherwise gets. */
  readonly omitsErrorFields?: boolean;
}

/** Returns a test for the answer at which the message begins. Call it with each part, in order. */
export function createStartTest(message: AnswerMessage): (part: UiPart) => boolean {
  const { answered, laterAnswers = [answered], rejectedAt = Number.POSITIVE_INFINITY } = message;
  const ids = new Set(laterAnswers);
  return (part) => {
    if (part.type === "question" && parseQuestionTime(part.questionId) > rejectedAt)
      ids.add(part.id);
    return part.type === "answer" && ids.has(part.id);
  };
}

/**
 * Streams one assistant message. `parts` always begins at the task's beginning. If the message
 * follows the answer to a question, the parts before that answer are buffered, so that
 * `MessageWriter.begin` can pick those that the UI lacks. The stream ends when the task ends or
 * waits for a person (the part `waits`).
 */
export async function* streamMessageChunks(
  parts: AsyncIterable<UiPart> | Iterable<UiPart>,
  message: AnswerMessage,
  reader: UiReader,
): AsyncGenerator<UIMessageChunk> {
  const { answered, complaint, continued } = message;
  const isStart = createStartTest(message);
  const writer = new MessageWriter(message, reader);
  // Some chat UIs keep resending an approval until its call has a result, whichever step it is in.
  const isResentAnswer = continued?.parts.at(-1)?.type === "step-start";
  let partsBeforeAnswer: UiPart[] | undefined = answered === undefined ? undefined : [];
  if (partsBeforeAnswer === undefined) yield* writer.begin([]);
  for await (const part of parts) {
    const isLast = part.type === "waits" || part.type === "end";
    if (partsBeforeAnswer !== undefined) {
      if (!isLast && !isStart(part)) {
        partsBeforeAnswer.push(part);
        continue;
      }
      // The stream has reached its end without that answer. An error keeps `useChat` from sending
      // the same answer again and again.
      if (isLast && complaint === undefined)
        return yield { type: "error", errorText: "This question is over." };
      yield* writer.begin(partsBeforeAnswer);
      partsBeforeAnswer = undefined;
    }
    if (part.type === "waits" && isResentAnswer && !writer.isAsking) continue;
    yield* writer.write(part);
    if (isLast) return;
  }
}

type ToolPart = Extract<UiPart, { type: "call" | "result" | "question" | "answer" }>;

const isToolPart = (part: UiPart): part is ToolPart =>
  ["call", "result", "question", "answer"].includes(part.type);

class MessageWriter {
  private readonly message: AnswerMessage;
  private readonly reader: UiReader;
  private readonly layout: StepLayout;
  private readonly chunks: UiChunks;
  /** Set if the UI gets no chunks with decisions. */
  private readonly approvals: AnsweredApprovals | undefined;
  /** The calls that the UI already has, by call id and by approval id. */
  private readonly existingCalls = new Map<string | undefined, SentMessage["parts"][number]>();
  private readonly providerCalls = new Set<string>();
  /** The calls that have ended in an earlier message of the task, which the UI no longer updates. */
  private readonly earlierCalls = new Set<string>();
  /** Triad's id of a call → the model's id, where a route's UI uses the latter. */
  private readonly sharedIds = new Map<string, string>();

  constructor(message: AnswerMessage, reader: UiReader) {
    const { route, files } = reader;
    this.message = message;
    this.reader = reader;
    this.layout = new StepLayout(reader);
    const sendsDecisions = files !== undefined;
    this.approvals = sendsDecisions
      ? undefined
      : new AnsweredApprovals(() => this.layout.showsQuestion);
    this.chunks = new UiChunks({
      messageId:
        route === undefined ? createAnswerId(message) : (message.continued?.id ?? route.answerId),
      describesErrors: route !== undefined && !reader.omitsErrorFields,
      marksCalls: route === undefined,
      sendsDecisions,
    });
    for (const part of message.continued?.parts ?? [])
      this.existingCalls.set(part.toolCallId, part).set(part.approval?.id, part);
  }

  get isAsking(): boolean {
    return this.layout.isAsking;
  }

  /** Starts the message, by rules P1 and P2 above. */
  *begin(partsBeforeAnswer: readonly UiPart[]): Generator<UIMessageChunk> {
    const { continued, complaint, answered, mark } = this.message;
    for (const part of partsBeforeAnswer) this.registerId(part);
    yield this.chunks.start;
    if (continued === undefined) {
      yield { type: "start-step" };
      this.chunks.skipText(readStepText(partsBeforeAnswer));
    } else
      yield* this.catchUp(
        partsBeforeAnswer.filter((part) => !isToolPart(part) || this.isInUiMessage(part)),
      );
    if (complaint) yield* this.write({ type: "text", step: 0, text: complaint });

    const missingParts = partsBeforeAnswer
      .filter(isToolPart)
      .filter((part) => !this.isInUiMessage(part));
    const closedIds = new Set(
      missingParts.flatMap(({ type, id }) => (type === "result" || type === "answer" ? id : [])),
    );
    if (complaint === undefined && answered !== undefined) closedIds.add(answered);
    // The task's first message gets all missing parts (P1). A further message, which has a `mark`,
    // gets only those that are still open (P2).
    for (const part of missingParts)
      if (mark === "" || !closedIds.has(part.id)) yield* this.write(part);
      else if (part.type === "result") this.earlierCalls.add(part.id);
  }

  *write(part: UiPart): Generator<UIMessageChunk> {
    this.registerId(part);
    // Skips the streamed input of calls in a further message, where the calls have other ids.
    if (part.type === "data" && part.name === INPUT_DATA && this.message.mark !== "") return;
    // A conflict of facts replaces a call's result. The UI would reject that in another message (P2).
    if (part.type === "result" && this.earlierCalls.has(part.id)) return;
    if (part.type === "call" && part.needsApproval !== true && this.isInUiMessage(part)) return;
    const chunks = this.translate(this.layout.next(part));
    const answeredId = part.type === "answer" ? this.toUiId(part.id) : undefined;
    yield* this.approvals?.filter(chunks, answeredId) ?? chunks;
  }

  /** Replays the parts that the UI already has, and sends only decisions and missing results. */
  private *catchUp(parts: readonly UiPart[]): Generator<UIMessageChunk> {
    for (const chunk of [...this.translate(this.layout.replay(parts)), ...this.chunks.endText()]) {
      if (chunk.type === "tool-approval-response") yield chunk;
      if (!chunk.type.startsWith("tool-output") || !("toolCallId" in chunk)) continue;
      const call = this.existingCalls.get(chunk.toolCallId);
      if (call !== undefined && (!call.state?.startsWith("output") || call["preliminary"] === true))
        yield chunk;
    }
  }

  private *translate(parts: Iterable<LaidOutPart>): Generator<UIMessageChunk> {
    for (const part of parts)
      for (const rawChunk of this.chunks.next(part)) {
        const chunk = {
          ...withAddress(rawChunk, this.reader.files),
          ...("toolCallId" in rawChunk && { toolCallId: this.toUiId(rawChunk.toolCallId) }),
          ...("approvalId" in rawChunk && { approvalId: this.toUiId(rawChunk.approvalId) }),
        };
        const hasDecisionAlready =
          chunk.type === "tool-approval-response" &&
          this.existingCalls.get(chunk.approvalId)?.approval?.approved === chunk.approved;
        // A route masks error messages. An error that its own UI has reported must not be masked,
        // so it is not sent back.
        const isBrowserError =
          chunk.type === "tool-output-error" &&
          this.reader.route !== undefined &&
          this.existingCalls.get(chunk.toolCallId)?.state === "output-error";
        if (!hasDecisionAlready && !isBrowserError) yield chunk;
      }
  }

  private registerId(part: UiPart): void {
    if (part.type === "call" && part.provider !== undefined) this.providerCalls.add(part.id);
    const { sharedId } = part as SharedId;
    if (sharedId !== undefined && isToolPart(part)) this.sharedIds.set(part.id, sharedId);
  }

  private isInUiMessage({ id }: ToolPart): boolean {
    return this.existingCalls.has(this.toUiId(id));
  }

  /**
   * Converts Triad's id of a call or question to its id in the UI. A call that the provider has
   * executed keeps its id. A route may later pass its saved messages to a provider, so it gets the
   * model's own id if possible, and otherwise an id in a format that providers accept.
   */
  private toUiId(id: string): string {
    const { task, mark } = this.message;
    if (this.providerCalls.has(id)) return id;
    if (this.reader.route === undefined) return id + mark;
    const shared = this.sharedIds.get(id);
    return shared === undefined
      ? createPortableId(task, id, mark)
      : shared + mark.replace("~", "_");
  }
}

/** Returns the text of the agent's last step in these parts. */
function readStepText(parts: readonly UiPart[]): string {
  let text = "";
  for (const part of parts) {
    if (part.type === "step") text = "";
    if (part.type === "text") text += part.text;
    if (part.type === "void") text = part.kept;
  }
  return text;
}
