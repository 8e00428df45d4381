/**
 * Keeps the last request of each conversation, whichever chat agent received it, so that a dispatch
 * only has to bring the new messages. The leader's side is leader/dispatch/dispatched-chat.ts.
 */
import type { DispatchBody, DispatchHead } from "@triad/protocol";
import { CHATS_KEPT_BYTES_MAX, ExpiringMap } from "@triad/protocol/internal";

type Spans = NonNullable<DispatchBody["chat"]>["spans"];

/** Size of a span besides its text. */
const SPAN_BYTES = 64;

export class KeptChats {
  private readonly requests: ExpiringMap<{ readonly fence: number; readonly spans: Spans }>;

  /** @param bytesMax a lower limit for a thread with little memory */
  constructor(bytesMax: number = Number.POSITIVE_INFINITY) {
    // The leader only estimates the sizes, so this keeps more than it expects.
    this.requests = new ExpiringMap(Math.min(bytesMax, 2 * CHATS_KEPT_BYTES_MAX));
  }

  get bytes(): number {
    return this.requests.bytes;
  }

  /** Returns the body with its whole request. Undefined if it builds on one that is not kept. */
  complete({ conversation, fence }: DispatchHead, body: DispatchBody): DispatchBody | undefined {
    if (body.chat === undefined) return body;
    const { keptSpans, ...rest } = body;

    let { spans } = body.chat;
    if (keptSpans !== undefined) {
      const kept = this.requests.get(conversation);
      if (kept?.fence !== keptSpans.fence) return undefined;
      spans = insertRuns(spans, kept.spans, keptSpans.runs);
    }

    const bytes = spans.reduce(
      (sum, span) => sum + SPAN_BYTES + (typeof span === "string" ? span.length : 0),
      0,
    );
    this.requests.set(conversation, { fence, spans }, bytes);
    return { ...rest, chat: { ...body.chat, spans } };
  }
}

function insertRuns(
  sent: Spans,
  kept: Spans,
  runs: NonNullable<DispatchBody["keptSpans"]>["runs"],
): Spans {
  const joined = runs.flatMap(({ at, from, to }, index) => [
    ...sent.slice(runs[index - 1]?.at ?? 0, at),
    ...kept.slice(from, to),
  ]);
  return [...joined, ...sent.slice(runs.at(-1)?.at ?? 0)];
}
