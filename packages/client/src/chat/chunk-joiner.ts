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
  private openText: SentText | undefined;
  /**
   * For chunks other than texts: how often the reader has got each one (`sentCounts`), and how
   * often it has come in the current stream (`seenCounts`). A chunk is new once the second count
   * exceeds the first.
   */
  private readonly sentCounts = new Map<string, number>();
  private seenCounts = new Map<string, number>();
  /** The chunks of the current step. `reset-step` takes them out of `seenCounts` again. */
  private keysInStep: string[] = [];
  /** The texts that the current try may still repeat. */
  private repeatableTexts: readonly SentText[] = [];
  /** The incoming text, as long as it may be a repetition. */
  private bufferedText: string | undefined;

  private get step(): number {
    return this.seenCounts.get(toKey({ type: "start-step" })) ?? 0;
  }

  /** The next chunk is the first of the answer again. */
  restart(): void {
    this.seenCounts = new Map();
    this.keysInStep = [];
    this.repeatableTexts = [...this.sentTexts];
  }

  /** Takes a chunk from the stream, and yields the chunks that the reader still lacks. */
  *next(chunk: Chunk): Generator<Chunk> {
    const [, kind = "", phase] = /^(text|reasoning)-(start|delta|end)$/.exec(chunk.type) ?? [];
    if (phase === "start") this.bufferedText = "";
    else if (phase === "delta") yield* this.write(kind, String(chunk["delta"]));
    else if (phase === "end") yield* this.endIncoming(kind);
    else if (chunk.type === "reset-step") this.restartStep();
    else if (chunk["transient"] === true || chunk["preliminary"] === true) yield chunk;
    else if (this.countAndCheckNew(chunk)) yield* [...this.close(), chunk];
  }

  /** Returns whether the reader lacks the chunk. */
  private countAndCheckNew(chunk: Chunk): boolean {
    const key = toKey(chunk);
    const count = (this.seenCounts.get(key) ?? 0) + 1;
    this.seenCounts.set(key, count);
    if (chunk.type === "start-step") this.keysInStep = [];
    else if (chunk.type !== "start") this.keysInStep.push(key);
    if (count <= (this.sentCounts.get(key) ?? 0)) return false;
    this.sentCounts.set(key, count);
    return true;
  }

  private restartStep(): void {
    for (const key of this.keysInStep.splice(0))
      this.seenCounts.set(key, (this.seenCounts.get(key) ?? 1) - 1);
    this.repeatableTexts = [...this.sentTexts];
  }

  private findRepeated(kind: string, text: string): SentText | undefined {
    return this.repeatableTexts.find(
      (one) => one.kind === kind && one.step >= this.step && one.text.startsWith(text),
    );
  }

  /**
   * Buffers a text while it is a prefix of one that the reader has. Once it is not, it either
   * extends the open text or becomes a new part.
   */
  private *write(kind: string, delta: string): Generator<Chunk> {
    if (this.bufferedText === undefined && this.openText !== undefined)
      return yield append(this.openText, delta);
    const text = (this.bufferedText ?? "") + delta;
    this.bufferedText = text;
    if (this.findRepeated(kind, text) !== undefined) return; // Follows J1.
    const { openText: open } = this;
    const continuesOpenText =
      open?.kind === kind && this.repeatableTexts.includes(open) && text.startsWith(open.text);
    this.bufferedText = undefined;
    if (continuesOpenText) {
      this.repeatableTexts = [];
      return yield append(open, text.slice(open.text.length));
    }
    yield* this.close(); // Follows J2.
    this.openText = { kind, id: `${kind}-${this.sentTexts.length + 1}`, step: this.step, text: "" };
    this.sentTexts.push(this.openText);
    yield* [{ type: `${kind}-start`, id: this.openText.id }, append(this.openText, text)];
  }

  private *endIncoming(kind: string): Generator<Chunk> {
    const endedText =
      this.bufferedText === undefined ? this.openText : this.findRepeated(kind, this.bufferedText);
    this.repeatableTexts = this.repeatableTexts.filter((one) => one !== endedText);
    if (endedText === this.openText) yield* this.close();
  }

  private *close(): Generator<Chunk> {
    if (this.openText !== undefined)
      yield { type: `${this.openText.kind}-end`, id: this.openText.id };
    this.openText = undefined;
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
