import type { TranscriptEvent } from "../conversation/transcript.ts";

/** Estimated size of an event in a message or in memory. */
export function eventBytes(event: TranscriptEvent): number {
  return (
    300 +
    (event.text.length + (event.messages?.length ?? 0)) * 2 +
    (event.body?.chunks.length ?? 0) * 66 +
    (event.files?.length ?? 0) * 800 +
    JSON.stringify(event.facts).length
  );
}
