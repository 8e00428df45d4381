/**
 * Tests a new version's models with the control request. Only a refusal of the name or the key says
 * something about the version. An outage, a limit or spent credit would hit the old one too.
 */
import { randomInt } from "node:crypto";
import { getPool, messageOf, servesPool, TriadError } from "@triad/protocol";
import {
  type AgentDefinition,
  declaredModels,
  type TeamDefinition,
} from "../authoring/definition.ts";
import { getModelLabel } from "../authoring/model-label.ts";
import type { AnyModel } from "../authoring/turn.ts";
import { refusesNameOrKey } from "../core/failures/classify.ts";
import type { Model } from "../model.ts";
import { createTextRoute } from "./control-route.ts";

const MODEL_CHECK_MS = 20_000;

export interface ModelCheck {
  readonly labels: readonly string[];
  /** A worker may lack the keys of other pools. */
  readonly pools?: readonly string[];
}

interface CheckPorts {
  model(agent: AgentDefinition, other: AnyModel): Promise<Model>;
  readonly log: { warn(message: string): void };
}

interface ModelUse {
  readonly label: string;
  readonly model: AnyModel;
  readonly agent: AgentDefinition;
}

/** With fallbacks, variants and the judges of scores. A picked model is known only in a task. */
function listModelUses({ agents, scorer }: TeamDefinition): readonly ModelUse[] {
  const declaring = agents.concat(scorer ?? []).filter(({ pickModel }) => pickModel === undefined);
  return declaring.flatMap((agent) =>
    declaredModels({ agents: [agent] }).flatMap(({ model, modelObject, pickModel }) => {
      if (model === undefined || pickModel !== undefined) return [];
      return [{ label: getModelLabel(model), model: modelObject ?? model, agent }];
    }),
  );
}

export function listModelLabels(team: TeamDefinition): readonly string[] {
  return [...new Set(listModelUses(team).map(({ label }) => label))];
}

/** Returns why the version must stay out, if it must. */
export async function checkModels(
  team: TeamDefinition,
  check: ModelCheck,
  ports: CheckPorts,
): Promise<string | undefined> {
  const served = listModelUses(team).filter(({ agent }) => servesPool(check, getPool(agent)));
  const uses = check.labels.flatMap((label) => served.find((use) => use.label === label) ?? []);

  const refusals = await Promise.all(uses.map((use) => checkModel(use, ports)));
  return refusals.find((refusal) => refusal !== undefined);
}

async function checkModel(
  { label, model, agent }: ModelUse,
  ports: CheckPorts,
): Promise<string | undefined> {
  try {
    const { settings = {} } = agent;
    const route = createTextRoute(
      await ports.model(agent, model),
      settings.stream !== false,
      settings,
    );
    // The number keeps a gateway from answering out of its cache.
    await route?.send(`Reply with OK. (${randomInt(1e9)})`, AbortSignal.timeout(MODEL_CHECK_MS));
    return undefined;
  } catch (error) {
    const problem = `agent "${agent.name}": ${messageOf(error)}`;
    if (error instanceof TriadError && refusesNameOrKey(error)) return problem;

    ports.log.warn(`the check of ${label} has no clear result, so the rollout goes on: ${problem}`);
    return undefined;
  }
}
