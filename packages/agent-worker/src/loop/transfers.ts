/** With `routing.transfers`, an agent that the text chose can hand off to the others. */
import { limits, ROUTING_AGENT, TOOL_PREFIX, TRANSFER } from "@triad/protocol";
import { findSharedJobs, takersOf } from "@triad/protocol/meaning";
import type { AgentDefinition } from "../authoring/definition.ts";
import type { RoundContext, ToolSet } from "./round-context.ts";

/** In a larger team, only the agents that are nearest to the message are offered. */
const OFFERED_MAX = 16;

/** The agents keep the team's order, so that a provider can cache the request. */
export function addTransfers(
  { agent, team, dispatch }: RoundContext,
  ownTools: ToolSet,
): AgentDefinition {
  if (dispatch.transfers === undefined) return agent;
  const { nearest } = dispatch.transfers;
  const fallback = team.get(ROUTING_AGENT)?.routing?.fallback;
  const takers = takersOf([...team.values()], undefined);
  const offered = takers.filter(
    ({ name }) => takers.length <= OFFERED_MAX || [...nearest, fallback, agent.name].includes(name),
  );
  const jobs = findSharedJobs(offered);
  const findJob = (name: string): string => jobs.get(name) ?? name;
  const canNameTool = (tool: string): boolean =>
    (TOOL_PREFIX + tool).length <= limits.NAME_LENGTH_MAX && !Object.hasOwn(ownTools, tool);
  const others = offered
    .map(({ name }) => name)
    .filter((name) => findJob(name) !== findJob(agent.name) && canNameTool(TRANSFER + name));
  return { ...agent, handoffs: [...new Set([...(agent.handoffs ?? []), ...others])] };
}
