/**
 * Joins the streams of one `client.streamChat` answer. After a broken connection, the new stream
 * begins at the start of the answer again, but the chat UI must get each chunk only once.
 *
 * - J1: What the reader already has is not sent again. A text continues where it broke off.
 * - J2: If a model writes a different text in its second try, the new text follows the broken one
 *   as a separate part. The chunk `reset-step` is not passed on, because early versions of `ai` 7
 *   reject it, and it would also remove what the application's route has written itself.
 */

export interface Chunk {
  readonly type: string;
  readonly [field: string]: unknown;
}

/** A text or a thought that the reader has got. */
interface SentText {
  readonly kind: string;
  readonly id: string;
  readonly step: number;
  text: string;
}

export class ChunkJoiner {
  private readonly sentTexts: SentText[] = [];
  /** The text whose end chunk the reader has not got yet. */
  private open: SentText | undefined;
  /**
   * For chunks other than texts: how often the reader has got each one (`sent`), and how often it
   * has come in the current try (`seen`).
   */
  private readonly sent = new Map<string, number>();
  private seen = new Map<string, number>();
  private seenInStep: string[] = [];
  /** The texts that the current try may still repeat. */
  private repeatable: readonly SentText[] = [];
  /** The incoming text, as long as it may be a repetition. */
  private bufferedText: string | undefined;

  private get step(): number {
    return this.seen.get(toKey({ type: "start-step" })) ?? 0;
  }

  /** The next chunk is the first of the answer again. */
  restart(): void {
    this.seen = new Map();
    this.seenInStep = [];
    this.repeatable = [...this.sentTexts];
  }

  *next(chunk: Chunk): Generator<Chunk> {
    const [, kind = "", phase] = /^(text|reasoning)-(start|delta|end)$/.exec(chunk.type) ?? [];
    if (phase === "start") this.bufferedText = "";
    else if (phase === "delta") yield* this.write(kind, String(chunk["delta"]));
    else if (phase === "end") yield* this.endIncoming(kind);
    else if (chunk.type === "reset-step") this.restartStep();
    else if (chunk["transient"] === true || chunk["preliminary"] === true) yield chunk;
    else if (this.count(chunk)) yield* [...this.close(), chunk];
  }

  /** Returns whether the reader lacks the chunk. */
  private count(chunk: Chunk): boolean {
    const key = toKey(chunk);
    const count = (this.seen.get(key) ?? 0) + 1;
    this.seen.set(key, count);
    if (chunk.type === "start-step") this.seenInStep = [];
    else if (chunk.type !== "start") this.seenInStep.push(key);
    if (count <= (this.sent.get(key) ?? 0)) return false;
    this.sent.set(key, count);
    return true;
  }

  private restartStep(): void {
    for (const key of this.seenInStep.splice(0)) this.seen.set(key, (this.seen.get(key) ?? 1) - 1);
    this.repeatable = [...this.sentTexts];
  }

  private findRepeated(kind: string, text: string): SentText | undefined {
    return this.repeatable.find(
      (one) => one.kind === kind && one.step >= this.step && one.text.startsWith(text),
    );
  }

  private *write(kind: string, delta: string): Generator<Chunk> {
    if (this.bufferedText === undefined && this.open !== undefined)
      return yield append(this.open, delta);
    const text = (this.bufferedText ?? "") + delta;
    this.bufferedText = text;
    if (this.findRepeated(kind, text) !== undefined) return; // Follows J1.
    const { open } = this;
    const continuesOpenText =
      open?.kind === kind && this.repeatable.includes(open) && text.startsWith(open.text);
    this.bufferedText = undefined;
    if (continuesOpenText) {
      this.repeatable = [];
      return yield append(open, text.slice(open.text.length));
    }
    yield* this.close(); // Follows J2.
    this.open = { kind, id: `${kind}-${this.sentTexts.length + 1}`, step: this.step, text: "" };
    this.sentTexts.push(this.open);
    yield* [{ type: `${kind}-start`, id: this.open.id }, append(this.open, text)];
  }

  private *endIncoming(kind: string): Generator<Chunk> {
    const endedText =
      this.bufferedText === undefined ? this.open : this.findRepeated(kind, this.bufferedText);
    this.repeatable = this.repeatable.filter((one) => one !== endedText);
    if (endedText === this.open) yield* this.close();
  }

  private *close(): Generator<Chunk> {
    if (this.open !== undefined) yield { type: `${this.open.kind}-end`, id: this.open.id };
    this.open = undefined;
  }
}

function append(sentText: SentText, delta: string): Chunk {
  sentText.text += delta;
  return { type: `${sentText.kind}-delta`, id: sentText.id, delta };
}

const toKey = (chunk: Chunk): string =>
  chunk["toolCallId"] === undefined
    ? JSON.stringify(chunk)
    : `${chunk.type} ${chunk["toolCallId"]}`;
