/** The limits of agents, tools, models, steps and effects. */
import { ROUND_DEFAULTS } from "../../../packages/agent-worker/src/authoring/instructed-fields.ts";
import { whole } from "../../../packages/protocol/src/display/figures.ts";
import * as limits from "../../../packages/protocol/src/limits.ts";
import { type LimitRows, size, time } from "./units.ts";

export const AGENT_LIMITS: LimitRows = {
  "output of a step": size(limits.BODY_BYTES_MAX),
  "hand-offs of a task (`maxTransitions`)": `${limits.MAX_TRANSITIONS_DEFAULT} by default, at most ${whole(limits.MAX_TRANSITIONS_MAX)}`,
  "effects and calls of agents in a step": `${whole(limits.EFFECTS_MAX)} together`,
  "result of an effect": size(limits.BODY_BYTES_MAX),
  "agents of a team": whole(limits.AGENTS_MAX),
  "a model call, or a step without a result (the agent's `timeoutMs`)": `${time(ROUND_DEFAULTS.timeoutMs)} by default, at most ${time(limits.TIMEOUT_MS_MAX)}`,
  "a tool or an effect ([its own `timeoutMs`](../agents/workflows.md#time-limits))": `the agent's by default, at most ${time(limits.CALL_TIMEOUT_MS_MAX)}`,
};
