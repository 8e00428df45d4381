/**
 * A hook that sends a user's decision, such as an answer or a cancellation, and tracks its state:
 * being sent, slow, stored or rejected.
 */
import { mintId, type TaskView } from "@triad/protocol/words";
import { useState } from "preact/hooks";
import { type Ask, ask } from "../../cluster.ts";

/** After this time without a result, the page says what is wrong. */
const SLOW_MS = 700;

/** `said` is the decision as it is shown to the user. */
export type Sent =
  | { readonly state: "not" }
  /** The click did not count, because the page had just moved. */
  | { readonly state: "missed" }
  | { readonly state: "sending"; readonly said: string; readonly isSlow: boolean }
  | { readonly state: "stored"; readonly said: string }
  | { readonly state: "refused"; readonly said: string; readonly error: unknown };

export interface Sending {
  readonly sent: Sent;
  readonly send: (said: string, path: string, options: Ask) => void;
  readonly miss: () => void;
}

/** A request with this key counts once, even if it is sent again after a broken connection. */
export const idempotencyKey = (): string =>
  mintId("request", (count) => crypto.getRandomValues(new Uint8Array(count)));

export function useSending(onSent?: (sent: Sent) => void): Sending {
  const [sent, setSent] = useState<Sent>({ state: "not" });
  const end = (how: Sent): void => {
    setSent(how);
    onSent?.(how);
  };
  const send: Sending["send"] = (said, path, options) => {
    setSent({ state: "sending", said, isSlow: false });
    const slow = setTimeout(() => setSent({ state: "sending", said, isSlow: true }), SLOW_MS);
    ask<TaskView>(path, options)
      .finally(() => clearTimeout(slow))
      .then(
        () => end({ state: "stored", said }),
        (error: unknown) => end({ state: "refused", said, error }),
      );
  };
  return { sent, send, miss: () => setSent({ state: "missed" }) };
}
