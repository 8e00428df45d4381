/** The limits of chats, of the protocols that serve a team, and of webhooks. */
import { INSTRUCTIONS_LENGTH_MAX } from "../../../packages/agent-worker/src/adapters/mcp/mcp-tools.ts";
import { IDLE_MAX } from "../../../packages/agent-worker/src/adapters/mcp/persistent-sessions.ts";
import { STOP_GRACE_MS } from "../../../packages/agent-worker/src/chat/answer-end.ts";
import { TRANSIENT_LENGTH_KEPT } from "../../../packages/agent-worker/src/chat/chat-output.ts";
import { RETRY_AFTER_STOP_MS } from "../../../packages/agent-worker/src/chat/effect-after-stop.ts";
import { AFTER_STOP_MS } from "../../../packages/agent-worker/src/steps/chat-abort.ts";
import { LENGTH_PER_MS } from "../../../packages/agent-worker/src/steps/emitted-text.ts";
import { REFERENCES_MAX } from "../../../packages/coordinator/src/protocols/a2a/messages.ts";
import {
  PAGES_READ,
  ROWS_READ,
} from "../../../packages/coordinator/src/protocols/a2a/task-list.ts";
import {
  LONG_POLL_MS,
  PAGE_MAX,
} from "../../../packages/coordinator/src/protocols/ai-sdk/stored/chats-adapter.ts";
import { OLDER_TASKS_MAX } from "../../../packages/coordinator/src/protocols/chats/earlier-task.ts";
import { PICTURE_BYTES_MAX } from "../../../packages/coordinator/src/protocols/openai/openai-adapter.ts";
import { AGENTS_SHOWN } from "../../../packages/coordinator/src/protocols/session/session.ts";
import {
  BACKOFF_MS_MAX,
  BACKOFF_MS_MIN,
  SENDING_MAX,
} from "../../../packages/coordinator/src/protocols/webhooks/address-queue.ts";
import { TEXT_BYTES_MAX } from "../../../packages/coordinator/src/protocols/webhooks/webhook-payload.ts";
import { RESPONSE_TIMEOUT_MS } from "../../../packages/coordinator/src/protocols/webhooks/webhooks.ts";
import { ANSWER_REUSE_MS } from "../../../packages/coordinator/src/rules/state/conversations/requests.ts";
import { ORIGINS_KEPT } from "../../../packages/coordinator/src/rules/state/tasks/repeats/call-index.ts";
import { CHAT_PIECES_MAX } from "../../../packages/protocol/src/commands/chat-agents.ts";
import { whole } from "../../../packages/protocol/src/display/figures.ts";
import * as limits from "../../../packages/protocol/src/limits.ts";
import { type LimitRows, size, time } from "./units.ts";

export const CHAT_LIMITS: LimitRows = {
  "the JSON of any request": `${whole(limits.REQUEST_VALUES_MAX)} values and field names, ${whole(limits.REQUEST_FIELDS_MAX)} fields in one object, ${limits.REQUEST_DEPTH_MAX} levels`,
  "a request of a chat client, with its files": `${size(limits.CHAT_BODY_BYTES_MAX)}, or ${size(limits.VALUE_REQUEST_BYTES_MAX)} over NATS`,
  "the id of a chat or a message": `${whole(limits.CHAT_ID_LENGTH_MAX)} characters`,
  "the name of a signed-in user": `${limits.NAME_LENGTH_MAX} characters`,
  "transient data parts of a step": `${whole(LENGTH_PER_MS * 1_000)} characters a second. Further parts are dropped`,
  "a stored chat": `${limits.CHAT_BRANCHES_MAX} branches, a title of ${limits.CHAT_TITLE_LENGTH_MAX} characters, and ${size(limits.CHAT_FORM_BYTES_MAX)} of \`metadata\``,
  "a message of a stored chat, without its texts and files": size(limits.CHAT_FORM_BYTES_MAX),
  "typed answers to the questions of one task": size(limits.CHAT_REPLIES_BYTES_MAX),
  "an edit of a message": `cancels or reports up to ${limits.OTHER_VERSIONS_MAX} tasks, and takes back up to ${whole(limits.CHAT_FACT_CHANGES_MAX)} changes of facts`,
  "a page of chats, or of a chat's tasks (`limit`)": whole(PAGE_MAX),
  "the wait for a chat's change (`?since`), or for the undo before its deletion": `${time(LONG_POLL_MS)}. The deletion then gets 409`,
  "an imported chat": `the newest ${whole(limits.CHAT_IMPORT_EVENTS_MAX)} texts and calls, within about ${size(limits.VALUE_BYTES_MAX)}. A note says what is left out`,
  "a call's `input` in an export": `${size(limits.INPUT_SHOWN_BYTES_MAX)}. The whole arguments are in the \`output\` of the model's call`,
  "new or changed texts in the history of `streamChat`": `input guardrails check the newest ${limits.SHAPED_CHECKS_MAX}, and older ones are left out`,
  "what follows a changed message in that history": `${whole(limits.SHAPED_EVENTS_MAX)} texts and rounds, ${size(limits.SHAPED_BYTES_MAX)}`,
  "a request of `runChat`": `${whole(CHAT_PIECES_MAX - 1)} messages, and ${size(limits.VALUE_BYTES_MAX)} for \`body\` and the new message without its images`,
  "transient chunks of a chat agent's answer": `the first ${whole(TRANSIENT_LENGTH_KEPT)} characters are stored for \`chats.resume\``,
  "a chat agent after Stop": `${time(AFTER_STOP_MS)} for \`onFinish\`, and ${time(RETRY_AFTER_STOP_MS)} for an effect's own retries. A model call with an \`id\` and no tools, such as for a title, gets ${time(STOP_GRACE_MS)} unless it has \`turn.signal\``,
  "the history of an OpenAI client that begins a new conversation": `${size(limits.VALUE_BYTES_MAX)}. The oldest messages are left out`,
  "new conversations of such a chat with an id": `failed calls keep their idempotency keys across the last ${ORIGINS_KEPT}`,
  "stored tasks with the same history": `about ${whole(OLDER_TASKS_MAX)}. Beyond that, a chat without an id begins a new conversation`,
  "an image in the Responses API": `${size(PICTURE_BYTES_MAX)}. A larger one is left out`,
  "a repeated OpenAI or MCP request after a closed connection": `gets the same task until ${time(ANSWER_REUSE_MS)} after its end`,
  "agents in an A2A card, or in the MCP tool `ask`": `the first ${AGENTS_SHOWN} are listed`,
  "A2A's `referenceTaskIds`": `${REFERENCES_MAX} tasks`,
  "A2A's `ListTasks`": `sorts and counts ${whole(PAGES_READ * ROWS_READ)} tasks at a time`,
  "instructions of an MCP server": `the model gets the first ${whole(INSTRUCTIONS_LENGTH_MAX)} characters`,
  "idle MCP sessions of a thread": `${IDLE_MAX.command} commands and ${IDLE_MAX.url} connections. The oldest are closed`,
  "addresses in `TRIAD_WEBHOOKS`": whole(limits.WEBHOOKS_MAX),
  "a task in a webhook": `an output above ${size(TEXT_BYTES_MAX)} is left out, and an input above ${size(limits.INLINE_BODY_BYTES_MAX)} is truncated`,
  "`replyTo`": `${whole(limits.REPLY_TO_LENGTH_MAX)} characters`,
  "requests to a webhook's address": `${SENDING_MAX} at a time for each tenant, with a timeout of ${time(RESPONSE_TIMEOUT_MS)}. The backoff grows from ${time(BACKOFF_MS_MIN)} to ${time(BACKOFF_MS_MAX)}, or follows \`Retry-After\``,
  "undelivered webhook messages": `the latest ${whole(limits.NOTICES_KEPT)} of each tenant are kept, until their tasks are removed`,
};
