/** The stored form of an event in a conversation's transcript. */
import type { TranscriptEvent } from "@triad/protocol";

/**
 * An event as it is stored. The extra fields occur only in a history that an application's route
 * has passed (shaped-history.ts).
 */
export interface EventRecord extends TranscriptEvent {
  /** The number of an earlier event, from which this event's `text` and `messages` are read. */
  readonly copyOf?: number;
  /** The digest of what the route has passed, before the guardrails read it. */
  readonly importKey?: string;
}
