/**
 * The size limits that depend on a team's `defaults`. Since "0.8", a value that is too large for the
 * log is stored in chunks, so the limits are much higher. limits.ts has those of all teams.
 */
import {
  ARGUMENTS_LENGTH_MAX,
  CHAT_IMPORT_BYTES_MAX,
  FACTS_BYTES_MAX,
  INLINE_BODY_BYTES_MAX,
  INPUT_SHOWN_BYTES_MAX,
  SIGNAL_BYTES_MAX,
  VALUE_BYTES_MAX,
} from "../limits.ts";

/** A length is in UTF-16 units. */
export interface SizeLimits {
  /**
   * If set, the input, history and facts of a request or of a subagent's call share this limit.
   * Otherwise the input and the history have VALUE_BYTES_MAX each, and the facts FACTS_BYTES_MAX.
   */
  readonly combinedRequestBytesMax: number | undefined;
  /** The data of a signal. */
  readonly signalBytesMax: number;
  /** The answer to a question. */
  readonly answerBytesMax: number;
  /** Whether an answer that is a text counts with the quotes and escapes of its JSON. */
  readonly countsTextAnswerAsJson: boolean;
  /** A message of a stored chat that is typed as the answer to a question. */
  readonly chatReplyBytesMax: number;

  /** The facts that one step sets. */
  readonly stepFactsBytesMax: number;
  /** A subagent's result without its output. It consists mainly of the subagent's facts, as JSON. */
  readonly subagentResultBytesMax: number;

  /** How much of a tool's arguments the question of an approval shows. */
  readonly approvalTextLengthMax: number;
  /** How much of the arguments is stored with an approval. */
  readonly approvalArgumentsBytesMax: number;
  /** A reviewer can't edit longer arguments. */
  readonly editableArgumentsLengthMax: number;

  /** The inputs and results of all calls that a score gets. Older calls are left out. */
  readonly scoredCallsLengthMax: number;
  /** If set, a score gets only this much of each result, and no result that is stored in chunks. */
  readonly scoredResultLengthMax: number | undefined;

  /** The earlier messages that a chat imports. */
  readonly chatImportBytesMax: number;
  /** Whether an import leaves long texts and values whole, as long as all messages fit. */
  readonly importsWholeValues: boolean;
  /** The large texts of the tasks that an A2A message refers to. Further ones are shortened. */
  readonly referencedTextsBytesMax: number;
}

export const CURRENT_SIZE_LIMITS: SizeLimits = {
  combinedRequestBytesMax: undefined,
  signalBytesMax: VALUE_BYTES_MAX,
  answerBytesMax: VALUE_BYTES_MAX,
  countsTextAnswerAsJson: false,
  chatReplyBytesMax: VALUE_BYTES_MAX,
  stepFactsBytesMax: FACTS_BYTES_MAX,
  subagentResultBytesMax: 2 * FACTS_BYTES_MAX,
  approvalTextLengthMax: Number.POSITIVE_INFINITY,
  approvalArgumentsBytesMax: Number.POSITIVE_INFINITY,
  editableArgumentsLengthMax: Number.POSITIVE_INFINITY,
  scoredCallsLengthMax: VALUE_BYTES_MAX,
  scoredResultLengthMax: undefined,
  // A message counts twice: as its page shows it, and as a model gets it. Both are JSON in JSON.
  chatImportBytesMax: 3 * VALUE_BYTES_MAX,
  importsWholeValues: true,
  // The rest of the history's limit is left for the small texts.
  referencedTextsBytesMax: VALUE_BYTES_MAX - INLINE_BODY_BYTES_MAX,
};

/** For teams with `defaults` before "0.8", and for teams without `defaults`. */
export const OLDER_SIZE_LIMITS: SizeLimits = {
  combinedRequestBytesMax: INLINE_BODY_BYTES_MAX,
  signalBytesMax: SIGNAL_BYTES_MAX,
  answerBytesMax: INLINE_BODY_BYTES_MAX,
  countsTextAnswerAsJson: true,
  chatReplyBytesMax: 3 * INLINE_BODY_BYTES_MAX,
  stepFactsBytesMax: INLINE_BODY_BYTES_MAX,
  subagentResultBytesMax: INLINE_BODY_BYTES_MAX,
  approvalTextLengthMax: 2_000,
  approvalArgumentsBytesMax: INPUT_SHOWN_BYTES_MAX,
  editableArgumentsLengthMax: ARGUMENTS_LENGTH_MAX,
  scoredCallsLengthMax: 48_000,
  scoredResultLengthMax: 8_000,
  chatImportBytesMax: CHAT_IMPORT_BYTES_MAX,
  importsWholeValues: false,
  referencedTextsBytesMax: 0,
};

export function getSizeLimits(_unused?: unknown): SizeLimits {
  return CURRENT_SIZE_LIMITS;
}
