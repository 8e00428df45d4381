/**
 * Deduplicates the stream of a chat agent. After a crash, the agent's code runs again and sends its
 * chunks from the beginning. The chat UI already has some of them, and can't take any back. (The
 * "start" in the class's name is such a run. A "step" here is a step of the AI SDK.)
 *
 * The chunks of the first run pass unchanged. For later runs:
 *
 * - The chat UI gets nothing twice. A text that has only grown continues where it broke off.
 * - A text or a call that the new run does not repeat is closed, and its replacement follows.
 * - The same chunks may come in another order, because tools write concurrently, and a subagent's
 *   stream has steps of its own.
 *
 * So chunks are matched by content and not by position. A streamed part is buffered while it is a
 * prefix of a part that was sent. Any other chunk is counted, and passes once this run has produced
 * it more often than the chat UI has got it.
 */
import { getDeltaField, type UiChunk } from "@triad/protocol/words";

/** A text, a piece of reasoning or a call's input, as the chat UI has it. */
interface SentPart {
  readonly start: UiChunk;
  /** The start chunk as JSON, without its id. Parts of different runs are matched by it. */
  readonly description: string;
  readonly step: number;
  text: string;
  isOpen: boolean;
}

/** Such a part as it arrives in the current run. `sent` is unset while it may be a repetition. */
interface IncomingPart {
  readonly start: UiChunk;
  readonly description: string;
  sent?: SentPart;
  /** The text that is held back while the part may be a repetition. */
  text: string;
  delta?: UiChunk;
}

interface ToolProgress {
  latest: UiChunk;
  count: number;
  /** Set while a later run catches up: how many results it may still skip, and up to which size. */
  catchUp?: { left: number; readonly length: number } | undefined;
}

const STREAMED_CHUNK_TYPE = /^(text|reasoning|tool-input)-(start|delta|end|available|error)$/;
const CALL_ENDS = /^tool-(?:output-|input-error)/;
const END_TYPES: readonly string[] = ["finish-step", "finish", "error"];
const FRAMING_TYPES: readonly string[] = ["start", "start-step", ...END_TYPES];
const BROKEN_CALL = "This call was not made.";
/**
 * A step without content. It has metadata, because a chat UI stores a new step only with the next
 * change of its message.
 */
const EMPTY_STEP: readonly UiChunk[] = [
  { type: "start-step" },
  { type: "message-metadata", messageMetadata: {} },
  { type: "finish-step" },
];

export class StartJoiner {
  private readonly send: (chunk: UiChunk) => void;
  private readonly sentParts: SentPart[] = [];
  /** The parts of earlier runs that the current run has not repeated. */
  private unmatchedParts: SentPart[] = [];
  private readonly incoming = new Map<string, IncomingPart>();
  /**
   * For chunks outside streamed parts: how often the chat UI has got each one (`sentCounts`), and
   * how often it has come in this run (`seenCounts`).
   */
  private readonly sentCounts = new Map<string, number>();
  private readonly seenCounts = new Map<string, number>();
  /** The data parts with an id that this run has changed. Their later values always pass. */
  private readonly changedData = new Set<string>();
  /** The calls that the chat UI has without a result. */
  private readonly runningCalls = new Set<unknown>();
  /** By the id of a call: the preliminary results that the chat UI has got. */
  private readonly progress = new Map<unknown, ToolProgress>();
  private step = 0;
  /** The tool calls of the latest step that were sent completely, and those that broke off. */
  private calls = { whole: 0, broken: 0 };
  /**
   * Whether the chat UI's last stored step has a call that has ended. Undefined before its first
   * part.
   */
  private endsWithResult: boolean | undefined;
  /**
   * True from `start-step` until the step has content. Until then, `endsWithResult` still describes
   * the previous step.
   */
  private isStepEmpty = false;
  /** The ids of the last step's approval requests that have no response. */
  private readonly openApprovals = new Set<unknown>();

  constructor(send: (chunk: UiChunk) => void) {
    this.send = (chunk) => {
      this.trackSentChunk(chunk);
      send(chunk);
    };
  }

  /** The next chunk is the first of the answer again. */
  restart(): void {
    this.unmatchedParts = [...this.sentParts];
    this.incoming.clear();
    this.seenCounts.clear();
    this.changedData.clear();
    for (const call of this.progress.values()) {
      call.catchUp = { left: call.count, length: JSON.stringify(call.latest).length };
    }
    this.step = 0;
  }

  add(chunk: UiChunk): void {
    const [, kind, phase] = STREAMED_CHUNK_TYPE.exec(chunk.type) ?? [];
    const name = `${kind} ${chunk["toolCallId"] ?? chunk["id"]}`;
    const part = this.incoming.get(name);
    if (phase === "start") {
      this.incoming.set(name, this.begin(chunk));
    } else if (part === undefined) {
      this.addStandaloneChunk(chunk);
    } else if (phase === "delta") {
      this.write(part, chunk);
    } else {
      this.incoming.delete(name);
      this.end(part, chunk);
    }
  }

  /**
   * Ends a cancelled answer. If its last step has the result of a call or an answered approval, the
   * chat UI would send the chat again by itself. That would undo Stop, and bring a deleted chat
   * back. So such an answer first gets an empty step. An open approval needs none, because the UI
   * waits for the user's click, and would not send that click after an empty step.
   * @param continuesMessage whether the chat UI may have had a part of the message before this
   *   stream: after an approval or a tool of the browser, or if the stream is resumed
   */
  abort(continuesMessage: boolean): void {
    if ((this.endsWithResult ?? continuesMessage) && this.openApprovals.size === 0) {
      this.sendEmptyStep();
    }
    this.send({ type: "abort" });
  }

  private trackSentChunk(chunk: UiChunk): void {
    const { type, toolCallId, approvalId, preliminary, providerExecuted } = chunk;
    if (type === "tool-approval-request") {
      this.openApprovals.add(approvalId);
    } else if (type === "tool-approval-response") {
      this.openApprovals.delete(approvalId);
    } else if (type === "start-step") {
      this.openApprovals.clear();
    }

    if (type === "tool-input-available" && providerExecuted !== true) {
      this.runningCalls.add(toolCallId);
    } else if (CALL_ENDS.test(type) && preliminary !== true) {
      this.runningCalls.delete(toolCallId);
    }

    if (type === "start-step") {
      this.isStepEmpty = true;
    } else if (CALL_ENDS.test(type)) {
      this.isStepEmpty = false;
      this.endsWithResult = true;
    } else if (this.isStepEmpty && STREAMED_CHUNK_TYPE.test(type)) {
      this.isStepEmpty = false;
      this.endsWithResult = false;
    }
  }

  private sendEmptyStep(): void {
    for (const chunk of EMPTY_STEP) {
      this.send({ ...chunk });
    }
  }

  private begin(start: UiChunk): IncomingPart {
    // Ignore the id, because some providers choose it at random. The metadata may name the
    // provider's own response.
    const { id: _, ...fields } = start;
    const part: IncomingPart = { start, description: JSON.stringify(fields), text: "" };
    if (this.listCandidates(part).length === 0) {
      this.flushPart(part, undefined);
    }
    return part;
  }

  private listCandidates({ description }: IncomingPart): readonly SentPart[] {
    return this.unmatchedParts.filter(
      (one) => one.description === description && (one.step === this.step || !one.isOpen),
    );
  }

  private write(part: IncomingPart, delta: UiChunk): void {
    const text = String(delta[getDeltaField(delta) as string]);
    if (part.sent !== undefined) {
      part.sent.text += text;
      this.send(withSentId(part.sent, delta));
      return;
    }

    // A delta may bring the signature of a thought.
    part.delta = { ...part.delta, ...delta };
    part.text += text;
    const candidates = this.listCandidates(part);
    if (!candidates.some((one) => one.text.startsWith(part.text))) {
      this.flushPart(part, findContinued(candidates, part));
    }
  }

  private end(part: IncomingPart, end: UiChunk): void {
    let { sent } = part;
    if (sent === undefined) {
      const candidates = this.listCandidates(part);
      const equal = candidates.find(({ text }) => text === part.text);
      sent = this.flushPart(part, equal ?? findContinued(candidates, part));
    }
    if (sent.isOpen) {
      sent.isOpen = false;
      this.calls.whole += Number("toolCallId" in end);
      this.send(withSentId(sent, end));
    }
  }

  /** Sends what the chat UI lacks of a part. Without `earlier`, the part is new. */
  private flushPart(part: IncomingPart, earlier: SentPart | undefined): SentPart {
    const { start, description, text, delta } = part;
    const sent = earlier ?? { start, description, step: this.step, text: "", isOpen: true };
    if (earlier === undefined) {
      this.closeInterruptedParts(start["toolCallId"]);
      this.sentParts.push(sent);
      this.send(start);
    } else {
      this.unmatchedParts = this.unmatchedParts.filter((one) => one !== earlier);
    }

    part.sent = sent;
    const rest = text.slice(sent.text.length);
    if (delta !== undefined && sent.isOpen && (rest !== "" || "providerMetadata" in delta)) {
      this.write(part, { ...delta, [getDeltaField(delta) as string]: rest });
    }
    return sent;
  }

  /**
   * Closes the parts that an earlier run left open, so that the chat UI does not show them as
   * streaming for ever.
   * @param restartedCallId a call that begins again. The chat UI replaces its input by itself
   */
  private closeInterruptedParts(restartedCallId?: unknown): void {
    for (const part of this.unmatchedParts.filter(
      ({ isOpen, step }) => isOpen && step <= this.step,
    )) {
      const { type, id, toolCallId, providerMetadata } = part.start;
      part.isOpen = false;
      if (toolCallId === undefined) {
        // The next request must not refer to a response that the provider has not finished.
        const metadata = providerMetadata !== undefined && { providerMetadata: {} };
        this.send({ type: type.replace("start", "end"), id, ...metadata });
        continue;
      }
      this.sentParts.splice(this.sentParts.indexOf(part), 1);
      this.unmatchedParts = this.unmatchedParts.filter((one) => one !== part);
      if (toolCallId !== restartedCallId) {
        this.calls.broken++;
        this.send({ ...part.start, type: "tool-input-error", input: {}, errorText: BROKEN_CALL });
      }
    }
  }

  private addStandaloneChunk(chunk: UiChunk): void {
    const { type } = chunk;
    this.step += Number(type === "start-step");
    if (chunk["transient"] !== true && !this.countAndCheckNew(chunk)) {
      return;
    }
    if (chunk["preliminary"] === true && !this.isProgress(chunk)) {
      return;
    }

    if (type === "start-step") {
      this.calls = { whole: 0, broken: 0 };
      if (this.runningCalls.size === 0) {
        this.forgetEarlierRuns();
      }
    } else if (type === "tool-input-available") {
      this.calls.whole++;
      this.closeInterruptedParts(chunk["toolCallId"]);
    } else if (END_TYPES.includes(type)) {
      this.closeInterruptedParts();
    }
    // If the last step has only calls that have ended, the chat UI may send the chat again by
    // itself. An empty last step prevents that.
    if (type === "finish" && this.calls.broken > 0 && this.calls.whole === 0) {
      this.sendEmptyStep();
    }
    this.send(chunk);
  }

  /** Called at a step that the chat UI does not have yet, so all chunks that follow are new. */
  private forgetEarlierRuns(): void {
    this.sentCounts.clear();
    for (const [key, count] of this.seenCounts) {
      this.sentCounts.set(key, count);
    }
  }

  /**
   * A restarted tool yields its preliminary results again, and the chat UI must not go backwards. A
   * replay may need fewer results to get as far, so a result also passes if it is larger than the
   * one that the chat UI has.
   */
  private isProgress(chunk: UiChunk): boolean {
    const { count = 0, catchUp } = this.progress.get(chunk["toolCallId"]) ?? {};
    if (catchUp && catchUp.left-- > 0 && JSON.stringify(chunk).length <= catchUp.length) {
      return false;
    }
    this.progress.set(chunk["toolCallId"], { latest: chunk, count: count + 1 });
    return true;
  }

  /** Returns whether the chat UI lacks the chunk. */
  private countAndCheckNew(chunk: UiChunk): boolean {
    const key = toDeduplicationKey(chunk);
    const count = (this.seenCounts.get(key) ?? 0) + 1;
    const isNew = count > (this.sentCounts.get(key) ?? 0);
    // A preliminary result has the key of the final one, and passes until the chat UI has the final
    // result.
    if (chunk["preliminary"] !== true) {
      this.seenCounts.set(key, count);
      this.sentCounts.set(key, Math.max(count, this.sentCounts.get(key) ?? 0));
    }
    if (!chunk.type.startsWith("data-") || chunk["id"] === undefined) {
      return isNew;
    }

    const part = `${chunk.type} ${chunk["id"]}`;
    if (isNew) {
      this.changedData.add(part);
    }
    return this.changedData.has(part);
  }
}

const findContinued = (sent: readonly SentPart[], { text }: IncomingPart): SentPart | undefined =>
  sent.find((one) => one.isOpen && text.startsWith(one.text));

const withSentId = ({ start: { id } }: SentPart, chunk: UiChunk): UiChunk =>
  id === chunk["id"] ? chunk : { ...chunk, id };

function toDeduplicationKey(chunk: UiChunk): string {
  const { type, toolCallId } = chunk;
  if (FRAMING_TYPES.includes(type) || toolCallId !== undefined) {
    return `${type} ${toolCallId}`;
  }
  // An automatic approval has another id in each run.
  return type === "tool-approval-response" ? type : JSON.stringify(chunk);
}
