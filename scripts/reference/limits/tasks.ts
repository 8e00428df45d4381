/** The limits of tasks, memory, routing, files, workspaces, scores and tenants. */
import { FILES_MAX as SKILL_FILES_MAX } from "../../../packages/agent-worker/src/authoring/agent-skills.ts";
import { RETRY as SCORE_RETRY } from "../../../packages/agent-worker/src/authoring/scores/score-fields.ts";
import { GRAPHICS } from "../../../packages/agent-worker/src/documents/pdf/pdf.ts";
import { PIXELS_MAX } from "../../../packages/agent-worker/src/documents/picture.ts";
import { CONVERSION, MIB } from "../../../packages/agent-worker/src/files/conversion.ts";
import { REQUEST_BYTES_MAX } from "../../../packages/agent-worker/src/files/file-readings.ts";
import { OFFERED_MAX } from "../../../packages/agent-worker/src/loop/transfers.ts";
import { TEXT_BYTES_MAX } from "../../../packages/agent-worker/src/models/shown-files.ts";
import { PYTHON_FILE_BYTES_MAX } from "../../../packages/agent-worker/src/shell/python-main.ts";
import { LIMITS as SHELL } from "../../../packages/agent-worker/src/shell/simulated-shell.ts";
import { COMPARED_MAX } from "../../../packages/agent-worker/src/steps/text-meaning.ts";
import { OUTPUT_LENGTH_MAX } from "../../../packages/agent-worker/src/workspace/shell.ts";
import { SHOWN_LENGTH_MAX } from "../../../packages/agent-worker/src/workspace/workspace-tools.ts";
import { HELD_REQUESTS_MAX } from "../../../packages/coordinator/src/api/http/http-limits.ts";
import { VIEWERS_MAX } from "../../../packages/coordinator/src/api/reads/live-feed.ts";
import { PROMPTS_READ_MAX } from "../../../packages/coordinator/src/leader/router/meaning-match.ts";
import { REPLACED_MAX } from "../../../packages/coordinator/src/rules/state/features/background/replaced.ts";
import { STARTS_MAX } from "../../../packages/coordinator/src/rules/state/features/background/start-background.ts";
import { USER_SHARE } from "../../../packages/coordinator/src/rules/state/features/files/files.ts";
import { TRANSFERS_MAX } from "../../../packages/coordinator/src/rules/state/learning/transfers.ts";
import { CUSTOMER_MAX } from "../../../packages/coordinator/src/rules/variants/evidence.ts";
import { whole } from "../../../packages/protocol/src/display/figures.ts";
import * as limits from "../../../packages/protocol/src/limits.ts";
import { PROMPT_LENGTH_MAX } from "../../../packages/protocol/src/meaning/purposes.ts";
import { READ_LENGTH_MAX } from "../../../packages/protocol/src/meaning/text-vectors.ts";
import {
  SCORED_CALLS_MAX,
  SCORES_MAX,
  SCORINGS_OPEN_MAX,
  VARIANTS_MAX,
} from "../../../packages/protocol/src/team/score-names.ts";
import { type LimitRows, size, time } from "./units.ts";

export const TASK_LIMITS: LimitRows = {
  "an input, a history, a question or an answer ([Sizes](../agents/sizes.md))": `${size(limits.VALUE_BYTES_MAX)} each. A chat client's history is shortened instead`,
  "a long history that a client sends": `the newest ${limits.OBSERVATIONS_MAX - 1} messages keep their roles, and older ones are joined as text. \`observations\` are joined only above ${limits.HISTORY_PARTS_MAX}`,
  "facts of a conversation": `${size(limits.FACTS_BYTES_MAX)}, ${whole(limits.FACT_NAMES_MAX)} names`,
  "queued tasks of a conversation": whole(limits.CONVERSATION_QUEUE_MAX),
  "nested calls between agents": `${limits.CALL_DEPTH_MAX} levels`,
  "facts and errors that a step's subagents return": `${size(limits.EFFECTS_BYTES_MAX)} in total. Above that, a call throws, and its work is not undone. Outputs don't count`,
  "what a subagent remembers": `${limits.RECALLED_CALLS_MAX} calls among the caller's last ${limits.RECALL_SEARCH_EVENTS} events. Of these, it reads the newest ${limits.RECALLED_EVENTS_MAX} events or ${size(limits.RECALLED_BYTES_MAX)}`,
  "background tasks of one request": `${STARTS_MAX}, including those that they and their reports start`,
  "replaced background tasks that run again": `${REPLACED_MAX}. Further ones stay cancelled`,
  "members of an ensemble": whole(limits.ENSEMBLE_MAX),
  "a [signal](../agents/signals.md)": `${size(limits.VALUE_BYTES_MAX)} of JSON, and a name of ${limits.SIGNAL_NAME_LENGTH_MAX} characters`,
  "signals that have not expired": `${limits.SIGNALS_PER_NAME_MAX} of one name. A tenant may have ${whole(limits.SPACE_SIGNALS_MAX)} and ${size(limits.SPACE_SIGNAL_BYTES_MAX)}, and more if a task waits for them`,
  "facts of a user": size(limits.USER_FACTS_BYTES_MAX),
  "messages in a user's [memory](../agents/memory.md)": `the newest ${whole(limits.EXCHANGES_MAX)} or ${size(limits.EXCHANGES_BYTES_MAX)}, with the first ${whole(limits.REMEMBERED_LENGTH_MAX)} characters of each message and answer`,
  "`recall`": `compares the newest ${whole(COMPARED_MAX)} messages by meaning, and older ones only by their words`,
  "what the [router](../agents/routing.md) reads": `the first ${whole(PROMPT_LENGTH_MAX)} characters of a prompt, and the first and last ${whole(READ_LENGTH_MAX / 2)} of a message. Above ${whole(PROMPTS_READ_MAX)} agents, it reads prompts only with \`routing\``,
  "what the router remembers of an agent": `the last ${limits.RATINGS_MAX} ratings, ${limits.LESSONS_MAX} right texts and ${limits.LESSONS_MAX} wrong ones`,
  "examples and phrases for an embedding model": `${whole(limits.EMBEDDED_TEXTS_MAX)} in a team`,
  "agents that the routing model sees": `the best that fit into ${whole(limits.ROUTING_PROMPT_TOKENS_MAX)} tokens`,
  "transfers of a message": `${TRANSFERS_MAX}. Then its agent must answer. Above ${OFFERED_MAX} agents, only the best and the fallback are offered`,
  "a [file](../agents/files.md)": `${size(limits.FILE_BYTES_MAX)}, and ${time(limits.UPLOAD_MS)} for its upload. An upload is deleted if no task uses it within ${time(limits.UNUSED_FILE_MS)}`,
  "files of a message, and of an answer": `${limits.FILES_MAX} each`,
  "files of a tenant (`--file-mib`)": `${size(limits.SPACE_FILE_BYTES_DEFAULT)} by default. Requests above ${size(limits.INLINE_BODY_BYTES_MAX)} count too`,
  "files of a user (`userFileMib`)": `${USER_SHARE * 100} % of the tenant's limit by default`,
  "files that a model sees": `the newest ${limits.FILES_MAX} to ${2 * limits.FILES_MAX}, with ${size(REQUEST_BYTES_MAX)} of images and PDFs. It gets a note for the others`,
  "text of a file in a model's request": `${size(TEXT_BYTES_MAX)}, or less if several long files share \`contextTokens\`. \`read_file\` has the rest`,
  "an image for a model": `${whole(CONVERSION.sideMax)} pixels a side, and ${size(CONVERSION.pictureBytesMax)}. One of up to ${whole(PIXELS_MAX)} pixels is scaled, or split into up to ${CONVERSION.picturesMax} images`,
  "the conversion of a document or an image": `a file of ${size(CONVERSION.bytesMax)}, ${size(CONVERSION.unpackedBytesMax)} unpacked, ${whole(CONVERSION.textLengthMax)} characters, ${time(CONVERSION.timeMs)} and ${size(CONVERSION.memoryMib * MIB)} of memory. Above that, the model gets a note`,
  "images, struck text and symbol fonts in the text of a PDF": `recognized on the first ${GRAPHICS.pagesMax} pages, or on fewer if those take ${time(GRAPHICS.processorMsMax)}`,
  "a [workspace](../agents/workspace.md)": `${size(limits.WORKSPACE_BYTES_MAX)}, ${whole(limits.WORKSPACE_FILES_MAX)} files and folders. Users' files count only once they are changed`,
  "a command of the simulated shell": `${time(SHELL.timeMs)} and ${size(SHELL.memoryMib * MIB)} of memory. Then it is stopped, and keeps no change. Python opens files of up to ${size(PYTHON_FILE_BYTES_MAX)}`,
  "output of a command": `${whole(OUTPUT_LENGTH_MAX)} characters. The model gets ${whole(SHOWN_LENGTH_MAX)}, from both ends`,
  "Agent Skills of an agent": `${size(limits.AGENT_SKILLS_BYTES_MAX)}, ${whole(SKILL_FILES_MAX)} files`,
  "[scores](../production/evals.md) of a team, and variants of an agent": `${SCORES_MAX} and ${VARIANTS_MAX}`,
  "computing a score": `${SCORE_RETRY.attempts} attempts of ${time(limits.TIMEOUT_MS_DEFAULT)}. Then the score has an \`error\`. It sees the last ${SCORED_CALLS_MAX} calls`,
  "ratings of one tenant or user in a comparison": `${CUSTOMER_MAX} conversations a day count`,
  "a task's recording for `triad replay`": size(limits.VIEW_BODIES_BYTES_MAX),
  "tasks that run or are queued": `${whole(limits.OPEN_TASKS_MAX)}, with ${size(limits.OPEN_TASK_BYTES_MAX)} of input in total. [Tenants share](../production/multi-tenancy.md#fair-scheduling) this limit and the next four`,
  "tasks that wait for a person, a signal or a time": whole(limits.RESTING_TASKS_MAX),
  "schedules, and API keys": `${whole(limits.SCHEDULES_MAX)} and ${whole(limits.ACCESS_KEYS_MAX)}`,
  "scores that wait to be computed": `${whole(SCORINGS_OPEN_MAX)}. Further ones are skipped with an \`error\``,
  "streams and waiting requests at a coordinator": whole(HELD_REQUESTS_MAX),
  "open dashboards of a tenant at a coordinator": whole(VIEWERS_MAX),
};
