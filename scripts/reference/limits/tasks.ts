import { whole } from "../../../packages/protocol/src/display/figures.ts";
import * as limits from "../../../packages/protocol/src/limits.ts";
import { type LimitRows, size } from "./units.ts";

export const TASK_LIMITS: LimitRows = {
  "an input, a history, a question or an answer ([Sizes](../agents/sizes.md))": `${size(limits.VALUE_BYTES_MAX)} each`,
  "a file": size(limits.FILE_BYTES_MAX),
  "files of a message, and of an answer": `${limits.FILES_MAX} each`,
  "a workspace": `${size(limits.WORKSPACE_BYTES_MAX)}, ${whole(limits.WORKSPACE_FILES_MAX)} files`,
  "facts of a user": size(limits.USER_FACTS_BYTES_MAX),
  "facts of a conversation": `${size(limits.FACTS_BYTES_MAX)}, ${whole(limits.FACT_NAMES_MAX)} names`,
  "a [signal](task-limits.md#signals)": `${size(limits.VALUE_BYTES_MAX)}. A name keeps ${limits.SIGNALS_PER_NAME_MAX}, and a tenant ${whole(limits.SPACE_SIGNALS_MAX)}`,
  "nested calls between agents": `${limits.CALL_DEPTH_MAX} levels`,
  "members of an ensemble": whole(limits.ENSEMBLE_MAX),
  "queued tasks of a conversation": whole(limits.CONVERSATION_QUEUE_MAX),
  "tasks that run or are queued": `${whole(limits.OPEN_TASKS_MAX)}, with ${size(limits.OPEN_TASK_BYTES_MAX)} of input in total. [Tenants share](tenant-limits.md#what-tenants-share) this limit and the next two`,
  "tasks that wait for a person, a signal or a time": whole(limits.RESTING_TASKS_MAX),
  schedules: whole(limits.SCHEDULES_MAX),
};
