/**
 * Streams the parts of a task until it ends. After a broken stream, the next coordinator sends all
 * parts again, and those that the reader already has are skipped.
 */
import {
  type AnyPart,
  BODY_BYTES_MAX,
  type ReasoningPart,
  TriadError,
} from "@triad/protocol/words";
import { backOffMs } from "./back-off.ts";
import {
  EMPTY_STREAMS_MAX,
  type EventStreamOptions,
  eventsOf,
  IDLE_MS_DEFAULT,
} from "./event-stream.ts";
import { pause } from "./pause.ts";
import type { RequestSender } from "./request-sender.ts";
import { SseParser } from "./sse-parser.ts";

/** A part may hold a whole output, and JSON may escape one character as six. */
const PART_LENGTH_MAX = 7 * BODY_BYTES_MAX;

export async function* taskParts(
  requests: RequestSender,
  path: string,
  { idleMs = IDLE_MS_DEFAULT, ...options }: Omit<EventStreamOptions, "lastEventId">,
): AsyncGenerator<AnyPart, void, undefined> {
  const deduplicator = new KnownParts();
  let cause: unknown;
  for (
    let triesWithoutProgress = 0;
    triesWithoutProgress <= EMPTY_STREAMS_MAX;
    triesWithoutProgress++
  ) {
    const { response, leave } = await requests.open(path, {
      headers: { accept: "text/event-stream" },
      ...options,
    });
    const openedAt = performance.now();
    try {
      for await (const event of eventsOf(response, idleMs, new SseParser(PART_LENGTH_MAX))) {
        for (const part of typeof event === "string"
          ? []
          : deduplicator.news(JSON.parse(event.data) as AnyPart)) {
          triesWithoutProgress = 0;
          yield part;
          if (part.type === "end") return;
        }
      }
    } catch (error) {
      cause = error;
    }
    // Silence is no error: a person may take days to answer.
    if (performance.now() - openedAt >= idleMs / 2) triesWithoutProgress = 0;
    leave();
    await pause(backOffMs(triesWithoutProgress, 1, Math.random()), options.signal);
  }
  throw new TriadError(
    "TRIAD_CLUSTER_UNREACHABLE",
    "The stream of parts keeps ending without a new one.",
    undefined,
    { cause },
  );
}

/**
 * Remembers what the reader already has, and filters out repetitions. Texts are compared by their
 * content, because a repetition may come in other pieces, or from another attempt.
 */
class KnownParts {
  /** The reader's step, and its text. */
  #step = 0;
  #text = "";
  /** How much of that text the current stream has sent. */
  #textOffset = 0;
  #reasoning = "";
  #isWaiting = false;
  readonly #sentKeys = new Set<string>();

  /** Returns what the reader still lacks of this part. */
  news(part: AnyPart): readonly AnyPart[] {
    if (part.type === "end") return [part];
    const newParts =
      part.type === "waits" ? (this.#isWaiting ? [] : [part]) : [...this.#filterStepPart(part)];
    if (newParts.length > 0) this.#isWaiting = part.type === "waits";
    return newParts;
  }

  *#filterStepPart(part: Extract<AnyPart, { readonly step: number }>): Generator<AnyPart> {
    if (part.step > this.#step) {
      this.#step = part.step;
      this.#text = "";
      this.#reasoning = "";
      this.#sentKeys.clear();
    }
    if (part.step < this.#step || this.#sentKeys.has("stepEnd")) return;
    if (part.type === "text") return yield* this.#appendText(part.text);
    if (part.type === "void") return yield* this.#truncateText(part.kept.length);
    if (part.type === "reasoning") return yield* this.#appendReasoning(part);
    if (part.type === "step") this.#textOffset = 0;
    if (part.type === "stepEnd") yield* this.#truncateText(this.#textOffset);
    const key = "id" in part ? `${part.type} ${part.id}` : part.type;
    if (!this.#sentKeys.has(key)) yield part;
    this.#sentKeys.add(key);
  }

  *#appendText(text: string): Generator<AnyPart> {
    if (
      this.#textOffset < this.#text.length &&
      !text.startsWith(this.#text.slice(this.#textOffset, this.#textOffset + text.length))
    )
      yield* this.#truncateText(this.#textOffset);
    const rest = text.slice(this.#text.length - this.#textOffset);
    this.#textOffset += text.length;
    this.#text += rest;
    if (rest !== "") yield { type: "text", step: this.#step, text: rest };
  }

  *#appendReasoning(part: ReasoningPart): Generator<AnyPart> {
    const known = this.#reasoning;
    const fullText = known.slice(0, part.at) + part.text;
    if (part.text !== "" && known.startsWith(fullText)) return;
    this.#reasoning = fullText;
    yield fullText.startsWith(known)
      ? { ...part, at: known.length, text: fullText.slice(known.length) }
      : part;
  }

  /** A `void` part tells the reader to discard the step's text, except for the prefix in `kept`. */
  *#truncateText(length: number): Generator<AnyPart> {
    this.#textOffset = length;
    if (length === this.#text.length) return;
    this.#text = this.#text.slice(0, length);
    yield { type: "void", step: this.#step, kept: this.#text };
  }
}
