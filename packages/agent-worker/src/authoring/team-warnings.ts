/**
 * Lists the warnings about a team that is valid, but may not do what its author expects. They are
 * logged when the team starts.
 */
import { type Described, withoutTexts } from "@triad/protocol/meaning";
import type { AgentDefinition } from "./define.ts";
import { declaredModels, type TeamDefinition } from "./definition.ts";
import { getModelLabel } from "./models/model-label.ts";
import { isFree } from "./models/price.ts";
import { formatNames, type JobAgent, listJobWarnings } from "./routing/job-warnings.ts";
import type { SkilledTeam } from "./routing/skill-names.ts";
import { type AgentSchemas, listSchemaWarnings } from "./schemas/schema-warnings.ts";

type Agent = JobAgent & AgentSchemas & Partial<Pick<AgentDefinition, "price" | "ignoresTelemetry">>;

export function teamWarnings(team: SkilledTeam<Agent>): readonly string[] {
  const { agents } = team;
  return [
    ...listJobWarnings(team),
    ...textWarnings(agents),
    ...agents.flatMap(feeWarnings),
    ...agents.flatMap(agentWarnings),
  ];
}

/** A manifest has no tools or schemas, so a worker's thread asks for these itself. */
export function agentWarnings(agent: Agent): readonly string[] {
  const telemetry = `\`telemetry\` of agent "${agent.name}" has no effect. Triad makes its own traces: set OTEL_EXPORTER_OTLP_ENDPOINT`;
  return [...listSchemaWarnings(agent), ...(agent.ignoresTelemetry ? [telemetry] : [])];
}

/** A manifest does not tell a missing price from a price of 0, so this needs the team itself. */
export function priceWarnings({ agents }: TeamDefinition): readonly string[] {
  // Judges are left out, because their cost counts against no budget.
  const models = [...declaredModels({ agents }), ...agents.flatMap((one) => one.embedding ?? [])];
  const labels = models.flatMap(({ model, price }) =>
    model === undefined || price !== undefined ? [] : getModelLabel(model),
  );
  if (labels.length === 0) return [];
  return [
    `these models have no \`price\`, so their cost is not counted, and a task under a budget can't call them: ${[...new Set(labels)].join(", ")}`,
  ];
}

function feeWarnings({ name, price, tools = {} }: Agent): readonly string[] {
  const unpriced = Object.entries(isFree(price) ? {} : tools).filter(
    ([tool, { type, execute }]) =>
      type === "provider" && execute === undefined && !Object.hasOwn(price?.usdPerCall ?? {}, tool),
  );
  return unpriced.map(
    ([tool]) =>
      `the provider runs the tool "${tool}" of agent "${name}", and may bill each call. Set \`price.usdPerCall.${tool}\`, to 0 if it is free`,
  );
}

function textWarnings(agents: readonly Described[]): readonly string[] {
  const unroutableAgents = withoutTexts(agents);
  if (unroutableAgents.length === 0) return [];
  return [
    `these agents have no \`examples\`, so the router does not choose them by a message's text: ${formatNames(unroutableAgents)}. ` +
      "They are reached by name or by skills. To route messages to one, give it `examples`",
  ];
}
