/**
 * Makes one answer out of the starts of a chat agent. Each start sends its chunks from the
 * beginning. Those of the first one pass unchanged. Pure.
 *
 * - The page gets nothing twice. A text that has only grown goes on where it broke off.
 * - A text or a call that the new start lacks is closed, and its second try follows.
 * - Tools write at the same time, and a subagent's stream has steps of its own. So a later start may
 *   have the same chunks in another order.
 */
import { getDeltaField, type UiChunk } from "@triad/protocol/words";

/** A text, a thought or a call's input, as the page has it. */
interface SentPart {
  readonly start: UiChunk;
  readonly description: string;
  readonly step: number;
  text: string;
  isOpen: boolean;
}

/** The same in the current start. It has no `sent` as long as it may be a repetition. */
interface IncomingPart {
  readonly start: UiChunk;
  readonly description: string;
  sent?: SentPart;
  /** What is held back until then. */
  text: string;
  delta?: UiChunk;
}

interface Progress {
  latest: UiChunk;
  count: number;
  /** Set while a later start catches up: how many results it may still skip, and up to which size. */
  catchUp?: { left: number; readonly length: number } | undefined;
}

const STREAMED = /^(text|reasoning|tool-input)-(start|delta|end|available|error)$/;
const CALL_ENDS = /^tool-(?:output-|input-error)/;
const ENDS: readonly string[] = ["finish-step", "finish", "error"];
const FRAMES: readonly string[] = ["start", "start-step", ...ENDS];
const BROKEN_CALL = "This call was not made.";
/** A page stores a new step only with the next change of its message. */
const EMPTY_STEP: readonly UiChunk[] = [
  { type: "start-step" },
  { type: "message-metadata", messageMetadata: {} },
  { type: "finish-step" },
];

export class StartJoiner {
  private readonly send: (chunk: UiChunk) => void;
  private readonly parts: SentPart[] = [];
  /** The parts of earlier starts that this one has not repeated. */
  private unmatched: SentPart[] = [];
  private readonly incoming = new Map<string, IncomingPart>();
  /** How often the page has got each other chunk, and how often this start has had it. */
  private readonly sent = new Map<string, number>();
  private readonly seen = new Map<string, number>();
  /** The data parts with an id that this start has changed. All its later values replace them. */
  private readonly changedData = new Set<string>();
  /** The calls that the page has without a result. */
  private readonly runningCalls = new Set<unknown>();
  /** By the id of a call: the preliminary results that the page has got. */
  private readonly progress = new Map<unknown, Progress>();
  private step = 0;
  /** Of the latest step. */
  private calls = { whole: 0, broken: 0 };
  /** Whether the page's last stored step has a call that has ended. Undefined before its first part. */
  private endsWithResult: boolean | undefined;
  private isStepEmpty = false;

  constructor(send: (chunk: UiChunk) => void) {
    this.send = (chunk) => {
      this.noteSent(chunk);
      send(chunk);
    };
  }

  /** The next chunk is the first of the answer again. */
  restart(): void {
    this.unmatched = [...this.parts];
    this.incoming.clear();
    this.seen.clear();
    this.changedData.clear();
    for (const call of this.progress.values()) {
      call.catchUp = { left: call.count, length: JSON.stringify(call.latest).length };
    }
    this.step = 0;
  }

  add(chunk: UiChunk): void {
    const [, kind, phase] = STREAMED.exec(chunk.type) ?? [];
    const name = `${kind} ${chunk["toolCallId"] ?? chunk["id"]}`;
    const part = this.incoming.get(name);
    if (phase === "start") {
      this.incoming.set(name, this.begin(chunk));
    } else if (part === undefined) {
      this.addWhole(chunk);
    } else if (phase === "delta") {
      this.write(part, chunk);
    } else {
      this.incoming.delete(name);
      this.end(part, chunk);
    }
  }

  /**
   * Ends a cancelled answer. If its last step has the result of a call, or a click, a page would
   * send the chat again by itself. That would undo Stop, and bring a deleted chat back.
   * @param continuesMessage whether the request has followed a click or a tool of the page
   */
  abort(continuesMessage: boolean): void {
    if (this.endsWithResult ?? continuesMessage) {
      this.sendEmptyStep();
    }
    this.send({ type: "abort" });
  }

  private noteSent({ type, toolCallId, preliminary, providerExecuted }: UiChunk): void {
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
    } else if (this.isStepEmpty && STREAMED.test(type)) {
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
    // Some providers draw the id of a text. Its metadata may name the provider's own response.
    const { id: _, ...fields } = start;
    const part: IncomingPart = { start, description: JSON.stringify(fields), text: "" };
    if (this.listCandidates(part).length === 0) {
      this.release(part, undefined);
    }
    return part;
  }

  private listCandidates({ description }: IncomingPart): readonly SentPart[] {
    return this.unmatched.filter(
      (one) => one.description === description && (one.step === this.step || !one.isOpen),
    );
  }

  private write(part: IncomingPart, delta: UiChunk): void {
    const text = String(delta[getDeltaField(delta) as string]);
    if (part.sent !== undefined) {
      part.sent.text += text;
      this.send(addressTo(part.sent, delta));
      return;
    }

    // A delta may bring the signature of a thought.
    part.delta = { ...part.delta, ...delta };
    part.text += text;
    const candidates = this.listCandidates(part);
    if (!candidates.some((one) => one.text.startsWith(part.text))) {
      this.release(part, findContinued(candidates, part));
    }
  }

  private end(part: IncomingPart, end: UiChunk): void {
    let { sent } = part;
    if (sent === undefined) {
      const candidates = this.listCandidates(part);
      const equal = candidates.find(({ text }) => text === part.text);
      sent = this.release(part, equal ?? findContinued(candidates, part));
    }
    if (sent.isOpen) {
      sent.isOpen = false;
      this.calls.whole += Number("toolCallId" in end);
      this.send(addressTo(sent, end));
    }
  }

  /** Sends what the page lacks of a part. Without `earlier`, it is a new one. */
  private release(part: IncomingPart, earlier: SentPart | undefined): SentPart {
    const { start, description, text, delta } = part;
    const sent = earlier ?? { start, description, step: this.step, text: "", isOpen: true };
    if (earlier === undefined) {
      this.closeBroken(start["toolCallId"]);
      this.parts.push(sent);
      this.send(start);
    } else {
      this.unmatched = this.unmatched.filter((one) => one !== earlier);
    }

    part.sent = sent;
    const rest = text.slice(sent.text.length);
    if (delta !== undefined && sent.isOpen && (rest !== "" || "providerMetadata" in delta)) {
      this.write(part, { ...delta, [getDeltaField(delta) as string]: rest });
    }
    return sent;
  }

  /** @param restarted a call that begins again. The page replaces its input by itself */
  private closeBroken(restarted?: unknown): void {
    for (const part of this.unmatched.filter(({ isOpen, step }) => isOpen && step <= this.step)) {
      const { type, id, toolCallId, providerMetadata } = part.start;
      part.isOpen = false;
      if (toolCallId === undefined) {
        // The next request must not refer to a response that the provider has not finished.
        const metadata = providerMetadata !== undefined && { providerMetadata: {} };
        this.send({ type: type.replace("start", "end"), id, ...metadata });
        continue;
      }
      this.parts.splice(this.parts.indexOf(part), 1);
      this.unmatched = this.unmatched.filter((one) => one !== part);
      if (toolCallId !== restarted) {
        this.calls.broken++;
        this.send({ ...part.start, type: "tool-input-error", input: {}, errorText: BROKEN_CALL });
      }
    }
  }

  private addWhole(chunk: UiChunk): void {
    const { type } = chunk;
    this.step += Number(type === "start-step");
    if (chunk["transient"] !== true && !this.count(chunk)) {
      return;
    }
    if (chunk["preliminary"] === true && !this.isProgress(chunk)) {
      return;
    }

    if (type === "start-step") {
      this.calls = { whole: 0, broken: 0 };
      if (this.runningCalls.size === 0) {
        this.forgetEarlierStarts();
      }
    } else if (type === "tool-input-available") {
      this.calls.whole++;
      this.closeBroken(chunk["toolCallId"]);
    } else if (ENDS.includes(type)) {
      this.closeBroken();
    }
    // If the last step has only calls that have ended, a page may send the chat again by itself.
    if (type === "finish" && this.calls.broken > 0 && this.calls.whole === 0) {
      this.sendEmptyStep();
    }
    this.send(chunk);
  }

  /** The page has nothing of a new step of the answer, so all that follows is new. */
  private forgetEarlierStarts(): void {
    this.sent.clear();
    for (const [key, count] of this.seen) {
      this.sent.set(key, count);
    }
  }

  /**
   * A restarted tool yields its preliminary results again, and the page must not rewind. A replay may
   * need fewer results to get as far, so a result also passes if it is larger than the page's.
   */
  private isProgress(chunk: UiChunk): boolean {
    const { count = 0, catchUp } = this.progress.get(chunk["toolCallId"]) ?? {};
    if (catchUp && catchUp.left-- > 0 && JSON.stringify(chunk).length <= catchUp.length) {
      return false;
    }
    this.progress.set(chunk["toolCallId"], { latest: chunk, count: count + 1 });
    return true;
  }

  /** Returns whether the page lacks the chunk. */
  private count(chunk: UiChunk): boolean {
    const key = identify(chunk);
    const count = (this.seen.get(key) ?? 0) + 1;
    const isNew = count > (this.sent.get(key) ?? 0);
    // A preliminary result has the key of the final one, and passes until the page has that.
    if (chunk["preliminary"] !== true) {
      this.seen.set(key, count);
      this.sent.set(key, Math.max(count, this.sent.get(key) ?? 0));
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

const addressTo = ({ start: { id } }: SentPart, chunk: UiChunk): UiChunk =>
  id === chunk["id"] ? chunk : { ...chunk, id };

function identify(chunk: UiChunk): string {
  const { type, toolCallId } = chunk;
  if (FRAMES.includes(type) || toolCallId !== undefined) {
    return `${type} ${toolCallId}`;
  }
  // An automatic approval has another id in each start.
  return type === "tool-approval-response" ? type : JSON.stringify(chunk);
}
