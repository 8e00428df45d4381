/**
 * What is recorded about the model request of a round, so that the request can be shown later. Its
 * messages are usually not recorded, because they can be rebuilt from the transcript.
 */
import { z } from "zod";
import { list, type Shape, text } from "../wire/schema-parts.ts";

/** A longer text is cut, so that all of them fit a command beside the largest result. */
export const SENT_TEXT_LENGTH_MAX = 64 * 1024;
export const SELECTION_LENGTH_MAX = 4_096;
/** 128 bits of a text's SHA-256, in hex. */
export const SENT_DIGEST_LENGTH = 32;

export interface SentRequest {
  /** A `Selection` as JSON. */
  readonly selection: string;
  /**
   * The instructions, the settings and the tools as JSON, and what is remembered about the user, if
   * anything. In that text, each note about a change is a further line. From feature level 9, a fourth text has the messages if they don't follow from the
   * transcript. Before, these are a field of the second text.
   */
  readonly texts: readonly string[];
}

/** A text that was recorded before is named by its digest (commands/shared-texts.ts). */
export const sentRequestSchema = z.object({
  selection: text(SELECTION_LENGTH_MAX),
  texts: list(
    z.union([
      z.strictObject({ text: text(SENT_TEXT_LENGTH_MAX) }),
      z.strictObject({ digest: text(SENT_DIGEST_LENGTH) }),
    ]),
    4,
  ),
});
export interface RecordedRequest extends Shape<typeof sentRequestSchema> {}
