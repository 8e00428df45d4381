/** Re-exports renamed functions and types under the names that earlier releases have exported. */

export { encodeRound as roundText } from "../compat/stored-round.ts";
export {
  type DecodedEvent as SaidEntry,
  decodeEvent as messagesOf,
} from "../conversation/event-messages.ts";
export { findLeftOutParts as leftOutParts } from "../conversation/left-out.ts";
export {
  createToolOutput as outputOf,
  findParts as partsIn,
  joinTextParts as textIn,
} from "../conversation/message.ts";
export { createNote as note, escapeNoteTags as escaped } from "../conversation/notes.ts";
export {
  markPrivateParts as withMemoryOf,
  redactForUser as entriesFor,
} from "../conversation/private-parts.ts";
export { getSummary as summaryOf, renderEvents as piecesOf } from "../conversation/prompt.ts";
export { renderOwnRound as ownForm } from "../conversation/round-forms.ts";
export {
  buildPrompt as promptOf,
  findNewestSummary as newestSummary,
  renderOpening as openingOf,
} from "../conversation/selection.ts";
export { extractThoughts as thoughtsIn } from "../conversation/shown.ts";
