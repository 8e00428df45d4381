/**
 * Describes a recorded model call for people, in the form that earlier releases have exported. It
 * is kept for programs that import it. The work is done by display/message-text.ts.
 */

import type { CallMessage } from "../conversation/model-response.ts";
import {
  describeEarlyEnd,
  describeParts,
  formatParts,
  type PartWords,
} from "../display/message-text.ts";
import type { Json } from "../text/json.ts";
import { decodeModelCall } from "./recorded-call.ts";

export interface ModelMessage {
  /**
   * system, user, assistant or tool. Empty for a note about messages that the log does not have.
   */
  readonly role: string;
  readonly parts: readonly PartWords[];
}

export interface ModelCallWords {
  readonly sent: readonly ModelMessage[];
  readonly answer: ModelMessage | undefined;
  /** Tools, temperature and the like. */
  readonly settings: Readonly<Record<string, Json | undefined>>;
  /** Why the answer is incomplete. */
  readonly cutShort: string | undefined;
}

export function modelCallWords(
  effect: Parameters<typeof decodeModelCall>[0],
): ModelCallWords | undefined {
  const call = decodeModelCall(effect);
  if (call === undefined) return undefined;
  const { messages, response, settings } = call;
  const toModelMessage = (message: CallMessage): ModelMessage => ({
    role: message.role,
    parts: describeParts(message),
  });
  return {
    sent: messages.map(toModelMessage),
    answer: response && toModelMessage(response.message),
    settings,
    cutShort: response && describeEarlyEnd(response),
  };
}

export const messageText = ({ parts }: ModelMessage): string => formatParts(parts);
