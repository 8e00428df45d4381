/** Describes an agent's tools outside a task, for the model check of a deployment. */
import type { AgentDefinition } from "../authoring/definition.ts";
import type { Turn } from "../authoring/turn.ts";
import { shortenToolNames } from "../effects/tool-names.ts";
import { createAgentTools, createHandoffTools } from "../loop/agent-tools.ts";
import type { ToolSet } from "../loop/round-context.ts";
import { describeTransfers } from "../loop/transfer-input.ts";
import type { ToolSpec } from "../model.ts";
import { toToolSpecs } from "../models/generate-options.ts";
import { bindToolSearch, isDeferred } from "../tools/tool-search.ts";
import { withWorkspaceTools } from "../workspace/workspace-tools.ts";

/** Only a tool's `execute` reads the turn, and a description has no `execute`. */
const NO_TURN = undefined as unknown as Turn;

/**
 * The tools of the agent's first request, with those for hand-offs and subagents. Tools that a
 * function chooses for each task are left out.
 */
export async function listProbeTools(
  agent: AgentDefinition,
  team: ReadonlyMap<string, AgentDefinition>,
): Promise<readonly ToolSpec[]> {
  const context = { agent, team, loadHandoffInput: async () => "" };
  const tools: ToolSet = {
    ...bindToolSearch(shortenToolNames(withWorkspaceTools(agent.tools ?? {}, agent))),
    ...createAgentTools(agent, team, NO_TURN, () => undefined),
    ...createHandoffTools(context, await describeTransfers(context)),
  };
  return toToolSpecs(tools).filter(({ name }) => !isDeferred(tools[name]));
}
