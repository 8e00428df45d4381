/**
 * Lists the warnings about a team that is valid, but may not do what its author expects. They are
 * logged when the team starts.
 */
import { type Described, withoutTexts } from "@triad/protocol/meaning";
import type { AgentDefinition } from "./define.ts";
import { FREE, isFree, type Price } from "./models/price.ts";
import { formatNames, type JobAgent, listJobWarnings } from "./routing/job-warnings.ts";
import type { SkilledTeam } from "./routing/skill-names.ts";
import { type AgentSchemas, listSchemaWarnings } from "./schemas/schema-warnings.ts";

type Agent = JobAgent &
  AgentSchemas &
  Partial<Pick<AgentDefinition, "price" | "changes" | "ignoresTelemetry">>;

export function teamWarnings(team: SkilledTeam<Agent>): readonly string[] {
  const { agents } = team;
  return [
    ...listJobWarnings(team),
    ...textWarnings(agents),
    ...priceWarnings(agents),
    ...agents.flatMap(feeWarnings),
    ...agents.flatMap(agentWarnings),
  ];
}

/** A manifest has no tools or schemas, so a worker's thread asks for these itself. */
export function agentWarnings(agent: Agent): readonly string[] {
  const telemetry = `\`telemetry\` of agent "${agent.name}" has no effect. Triad makes its own traces: set OTEL_EXPORTER_OTLP_ENDPOINT`;
  return [...listSchemaWarnings(agent), ...(agent.ignoresTelemetry ? [telemetry] : [])];
}

const hasPrice = (price: Price | undefined): boolean => price !== undefined && !isFree(price);

function priceWarnings(agents: readonly Agent[]): readonly string[] {
  const changes = agents.flatMap((agent) =>
    hasPrice(agent.price) ? [...(agent.changes ?? [])] : [],
  );
  const unpricedVariants = new Set(
    changes.flatMap(([name, { price }]) => (price === FREE ? [name] : [])),
  );
  return [...unpricedVariants].map(
    (name) => `the variant "${name}" has a \`model\` but no \`price\`, so its calls count as free`,
  );
}

function feeWarnings({ name, price, tools = {} }: Agent): readonly string[] {
  const unpriced = Object.entries(hasPrice(price) ? tools : {}).filter(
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
