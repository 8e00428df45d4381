/** The limits of agents, tools, models, steps, effects and actors. */
import { PAUSE_MS } from "../../../packages/agent-worker/src/adapters/live-pace.ts";
import { LIST_WITHIN_MS } from "../../../packages/agent-worker/src/adapters/mcp/last-lists.ts";
import {
  REPEATS_MAX_DEFAULT,
  ROUND_DEFAULTS,
  ROUNDS_MAX,
} from "../../../packages/agent-worker/src/authoring/instructed-fields.ts";
import { MODELS_MAX } from "../../../packages/agent-worker/src/authoring/models/model-fields.ts";
import { PROMPT_TOKENS_DEFAULT } from "../../../packages/agent-worker/src/core/view/render-prompt.ts";
import { FIELDS_LENGTH_MAX } from "../../../packages/agent-worker/src/effects/errors/thrown-error.ts";
import { MODEL_CALLS_MAX_DEFAULT } from "../../../packages/agent-worker/src/effects/journal/effect-journal.ts";
import { LENGTH_MAX as TOOL_NAME_LENGTH_MAX } from "../../../packages/agent-worker/src/effects/tool-names.ts";
import { ROUNDS_DEFAULT } from "../../../packages/agent-worker/src/loop/generate.ts";
import {
  FOUND_TOOLS_KEPT,
  HOOK_RESULT_LENGTH_MAX,
} from "../../../packages/agent-worker/src/loop/round-messages.ts";
import { FILE_TOKENS } from "../../../packages/agent-worker/src/models/output-size.ts";
import { PROBES_PER_MINUTE } from "../../../packages/agent-worker/src/models/probes.ts";
import { OUTAGE_WAIT_MS_DEFAULT } from "../../../packages/agent-worker/src/steps/turn/turn-base.ts";
import { KEY_LENGTH_MAX } from "../../../packages/agent-worker/src/tools/call-limits.ts";
import { SHOWN_LENGTH_MAX } from "../../../packages/protocol/src/conversation/transcript.ts";
import { whole } from "../../../packages/protocol/src/display/figures.ts";
import * as limits from "../../../packages/protocol/src/limits.ts";
import { RUNTIME_CONTEXT_BYTES_MAX } from "../../../packages/protocol/src/tasks/runtime-context.ts";
import { type LimitRows, size, time } from "./units.ts";

export const AGENT_LIMITS: LimitRows = {
  "agents of a team": whole(limits.AGENTS_MAX),
  "rounds of a task (`roundsMax`)": `${limits.ROUNDS_MAX_DEFAULT} by default, at most ${whole(ROUNDS_MAX)}. In the last one, the model must answer`,
  "rounds in a row that repeat earlier ones (`repeatsMax`)": `${REPEATS_MAX_DEFAULT} by default. Then the model must answer`,
  "rounds of one `turn.generate` (`roundsMax`)": `${ROUNDS_DEFAULT} by default`,
  "hand-offs of a task (`maxTransitions`)": `${limits.MAX_TRANSITIONS_DEFAULT} by default, at most ${whole(limits.MAX_TRANSITIONS_MAX)}`,
  "effects and calls of agents in a step or a round": `${whole(limits.EFFECTS_MAX)} together`,
  "model calls in a step (`modelCallsMax`)": `${whole(MODEL_CALLS_MAX_DEFAULT)} by default`,
  "steps of an agent on one worker (`concurrency`)": `${whole(ROUND_DEFAULTS.concurrency)}, or by default ${limits.CONCURRENCY_DEFAULT} with your own \`step\`. Further tasks wait`,
  "a model call, or a step without a result (the agent's `timeoutMs`)": `${time(ROUND_DEFAULTS.timeoutMs)} by default, at most ${time(limits.TIMEOUT_MS_MAX)}`,
  "a tool or an effect ([its own `timeoutMs`](../agents/workflows.md#time-limits))": `the agent's by default, at most ${time(limits.CALL_TIMEOUT_MS_MAX)}`,
  "the wait for an unavailable service (`outageWaitMs`)": `${time(OUTAGE_WAIT_MS_DEFAULT)} by default, at most ${time(limits.OUTAGE_WAIT_MS_MAX)}`,
  "the wait for an MCP server's list of tools": `${time(LIST_WITHIN_MS)}. Then the last known list is used, if there is one`,
  "`retry`": `${limits.RETRY_ATTEMPTS_MAX} attempts, and a backoff of ${time(limits.RETRY_BACKOFF_MS_MAX)}`,
  "tokens of a request (`contextTokens`)": `${whole(PROMPT_TOKENS_DEFAULT)} by default. A longer history is summarized. An image counts as ${whole(FILE_TOKENS)}`,
  "models in a list of fallbacks": whole(MODELS_MAX),
  "[probes](../agents/outages-and-errors.md#probes) of a model": `${PROBES_PER_MINUTE} a minute in the cluster`,
  "chunks of a streamed answer": `one every ${time(PAUSE_MS.least)}, or every ${time(PAUSE_MS.most)} if a thread has ${PAUSE_MS.most / PAUSE_MS.perStream} streams. Tokens are joined`,
  "text of an interrupted answer that stays in the conversation": `the first ${whole(SHOWN_LENGTH_MAX)} characters`,
  "output of a step": `${size(limits.BODY_BYTES_MAX)}. Above ${size(limits.INLINE_BODY_BYTES_MAX)}, \`turn.transcript\` has its beginning, and \`turn.read\` all of it`,
  "result of an effect": size(limits.BODY_BYTES_MAX),
  "own fields of a recorded error": `${whole(FIELDS_LENGTH_MAX)} characters of JSON. Further fields are left out`,
  "a tool's result in the `steps` of a hook": `${whole(HOOK_RESULT_LENGTH_MAX)} characters. Of a longer one, later rounds see what the model got`,
  "input of a call in the dashboard and in `client.step`": `the first ${size(limits.INPUT_SHOWN_BYTES_MAX)}`,
  "name of a tool": `${TOOL_NAME_LENGTH_MAX} characters. A longer one is shortened, also for \`stopWhen\``,
  "name and `id` of an effect, and `limits.key`": `${limits.NAME_LENGTH_MAX}, ${limits.KEY_LENGTH_MAX} and ${KEY_LENGTH_MAX} characters`,
  "found tools that a model keeps after a summary": `the last ${FOUND_TOOLS_KEPT}`,
  "choices of a question": `${limits.CHOICES_MAX}, of ${limits.CHOICE_LENGTH_MAX} characters each`,
  "schema of an approval's arguments": `${size(limits.ANSWER_SCHEMA_BYTES_MAX)}. Above that, \`waitingFor\` has no \`tool\``,
  "reason for a refused call": `${whole(limits.REASON_LENGTH_MAX)} characters`,
  "`runtimeContext`": `${size(RUNTIME_CONTEXT_BYTES_MAX)} of JSON`,
  "an actor": `a state of ${size(limits.FACTS_BYTES_MAX)}, a key of ${limits.ACTOR_KEY_LENGTH_MAX} characters, ${whole(limits.ACTOR_QUEUE_MAX)} queued messages`,
  "timers of an actor or a conversation": `${limits.TIMERS_MAX}, with intervals of at least ${time(limits.TIMER_INTERVAL_MS_MIN)}`,
  "messages that a step sends to actors": `${limits.SENDS_MAX}. With its timers, they may have ${size(limits.INLINE_BODY_BYTES_MAX)}`,
};
