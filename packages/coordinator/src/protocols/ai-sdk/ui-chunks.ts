/**
 * Translates the parts of a task to the stream that `useChat` of the AI SDK reads.
 *
 * U1: `reset-step` removes everything since the last `start-step`. So a new step begins after each
 * result. Otherwise recorded tool calls would vanish with a text that is void.
 * U2: A page sends an answer by itself once all tools of the last step have a result that were not
 * called by the server. So tools of agents are marked, and a step lasts while a question is open.
 * It ends with the answer.
 * U3: A page runs its tool whenever it gets `tool-input-available`. So a call that has its answer
 * comes in other chunks, which make the same part.
 */

import type { AnswerPart, AnyPart, QuestionPart, ReasoningPart, SourcePart } from "@triad/protocol";
import type { UIMessageChunk } from "ai";

/** The name of the tool that stands for a question. */
const ASK = "ask";

export class UiChunks {
  private text: string | undefined;
  private texts = 0;
  private step = 0;
  /** The text of the agent's step: before the last `start-step`, and since then. */
  private before = "";
  private now = "";
  /**
   * The id of the thought that is being written, the thoughts of the agent's step, and the other
   * chunks that a `reset-step` would remove.
   */
  private thought: string | undefined;
  private thoughts = "";
  private kept: UIMessageChunk[] = [];
  /** Ids of the calls that the page runs. */
  private readonly inPage = new Set<string>();
  /** Ids of the questions that are no approvals, and of all that lack an answer. */
  private readonly asked = new Set<string>();
  private readonly open = new Set<string>();

  /** @param message the id of the answer. A page that comes back gets it again with the same id */
  *begin(message: string): Generator<UIMessageChunk> {
    this.before += this.now;
    this.now = "";
    this.text = undefined;
    this.thought = undefined;
    this.kept = [];
    yield { type: "start", messageId: message };
    yield { type: "start-step" };
  }

  *next(part: AnyPart): Generator<UIMessageChunk> {
    switch (part.type) {
      case "step":
        this.step = part.step;
        this.before = "";
        this.now = "";
        this.thoughts = "";
        return;
      case "text":
        return yield* this.writeText(part.text);
      case "void":
        return yield* this.reset(part.kept.slice(this.before.length));
      case "reasoning":
        return yield* this.reason(part);
      case "source":
        return yield* this.add(toSourceChunk(part));
      case "data": {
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
          providerExecuted: true,
          preliminary: true,
        };
        return;
      case "call":
        yield* this.endText();
        yield {
          type: "tool-input-available",
          toolCallId: part.id,
          toolName: part.tool,
          input: part.input,
          providerExecuted: true,
        };
        return;
      case "result":
        yield* this.endText();
        if (part.refused === true) yield { type: "tool-output-denied", toolCallId: part.id };
        else if (part.error !== undefined)
          yield {
            type: "tool-output-error",
            toolCallId: part.id,
            errorText: part.error,
            providerExecuted: true,
          };
        else
          yield {
            type: "tool-output-available",
            toolCallId: part.id,
            output: part.output ?? null,
            providerExecuted: true,
          };
        return yield* this.nextStep();
      case "question":
        yield* this.endText();
        return yield* this.ask(part);
      case "answer":
        this.open.delete(part.id);
        // An approval ends with the result of its tool.
        if (!this.asked.has(part.id)) return;
        yield this.inPage.has(part.id)
          ? toPageResultChunk(part)
          : { type: "tool-output-available", toolCallId: part.id, output: part.answer ?? null };
        return yield* this.nextStep();
      case "stepEnd":
        yield* this.endText();
        if (part.outcome === "handoff") yield* this.nextStep();
        return;
      case "waits":
      case "end":
        yield* this.end(part);
    }
  }

  private *ask({
    id,
    call,
    text,
    choices,
    schema,
    tool,
    warning,
  }: QuestionPart): Generator<UIMessageChunk> {
    this.open.add(id);
    if (call !== undefined) {
      yield {
        type: "tool-approval-request",
        approvalId: id,
        toolCallId: call,
        ...(warning !== undefined && { reason: warning }),
      };
      return;
    }
    this.asked.add(id);
    if (tool !== undefined) {
      this.inPage.add(id);
      const about = { toolCallId: id, toolName: tool.name };
      if (tool.isOver !== true)
        return yield { type: "tool-input-available", ...about, input: tool.input };
      yield { type: "tool-input-start", ...about }; // Follows U3.
      return yield {
        type: "tool-input-delta",
        toolCallId: id,
        inputTextDelta: JSON.stringify(tool.input),
      };
    }
    const input = {
      question: text,
      ...(choices === undefined ? {} : { choices }),
      ...(schema === undefined ? {} : { schema }),
    };
    yield { type: "tool-input-available", toolCallId: id, toolName: ASK, input };
  }

  private *add(chunk: UIMessageChunk): Generator<UIMessageChunk> {
    yield* this.endText();
    this.kept.push(chunk);
    yield chunk;
  }

  /** Writes the page's step again, with this text. */
  private *reset(text: string): Generator<UIMessageChunk> {
    this.text = undefined;
    this.thought = undefined;
    this.now = "";
    yield { type: "reset-step" };
    yield* this.kept;
    yield* this.writeReasoning(this.thoughts);
    yield* this.writeText(text);
  }

  private *reason({ at, text }: ReasoningPart): Generator<UIMessageChunk> {
    const goesOn = at === this.thoughts.length;
    this.thoughts = this.thoughts.slice(0, at) + text;
    yield* goesOn ? this.writeReasoning(text) : this.reset(this.now);
  }

  private *writeReasoning(text: string): Generator<UIMessageChunk> {
    if (text === "") return;
    if (this.thought === undefined) {
      yield* this.endText();
      this.thought = `reasoning-${this.step}-${this.thoughts.length - text.length}`;
      yield { type: "reasoning-start", id: this.thought };
    }
    yield { type: "reasoning-delta", id: this.thought, delta: text };
  }

  private *writeText(text: string): Generator<UIMessageChunk> {
    if (text === "") return;
    if (this.text === undefined) {
      yield* this.endText();
      this.text = `text-${++this.texts}`;
      yield { type: "text-start", id: this.text };
    }
    this.now += text;
    yield { type: "text-delta", id: this.text, delta: text };
  }

  /** Ends a thought too. */
  private *endText(): Generator<UIMessageChunk> {
    if (this.thought !== undefined) yield { type: "reasoning-end", id: this.thought };
    this.thought = undefined;
    if (this.text !== undefined) yield { type: "text-end", id: this.text };
    this.text = undefined;
  }

  /** Follows U1 and U2. */
  private *nextStep(): Generator<UIMessageChunk> {
    if (this.open.size > 0) return;
    yield* this.endText();
    this.before += this.now;
    this.now = "";
    this.thoughts = "";
    this.kept = [];
    yield { type: "finish-step" };
    yield { type: "start-step" };
  }

  private *end(part: Extract<AnyPart, { type: "waits" | "end" }>): Generator<UIMessageChunk> {
    yield* this.endText();
    for (const file of part.type === "end" ? (part.files ?? []) : [])
      yield { type: "data-file", id: file.id, data: file };
    if (part.type === "waits" && part.forStaff === true)
      yield { type: "data-waitsForStaff", data: {}, transient: true };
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
      };
  }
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

function toPageResultChunk({ id: toolCallId, answer }: AnswerPart): UIMessageChunk {
  const given = typeof answer === "object" && answer !== null ? answer : {};
  if ("output" in given)
    return { type: "tool-output-available", toolCallId, output: given["output"] };
  return {
    type: "tool-output-error",
    toolCallId,
    errorText: "error" in given ? String(given["error"]) : "The page has not answered.",
  };
}
