/** Record types for the request of a task, and for its check. The other record types are in records.ts. */
import type { EarlierMessage, FactsDelta, FileView, Heard } from "@triad/protocol";

/** The contents of the request. Separate from the task, because the task record is rewritten by every step. */
export interface InputRecord {
  readonly input: string;
  readonly observations: readonly Heard[];
  readonly facts: FactsDelta;
  readonly files?: readonly FileView[];
  readonly embedding: Uint8Array | null;
  readonly bytes: number;
  /** The user's messages in a chat client's history. From level 4 on, like `dropped`. */
  readonly history?: readonly EarlierMessage[];
  /** The places of the observations that the check has kept out of the conversation. Their files are no longer in `files`. */
  readonly dropped?: readonly number[];
}

/** See message-check.ts. */
export interface CheckRecord {
  /** `open`: the message has not passed, or it was refused. `passed`: it waits for its turn. `entered`: the conversation has it. */
  readonly state: "open" | "passed" | "entered";
  /** The message cancels the earlier tasks once it has passed. */
  readonly interrupts?: true;
  /** The agent whose model the guardrails use, and the last event that they see. Absent until the check has begun. */
  readonly agent?: string;
  readonly sees?: number;
}
