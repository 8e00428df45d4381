/** A conversation as a list of messages, and what a model gets of it. */
export {
  ASK,
  CLUSTER_VOICE,
  holdsMessages,
  MESSAGES_LEVEL,
  messagesOf,
  REFUSED,
  releasedText,
  roundText,
  type SaidEntry,
  TRANSFER,
} from "./event-messages.ts";
export { fileLine, filesIn, splitAtFiles, withFileLines } from "./file-lines.ts";
export { leftOutParts } from "./left-out.ts";
export {
  type ConversationMessage,
  type LeftOut,
  type MessagePart,
  outputOf,
  partsIn,
  textIn,
} from "./message.ts";
export { escaped, note, type PromptMessage } from "./notes.ts";
export { entriesFor, hasPrivateCalls, withMemoryOf } from "./private-parts.ts";
export { isShared, type Piece, piecesOf, type Reader, summaryOf } from "./prompt.ts";
export {
  messagesOfRound,
  type ReleasedRound,
  type ReleasedText,
  releasedRound,
  releasedSummary,
} from "./released-round.ts";
export { isCompaction, ownForm } from "./round-forms.ts";
export { newestSummary, openingOf, promptOf, type Selection, SUM_UP } from "./selection.ts";
