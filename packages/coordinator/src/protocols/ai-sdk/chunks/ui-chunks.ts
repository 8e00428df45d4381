/**
 * Translates the parts of a task to the chunks that `useChat` of the AI SDK reads. Three behaviours
 * of `useChat` shape the code:
 *
 * - U1: `reset-step` removes everything since the last `start-step`. So all chunks except the
 *   discarded text are written again after it.
 * - U2: The browser runs and answers only the calls that lack `providerExecuted`. So for
 *   `chatHandler`, the calls of agents' tools get that flag. A route of `client.streamChat` saves
 *   its messages for use with the plain SDK, so its calls don't get the flag.
 * - U3: The browser runs its tool whenever it gets `tool-input-available`. So a call that is
 *   already answered, or that Triad has rejected, is sent in other chunks that build the same part.
 */

import {
  type AnswerPart,
  type AnyPart,
  changedArguments,
  type QuestionPart,
  type ReasoningPart,
  type SourcePart,
} from "@triad/protocol";
import type { ProviderMetadata, UIMessageChunk } from "ai";
import type { UiCall, UiResult } from "../../parts/ui-parts.ts";
import { describeThrown } from "../../parts/ui-parts.ts";
import type { LaidOutPart } from "./step-layout.ts";

/** The name of the tool that stands for a question. */
const ASK = "ask";

interface ChunkOptions {
  /** A browser that reconnects gets the answer again under the same id. */
  readonly messageId: string | undefined;
  /** Whether the calls of agents' tools get `providerExecuted` (rule U2). */
  readonly marksCalls: boolean;
  /** Whether a reader gets the decision on an approval. `ai` 6 does not know that chunk. */
  readonly sendsDecisions: boolean;
  /**
   * Whether an error chunk gets the field `thrown`, which `client.streamChat` reads and removes.
   */
  readonly describesErrors?: boolean;
}

export class UiChunks {
  readonly start: UIMessageChunk;
  private readonly options: ChunkOptions;
  private readonly executionFlag: { readonly providerExecuted?: true };
  private openTextId: string | undefined;
  private textCount = 0;
  private step = 0;
  /** The text of the agent's step: before the last `start-step`, and since then. */
  private earlierText = "";
  private currentText = "";
  /**
   * The id of the open reasoning part, the reasoning text of the agent's step, and the other chunks
   * that a `reset-step` would remove.
   */
  private openReasoningId: string | undefined;
  private reasoningText = "";
  private chunksToRestore: UIMessageChunk[] = [];
  /** The unanswered questions, by id. */
  private readonly questions = new Map<string, QuestionPart>();
  /** For each call id, the reason that `toolApproval` gave for asking a person. */
  private readonly reasons = new Map<string | undefined, string | undefined>();

  constructor(options: ChunkOptions) {
    const { messageId, marksCalls } = options;
    this.options = options;
    this.start = { type: "start", ...(messageId !== undefined && { messageId }) };
    this.executionFlag = marksCalls ? { providerExecuted: true } : {};
  }

  /** Notes the step's text so far without sending it, because an earlier message shows it. */
  skipText(text: string): void {
    this.earlierText = text;
  }

  *next(part: LaidOutPart): Generator<UIMessageChunk> {
    switch (part.type) {
      case "step":
        this.step = part.step;
        this.earlierText = "";
        this.currentText = "";
        this.reasoningText = "";
        return;
      case "text":
        return yield* this.writeText(part.text);
      case "void":
        // The step has retracted text, and `kept` is what remains valid.
        return yield* this.reset(part.kept.slice(this.earlierText.length));
      case "reasoning":
        return yield* this.updateReasoning(part);
      case "source":
        return yield* this.add(toSourceChunk(part));
      case "data": {
        // This is a raw chunk that a tool has passed to `turn.writer`.
        if (part.name === "triad-chunk") return yield* this.add(part.data as UIMessageChunk);
        const chunk = {
          type: `data-${part.name}`,
          data: part.data,
          ...(part.key === undefined ? {} : { id: part.key }),
        } as const;
        return yield* part.transient === true ? [{ ...chunk, transient: true }] : this.add(chunk);
      }
      case "called":
        return yield* this.add({
          type: "data-agent",
          id: part.id,
          data: { toolCallId: part.call, agent: part.agent, parts: part.parts },
        });
      case "progress":
        yield {
          type: "tool-output-available",
          toolCallId: part.call,
          output: part.output,
          ...this.executionFlag,
          preliminary: true,
        };
        return;
      case "call":
        yield* this.showCall(part);
        return yield* this.showVerdict(part);
      case "result":
        return yield* this.add(this.toResultChunk(part));
      case "question":
        this.questions.set(part.id, part);
        for (const chunk of toQuestionChunks(part, this.reasons.get(part.call)))
          yield* this.add(chunk);
        return;
      case "answer":
        return yield* this.answer(part);
      case "nextStep":
        return yield* this.nextStep(part.isLast);
      case "stepEnd":
        return yield* this.endText();
      case "waits":
      case "end":
        yield* this.end(part);
    }
  }

  private *showCall(call: UiCall): Generator<UIMessageChunk> {
    const { id, tool, input, dynamic, isRefused } = call;
    const callFields = {
      toolCallId: id,
      toolName: tool,
      ...(dynamic && { dynamic }),
      ...this.describeRunner(call),
    };
    const mustNotRun = isRefused === true && !callFields.providerExecuted;
    for (const chunk of toCallChunks(callFields, input, mustNotRun)) {
      yield* this.add(chunk);
    }
  }

  private *showVerdict({ id: toolCallId, verdict }: UiCall): Generator<UIMessageChunk> {
    const { type, reason } = verdict ?? {};
    if (type === "user-approval") this.reasons.set(toolCallId, reason);
    if (type !== "approved" && type !== "denied") return;
    const approvalId = `rule-${toolCallId}`;
    yield* this.add({ type: "tool-approval-request", approvalId, toolCallId, isAutomatic: true });
    yield* this.add({
      type: "tool-approval-response",
      approvalId,
      approved: type === "approved",
      ...(reason !== undefined && { reason }),
    });
  }

  private describeRunner({ provider }: UiCall | UiResult): {
    providerExecuted?: true;
    providerMetadata?: ProviderMetadata;
  } {
    if (provider === undefined) return this.executionFlag;
    const hasData = Object.keys(provider).length > 0;
    return {
      providerExecuted: true,
      ...(hasData && { providerMetadata: provider as ProviderMetadata }),
    };
  }

  private toResultChunk(result: UiResult): UIMessageChunk {
    const { id: toolCallId, refused, error, output = null } = result;
    if (refused === true) return { type: "tool-output-denied", toolCallId };
    const callFields = { toolCallId, ...this.describeRunner(result) };
    return error === undefined
      ? { type: "tool-output-available", ...callFields, output }
      : {
          type: "tool-output-error",
          ...callFields,
          errorText: error,
          ...(result.thrown && { thrown: result.thrown }),
        };
  }

  private *answer(part: AnswerPart): Generator<UIMessageChunk> {
    const question = this.questions.get(part.id);
    if (question === undefined) return;
    this.questions.delete(part.id);
    // An approval ends with the result of its tool.
    if (question.call !== undefined) {
      if (this.options.sendsDecisions) yield* this.add(toDecisionChunk(part));
      return;
    }
    const chunk =
      question.tool === undefined
        ? ({
            type: "tool-output-available",
            toolCallId: part.id,
            output: part.answer ?? null,
          } as const)
        : toBrowserResultChunk(part);
    // Rule U2: `useChat` overlooks an open approval whose call has `providerExecuted`, and would
    // keep resending this answer. So the answer gets the flag too while an approval is open.
    const isBesideApproval = [...this.questions.values()].some(({ call }) => call !== undefined);
    yield* this.add({ ...chunk, ...(isBesideApproval && this.executionFlag) });
  }

  private *add(chunk: UIMessageChunk): Generator<UIMessageChunk> {
    yield* this.endText();
    this.chunksToRestore.push(chunk);
    yield chunk;
  }

  /** Replaces the text of the current step, and writes its other chunks again (rule U1). */
  private *reset(text: string): Generator<UIMessageChunk> {
    this.openTextId = undefined;
    this.openReasoningId = undefined;
    this.currentText = "";
    yield { type: "reset-step" };
    yield* this.chunksToRestore;
    yield* this.writeReasoning(this.reasoningText);
    yield* this.writeText(text);
  }

  private *updateReasoning({ at, text }: ReasoningPart): Generator<UIMessageChunk> {
    const isAppend = at === this.reasoningText.length;
    this.reasoningText = this.reasoningText.slice(0, at) + text;
    yield* isAppend ? this.writeReasoning(text) : this.reset(this.currentText);
  }

  private *writeReasoning(text: string): Generator<UIMessageChunk> {
    if (text === "") return;
    if (this.openReasoningId === undefined) {
      yield* this.endText();
      this.openReasoningId = `reasoning-${this.step}-${this.reasoningText.length - text.length}`;
      yield { type: "reasoning-start", id: this.openReasoningId };
    }
    yield { type: "reasoning-delta", id: this.openReasoningId, delta: text };
  }

  private *writeText(text: string): Generator<UIMessageChunk> {
    if (text === "") return;
    if (this.openTextId === undefined) {
      yield* this.endText();
      this.openTextId = `text-${++this.textCount}`;
      yield { type: "text-start", id: this.openTextId };
    }
    this.currentText += text;
    yield { type: "text-delta", id: this.openTextId, delta: text };
  }

  /** Ends the open text part or reasoning part. */
  *endText(): Generator<UIMessageChunk> {
    if (this.openReasoningId !== undefined)
      yield { type: "reasoning-end", id: this.openReasoningId };
    this.openReasoningId = undefined;
    if (this.openTextId !== undefined) yield { type: "text-end", id: this.openTextId };
    this.openTextId = undefined;
  }

  private *nextStep(isLast: boolean): Generator<UIMessageChunk> {
    yield* this.endText();
    this.earlierText += this.currentText;
    this.currentText = "";
    this.reasoningText = "";
    this.chunksToRestore = [];
    yield { type: "finish-step" };
    yield { type: "start-step" };
    // `useChat` notices a step only with the next chunk that writes its message.
    if (isLast) yield this.start;
  }

  /**
   * A chat UI that ignores the data part would otherwise fall silent. A route of `client.streamChat`
   * gets no text, because it would save that as the model's words.
   */
  private *showReview(): Generator<UIMessageChunk> {
    // If the user has a question too, their answer continues this message, and the text would stay.
    if (this.options.marksCalls && this.questions.size === 0) {
      yield* this.writeText("A reviewer is being asked.");
      yield* this.endText();
    }
    yield { type: "data-waitsForStaff", data: {}, transient: true };
  }

  private *end(part: Extract<AnyPart, { type: "waits" | "end" }>): Generator<UIMessageChunk> {
    yield* this.endText();
    for (const file of part.type === "end" ? (part.files ?? []) : [])
      yield { type: "data-file", id: file.id, data: file };
    if (part.type === "waits" && part.forStaff === true) yield* this.showReview();
    yield { type: "finish-step" };
    if (part.type === "waits") yield { type: "finish", finishReason: "tool-calls" };
    else if (part.refusal !== undefined) yield { type: "finish", finishReason: "content-filter" };
    else if (part.steeredBy !== undefined) yield { type: "finish", finishReason: "stop" };
    else if (part.status === "completed")
      yield { type: "finish", finishReason: part.cutShort === true ? "length" : "stop" };
    else if (part.status === "cancelled")
      yield { type: "abort", reason: part.error?.message ?? "the task was cancelled" };
    else
      yield {
        type: "error",
        errorText: part.error?.message ?? `The task has ended: ${part.status}.`,
        ...(this.options.describesErrors && part.error && { thrown: describeThrown(part.error) }),
      };
  }
}

/**
 * With `mustNotRun`, uses chunks that show the call but don't make the browser run it (rule U3).
 */
function toCallChunks(
  callFields: { readonly toolCallId: string; readonly toolName: string },
  input: unknown,
  mustNotRun: boolean,
): readonly UIMessageChunk[] {
  if (!mustNotRun) {
    return [{ type: "tool-input-available", ...callFields, input }];
  }
  return [
    { type: "tool-input-start", ...callFields },
    {
      type: "tool-input-delta",
      toolCallId: callFields.toolCallId,
      inputTextDelta: JSON.stringify(input),
    },
  ];
}

function toQuestionChunks(
  question: QuestionPart,
  approvalReason: string | undefined,
): readonly UIMessageChunk[] {
  const { id, call, text, choices, schema, tool, warning } = question;
  if (call !== undefined) {
    const reason = [approvalReason, warning].filter((text) => text !== undefined).join("\n\n");
    return [
      {
        type: "tool-approval-request",
        approvalId: id,
        toolCallId: call,
        ...(reason && { reason }),
      },
    ];
  }
  if (tool === undefined) {
    const input = {
      question: text,
      ...(choices && { choices }),
      ...(schema !== undefined && { schema }),
    };
    return [{ type: "tool-input-available", toolCallId: id, toolName: ASK, input }];
  }
  return toCallChunks({ toolCallId: id, toolName: tool.name }, tool.input, tool.isOver === true);
}

function toDecisionChunk({ id, answer }: AnswerPart): UIMessageChunk {
  const approved = answer === "yes" || changedArguments(answer) !== undefined;
  return { type: "tool-approval-response", approvalId: id, approved };
}

function toSourceChunk({
  id: sourceId,
  url,
  title,
  mediaType = "",
  filename,
}: SourcePart): UIMessageChunk {
  if (url !== undefined)
    return { type: "source-url", sourceId, url, ...(title === undefined ? {} : { title }) };
  return {
    type: "source-document",
    sourceId,
    mediaType,
    title: title ?? "",
    ...(filename === undefined ? {} : { filename }),
  };
}

function toBrowserResultChunk({ id: toolCallId, answer }: AnswerPart): UIMessageChunk {
  const result = typeof answer === "object" && answer !== null ? answer : {};
  if ("output" in result)
    return { type: "tool-output-available", toolCallId, output: result["output"] };
  return {
    type: "tool-output-error",
    toolCallId,
    errorText: "error" in result ? String(result["error"]) : "The page has not answered.",
  };
}
