/** Generates the manual's table of limits from the constants that enforce them. */

import { ROUND_DEFAULTS } from "../../packages/agent-worker/src/authoring/instructed-fields.ts";
import { whole } from "../../packages/protocol/src/display/figures.ts";
import * as limits from "../../packages/protocol/src/limits.ts";
import { table } from "./markdown.ts";

const KIB = 1024;
const MIB = 1024 * KIB;

const size = (bytes: number): string =>
  bytes >= MIB ? `${bytes / MIB} MiB` : `${bytes / KIB} KiB`;
const seconds = (ms: number): string => `${whole(ms / 1000)} s`;

const ROWS: Readonly<Record<string, string>> = {
  "an input, a history, a question or an answer ([Sizes](../agents/sizes.md))": `${size(limits.VALUE_BYTES_MAX)} each`,
  "output of a step": size(limits.BODY_BYTES_MAX),
  "a file": size(limits.FILE_BYTES_MAX),
  "files of a message, and of an answer": `${limits.FILES_MAX} each`,
  "a request of a chat client, with its files": size(limits.CHAT_BODY_BYTES_MAX),
  "the JSON of any request": `${whole(limits.REQUEST_VALUES_MAX)} values and field names, ${whole(limits.REQUEST_FIELDS_MAX)} fields in one object, ${limits.REQUEST_DEPTH_MAX} levels`,
  "a workspace": `${size(limits.WORKSPACE_BYTES_MAX)}, ${whole(limits.WORKSPACE_FILES_MAX)} files`,
  "facts of a user": size(limits.USER_FACTS_BYTES_MAX),
  "facts of a conversation": `${size(limits.FACTS_BYTES_MAX)}, ${whole(limits.FACT_NAMES_MAX)} names`,
  "hand-offs of a task (`maxTransitions`)": `${limits.MAX_TRANSITIONS_DEFAULT} by default, at most ${whole(limits.MAX_TRANSITIONS_MAX)}`,
  "effects and calls of agents in a step": `${whole(limits.EFFECTS_MAX)} together`,
  "result of an effect": size(limits.BODY_BYTES_MAX),
  "a [signal](task-limits.md#signals)": `${size(limits.VALUE_BYTES_MAX)}. A name keeps ${limits.SIGNALS_PER_NAME_MAX}, and a tenant ${whole(limits.SPACE_SIGNALS_MAX)}`,
  "nested calls between agents": `${limits.CALL_DEPTH_MAX} levels`,
  "agents of a team": whole(limits.AGENTS_MAX),
  "pools of a team": whole(limits.POOLS_MAX),
  "members of an ensemble": whole(limits.ENSEMBLE_MAX),
  "a model call, or a step without a result (the agent's `timeoutMs`)": `${seconds(ROUND_DEFAULTS.timeoutMs)} by default, at most ${seconds(limits.TIMEOUT_MS_MAX)}`,
  "a tool or an effect ([its own `timeoutMs`](../agents/workflows.md#time-limits))": `the agent's by default, at most ${seconds(limits.CALL_TIMEOUT_MS_MAX)}`,
  "queued tasks of a conversation": whole(limits.CONVERSATION_QUEUE_MAX),
  "tasks that run or are queued": `${whole(limits.OPEN_TASKS_MAX)}, with ${size(limits.OPEN_TASK_BYTES_MAX)} of input in total. [Tenants share](tenant-limits.md#what-tenants-share) this limit and the next two`,
  "tasks that wait for a person, a signal or a time": whole(limits.RESTING_TASKS_MAX),
  schedules: whole(limits.SCHEDULES_MAX),
};

export function formatLimits(): string {
  return table(["what", "limit"], Object.entries(ROWS));
}
