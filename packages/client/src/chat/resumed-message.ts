/**
 * Adapts a resumed answer for a chat UI that builds the message from nothing, as after a reload.
 * After an approval or the result of a browser's tool, an answer continues an earlier message. The
 * chunks of that earlier message are then sent first, in a form that does not make the browser run
 * a finished tool again.
 */
import type { UiChunk } from "@triad/protocol/words";

/**
 * `ai` 6 has no chunk for the answer to an approval. So the `portable` form leaves answered
 * approvals out, and shows a denied call as failed. The `exact` form needs `ai` 7.
 */
export type MessageForm = "portable" | "exact";

const SINGLE_CHUNK_PART = /^(?:data-|source-|file$|message-metadata$)/;
/** What the AI SDK tells the model about a denied call without a reason. */
const DENIED = "Tool call execution denied.";

export class ResumedMessage {
  private readonly form: MessageForm;
  private readonly send: (chunk: UiChunk) => void;
  private readonly earlier: UiChunk[] = [];
  /** A resuming chat UI drops the parts that come before `start`, so they are sent after it. */
  private beforeStart: UiChunk[] | undefined = [];
  /** The ids of the approvals that are left out. */
  private readonly omitted = new Set<unknown>();
  /** The chunk that replaces `tool-output-denied`, by the id of the call. */
  private readonly denials = new Map<unknown, UiChunk>();

  constructor(form: MessageForm, send: (chunk: UiChunk) => void) {
    this.form = form;
    this.send = send;
  }

  /** A chunk of what the message had before this request. These all come before the answer's own. */
  addEarlier(chunk: UiChunk): void {
    this.earlier.push(chunk);
  }

  add(chunk: UiChunk): void {
    if (this.beforeStart === undefined) {
      this.convert(chunk).forEach(this.send);
    } else if (chunk.type === "start") {
      this.send(chunk);
      this.flush();
    } else if (SINGLE_CHUNK_PART.test(chunk.type)) {
      this.beforeStart.push(chunk);
    } else {
      this.flush();
      this.add(chunk);
    }
  }

  /** Sends what has waited for `start`. */
  flush(): void {
    if (this.beforeStart === undefined) {
      return;
    }
    if (this.form === "portable") {
      this.collectAnsweredApprovals();
    }
    const earlier = this.earlier.flatMap((chunk) => this.convert(chunk));
    [...hideFinishedCalls(earlier), ...this.beforeStart].forEach(this.send);
    this.beforeStart = undefined;
  }

  /** The chunks of one call are neighbours, and begin with its input. */
  private collectAnsweredApprovals(): void {
    let call: UiChunk = { type: "" };
    for (const chunk of this.earlier) {
      if (chunk.type === "tool-input-available") {
        call = chunk;
      } else if (chunk.type === "tool-approval-response") {
        const { toolCallId, dynamic } = call;
        const errorText = chunk["reason"] ?? DENIED;
        this.omitted.add(chunk["approvalId"]);
        this.denials.set(toolCallId, { type: "tool-output-error", toolCallId, dynamic, errorText });
      }
    }
  }

  private convert(chunk: UiChunk): readonly UiChunk[] {
    if (chunk.type === "tool-output-denied") {
      return [this.denials.get(chunk["toolCallId"]) ?? chunk];
    }
    return this.omitted.has(chunk["approvalId"]) ? [] : [chunk];
  }
}

/**
 * A chat UI calls `onToolCall` at each `tool-input-available`, which would run the tool again. So a
 * call that already has its result gets its input as a stream instead.
 */
function hideFinishedCalls(chunks: readonly UiChunk[]): readonly UiChunk[] {
  const hasResult = ({ type }: UiChunk): boolean =>
    type === "tool-output-available" || type === "tool-output-error";
  const results = new Map(chunks.filter(hasResult).map((one) => [one["toolCallId"], one.type]));
  return chunks.flatMap((chunk): readonly UiChunk[] => {
    const { type, input, ...call } = chunk;
    const { toolCallId, dynamic } = call;
    if (type !== "tool-input-available" || !results.has(toolCallId)) {
      return [chunk];
    }
    const streamed = [
      { ...call, type: "tool-input-start" },
      { type: "tool-input-delta", toolCallId, inputTextDelta: JSON.stringify(input) },
    ];
    // `ai` 7 would keep the streamed text as `rawInput` beside an error. Any output removes it.
    const output = { type: "tool-output-available", toolCallId, dynamic, output: null };
    return results.get(toolCallId) === "tool-output-error"
      ? [...streamed, { ...output, preliminary: true }]
      : streamed;
  });
}
