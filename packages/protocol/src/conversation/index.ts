/** The exports that represent a conversation as messages, and build a model's prompt from them. */

export { type ReleasedRound, releasedRound, releasedSummary } from "../stored/released-round.ts";
export { encodeRound } from "../stored/stored-round.ts";
export {
  CLUSTER_VOICE,
  type DecodedEvent,
  decodeEvent,
  REFUSED,
} from "./event-messages.ts";
export { fileLine, filesIn, splitAtFiles, withFileLines } from "./file-lines.ts";
export { findLeftOutParts } from "./left-out.ts";
export {
  ASK,
  type ConversationMessage,
  createToolOutput,
  findParts,
  type HookData,
  isPlainPart,
  joinTextParts,
  type LeftOut,
  type MessagePart,
  TRANSFER,
} from "./message.ts";
export {
  type CallMessage,
  type DecodedModelCall,
  type FinishReason,
  getCutShort,
  type ModelResponse,
  type ModelUsage,
  type ToolCall,
} from "./model-response.ts";
export { escapeNoteTags, type PromptMessage } from "./notes.ts";
export { hasPrivateCalls, markPrivateParts, redactForUser } from "./private-parts.ts";
export { getSummary, isShared, type Piece, renderEvents, truncateText } from "./prompt.ts";
export {
  decodeModelResponse,
  encodeModelResponse,
  type ModelAnswer,
} from "./recorded-response.ts";
export { isCompaction, renderOwnRound } from "./round-forms.ts";
export {
  buildPrompt,
  findNewestSummary,
  renderOpening,
  type Selection,
  SUM_UP,
} from "./selection.ts";
