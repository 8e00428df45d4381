/**
 * Translates the parts of a task to the stream that `useChat` of the AI SDK reads.
 *
 * U1: `reset-step` removes everything since the last `start-step`. So a new step begins after each result. Otherwise recorded tool calls would vanish with a text
 * that is void.
 * U2: A page sends an answer by itself once all tools of the last step have a result that were not called by the server. So tools of agents are marked, and a
 * step lasts while a question is open. It ends with the answer.
 */

import type { Part, QuestionPart } from "@triad/protocol";
import type { UIMessageChunk } from "ai";

/** The name of the tool that stands for a question. */
const ASK = "ask";

export class UiChunks {
  private text: string | undefined;
  private texts = 0;
  /** The text of the agent's step: before the last `start-step`, and since then. */
  private before = "";
  private now = "";
  /** Ids of the questions that are no approvals, and of all that lack an answer. */
  private readonly asked = new Set<string>();
  private readonly open = new Set<string>();

  /** @param message the id of the answer. A page that comes back gets it again with the same id */
  *begin(message: string): Generator<UIMessageChunk> {
    this.before += this.now;
    this.now = "";
    this.text = undefined;
    yield { type: "start", messageId: message };
    yield { type: "start-step" };
  }

  *next(part: Part): Generator<UIMessageChunk> {
    switch (part.type) {
      case "step":
        this.before = "";
        this.now = "";
        return;
      case "text":
        return yield* this.say(part.text);
      case "void":
        this.text = undefined;
        this.now = "";
        yield { type: "reset-step" };
        return yield* this.say(part.kept.slice(this.before.length));
      case "call":
        yield* this.endText();
        yield { type: "tool-input-available", toolCallId: part.id, toolName: part.tool, input: part.input, providerExecuted: true };
        return;
      case "result":
        yield* this.endText();
        if (part.refused === true) yield { type: "tool-output-denied", toolCallId: part.id };
        else if (part.error !== undefined)
          yield { type: "tool-output-error", toolCallId: part.id, errorText: part.error, providerExecuted: true };
        else yield { type: "tool-output-available", toolCallId: part.id, output: part.output ?? null, providerExecuted: true };
        return yield* this.nextStep();
      case "question":
        yield* this.endText();
        return yield* this.ask(part);
      case "answer":
        this.open.delete(part.id);
        // An approval ends with the result of its tool.
        if (!this.asked.has(part.id)) return;
        yield { type: "tool-output-available", toolCallId: part.id, output: part.answer ?? null };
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

  private *ask({ id, call, text, choices, schema }: QuestionPart): Generator<UIMessageChunk> {
    this.open.add(id);
    if (call !== undefined) {
      yield { type: "tool-approval-request", approvalId: id, toolCallId: call };
      return;
    }
    this.asked.add(id);
    const input = { question: text, ...(choices === undefined ? {} : { choices }), ...(schema === undefined ? {} : { schema }) };
    yield { type: "tool-input-available", toolCallId: id, toolName: ASK, input };
  }

  private *say(text: string): Generator<UIMessageChunk> {
    if (text === "") return;
    if (this.text === undefined) {
      this.text = `text-${++this.texts}`;
      yield { type: "text-start", id: this.text };
    }
    this.now += text;
    yield { type: "text-delta", id: this.text, delta: text };
  }

  private *endText(): Generator<UIMessageChunk> {
    if (this.text !== undefined) yield { type: "text-end", id: this.text };
    this.text = undefined;
  }

  /** Follows U1 and U2. */
  private *nextStep(): Generator<UIMessageChunk> {
    if (this.open.size > 0) return;
    yield* this.endText();
    this.before += this.now;
    this.now = "";
    yield { type: "finish-step" };
    yield { type: "start-step" };
  }

  private *end(part: Extract<Part, { type: "waits" | "end" }>): Generator<UIMessageChunk> {
    yield* this.endText();
    for (const file of part.type === "end" ? (part.files ?? []) : []) yield { type: "data-file", id: file.id, data: file };
    yield { type: "finish-step" };
    if (part.type === "waits") yield { type: "finish", finishReason: "tool-calls" };
    else if (part.refusal !== undefined) yield { type: "finish", finishReason: "content-filter" };
    else if (part.steeredBy !== undefined) yield { type: "finish", finishReason: "stop" };
    else if (part.status === "completed") yield { type: "finish", finishReason: part.cutShort === true ? "length" : "stop" };
    else if (part.status === "cancelled") yield { type: "abort", reason: part.error?.message ?? "the task was cancelled" };
    else yield { type: "error", errorText: part.error?.message ?? `The task has ended: ${part.status}.` };
  }
}
