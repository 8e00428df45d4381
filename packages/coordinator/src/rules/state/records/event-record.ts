/** The stored form of an event in a conversation's transcript. */
import type { TranscriptEvent } from "@triad/protocol";

/** An event as it is stored. Only the history of a route has these fields (shaped-history.ts). */
export interface EventRecord extends TranscriptEvent {
  /** The earlier event that has its `text` and its `messages`. */
  readonly copyOf?: number;
  /** The digest of what the route has passed, before the guardrails read it. */
  readonly importKey?: string;
}
