/** A coordinator in memory, for tests of agents. It loads nothing of the network or the disk. */

export { buildChatAgentOrder } from "./api/requests/chat-agent-order.ts";
export { readChatAnswer } from "./api/views/chat-answer.ts";
export { recordingOf } from "./api/views/recording.ts";
export { placeHistory } from "./memory/given-history.ts";
export {
  type GivenEffect,
  type GivenEvent,
  type GivenStep,
  journalAfter,
  placeStep,
  startAgain,
} from "./memory/given-step.ts";
export { MemoryLeader, type Question, type TaskRequest } from "./memory/memory-leader.ts";
export { findReceivers } from "./memory/request-receivers.ts";
export type { TaskRecord } from "./rules/state/records/records.ts";
