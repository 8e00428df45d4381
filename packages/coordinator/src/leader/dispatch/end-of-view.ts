/**
 * Tells a worker where a step's view of the conversation ends. A replayed step must see the same
 * events as before, although other tasks may have added more (pinned-view.ts).
 *
 * For example, a step saw 10 events and then waited for a person. Now there are 14. It gets
 * `eventsTotal: 10`. `newer` names event 14 and carries the step's own questions with their
 * answers. A `root` is the hash that identifies the transcript up to an event.
 */
import { type DispatchBody, eventBytes, limits, type TranscriptEvent } from "@triad/protocol";
import type { PinnedView } from "../../rules/state/conversations/pinned-view.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";

export function readEndOfView(
  tx: StateReader,
  view: PinnedView,
): Pick<DispatchBody, "eventsTotal" | "root" | "newer" | "unpinned"> {
  const { conversation, sees, isPinned } = view;
  const { id, events, root } = conversation;
  if (!isPinned) return { eventsTotal: events, root, unpinned: true };
  if (sees >= events) return { eventsTotal: events, root };
  return {
    eventsTotal: sees,
    root: tx.event(id, sees)?.id ?? "",
    newer: { seq: events, root, answered: listNewestAnswers(tx, view) },
  };
}

/** The newest questions and answers that fit a dispatch. The last pair is always there. */
function listNewestAnswers(
  tx: StateReader,
  { conversation, answered }: PinnedView,
): readonly TranscriptEvent[] {
  const events = answered.flatMap((seq) => tx.event(conversation.id, seq) ?? []);
  let bytes = 0;
  const tooOld = events.findLastIndex((event) => {
    bytes += eventBytes(event);
    return bytes > limits.DISPATCH_TRANSCRIPT_BYTES_MAX;
  });
  const firstWholePair = 2 * Math.ceil((tooOld + 1) / 2);
  return events.slice(Math.min(firstWholePair, events.length - 2));
}
