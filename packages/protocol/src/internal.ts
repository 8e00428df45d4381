/**
 * Names that only Triad's own packages share. They may change in any release. A new name belongs
 * here, unless users need it: what `index.ts` exports is promised for ever.
 */

export {
  type PendingRequest,
  type StepRead,
  stepReadSchema,
  type WaitingStep,
  type WaitingStepPage,
} from "./api/waiting-steps.ts";
export {
  type CalledUsage,
  CHAT_ANSWER_NOTE,
  CHAT_APPROVALS_MAX,
  CHAT_END_NOTE,
  CHAT_PIECES_MAX,
  CHATS_KEPT_BYTES_MAX,
  type ChatAgentRequest,
  type ChatApproval,
  type ChatSpan,
  type ChatStopped,
  nameApproval,
  STOP_REPORT_MS,
  TOOL_CHUNKS_FIELD,
} from "./commands/chat-agents.ts";
export {
  type CancelBackground,
  START_KEYS_MAX,
  type StartBackground,
} from "./commands/effect-commands.ts";
export type { FreeKey } from "./commands/free-key.ts";
export {
  carriesResult,
  JOINED_RESULT_LEVEL,
  joinResult,
  replyToResult,
  splitResult,
} from "./commands/joined-result.ts";
export { PACK_BYTES_MAX } from "./commands/large-values.ts";
export { STRIKES_TO_BLAME, type Suspicion } from "./commands/outages.ts";
export {
  INPUT_TEXT_LENGTH_MIN,
  SHARED_TEXTS_MAX,
  type StoreTexts,
} from "./commands/shared-texts.ts";
export type { UncheckedAgent } from "./commands/team-commands.ts";
export type { ChangedFacts, ToolEnded } from "./commands/tool-ended.ts";
export type { UserFactHistory } from "./commands/user-memory.ts";
export { createCallId, isUniqueCallId } from "./conversation/call-ids.ts";
export { escapeForgedTags, listOwnTags } from "./conversation/forged-tags.ts";
export {
  type EventRange,
  encodeMarker,
  HiddenEvents,
  type HistoryShape,
  omitHiddenEvents,
  readMarker,
  STEERED_TASKS_MAX,
} from "./conversation/hidden-events.ts";
export {
  OPEN_CALLS_MAX,
  type OpenCall,
  type OpenCallState,
} from "./conversation/interrupted-calls.ts";
export { findOmissions } from "./conversation/left-out.ts";
export { ANSWER_CHECK_NOTE, type AnswerVerdict } from "./conversation/message-check.ts";
export { escapeNoteTagsInJson } from "./conversation/notes.ts";
export {
  CALL_REPORT_START,
  OMITTED_CALLS_LENGTH_MAX,
  OMITTED_RANGES_MAX,
  type OmittedCalls,
  type OmittedCallsQuery,
} from "./conversation/omitted-calls.ts";
export { isReadersRound } from "./conversation/prompt.ts";
export { hasThoughts } from "./conversation/refused-thoughts.ts";
export { insertMemoryNotes, type MemoryNote } from "./conversation/selection.ts";
export type { AnyLivePart, InputPiece } from "./conversation/shown.ts";
export { listUiApprovals, type UiApproval } from "./conversation/ui-approvals.ts";
export { describeWorkerState, listFaults } from "./display/cluster-text.ts";
export { answererWords } from "./display/effect-text.ts";
export { isRetriedCall } from "./display/failed-calls.ts";
export { isCostUnknown, sumUsage } from "./display/figures.ts";
export { formatPath, listFields, parseObject, summarizeJson } from "./display/json-fields.ts";
export {
  type DiffLine,
  describeRedo,
  describeStopQuestion,
  diffStop,
  NO_RECORDED_DIFFERENCE,
} from "./display/stop-diff.ts";
export { labelInput } from "./display/task-input.ts";
export {
  type Branch,
  countOwnFailures,
  linkRows,
  listLines,
  listMarks,
  type TreeLine,
} from "./display/tree-lines.ts";
export { expandLinks } from "./display/tree-links.ts";
export { expandTries } from "./display/tree-tries.ts";
export {
  BUSY_LEADER_MS,
  NEW_TASK_WAIT_MS_MAX,
  OUTAGE_ATTEMPTS,
  OUTAGE_BACKOFF_MS,
  SEEN_QUESTIONS_MAX,
  TEMPORARY_CHAT_MS,
} from "./internal-limits.ts";
export { type Described, describeDeclaredJob } from "./meaning/purposes.ts";
export { REFUSAL_MESSAGE, RefusalWatch } from "./nats/refusal-watch.ts";
export { startCacheSweeps } from "./runtime/cache-sweeps.ts";
export {
  CACHE_IDLE_MS,
  CACHE_SWEEP_MS,
  ExpiringMap,
  onCacheSweep,
  sweepCaches,
} from "./runtime/expiring-map.ts";
export { IDS } from "./runtime/id-source.ts";
export {
  DOCUMENT_PACKAGES,
  formatInstallCommand,
  OPTIONAL_VERSIONS,
  type OptionalPackage,
  S3_PACKAGES,
  TRACE_PACKAGES,
} from "./runtime/optional-packages.ts";
export { CALL_STATES, type CallState, describeState } from "./tasks/call-state.ts";
export {
  DRAW_RUNS_MAX,
  type DrawRun,
  PATCHED_NOTE,
  readShortVersion,
  SHORT_VERSION_LENGTH,
  type TaskPatches,
} from "./tasks/code-changes.ts";
export { PICKED_MODEL, SHOW_CALLS_NOTE, writeApprovalQuestion } from "./tasks/effect-kinds.ts";
export { type ErrorKind, FAILED_VERDICT, isFailedVerdict, UNDO_BY_HAND } from "./tasks/effects.ts";
export { blamesCustomer, forbidsRetry } from "./tasks/error-marks.ts";
export { digestFact, type FactRead, formatFactNames } from "./tasks/fact-reads.ts";
export { getField, isSameJson, isWorkspaceFact } from "./tasks/fact-values.ts";
export type { Fence } from "./tasks/fence.ts";
export {
  HANDOFF_INPUT_NOTE,
  type InputSource,
  isInputNote,
  PARSED_INPUT_NOTE,
} from "./tasks/input-notes.ts";
export {
  addTry,
  classifyTry,
  type FailedTry,
  hasUnclearRequest,
  isRefusal,
  isUnclear,
  type KeyNote,
  type KeyUse,
  WRITE_LENGTH_MAX,
  WRITES_KEPT,
  type WritingRequest,
} from "./tasks/key-rule.ts";
export { INPUT_COLUMN_PREFIX } from "./tasks/object-input.ts";
export { isQuestionOutcome } from "./tasks/question-outcome.ts";
export { splitContextKeys } from "./tasks/runtime-context.ts";
export { isKeyService, nameKeyService, nameService } from "./tasks/service-name.ts";
export { isPlainObject } from "./text/json.ts";
export { findStringEnd } from "./text/json-string.ts";
export { findLikelyName, isTypo, suggestAgent, suggestOption } from "./text/typo.ts";
export { BUSY_WINDOW_MS, BusyRatio } from "./time/busy-ratio.ts";
export type { Clock, NextPass } from "./time/clock.ts";
export { NodeClock } from "./time/node-clock.ts";
export { parseStart, START_FORMS, type Start, type TimePorts } from "./time/start-at.ts";
export { pickOwnHeaders } from "./wire/own-headers.ts";
