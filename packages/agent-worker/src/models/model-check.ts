/**
 * Tests the models of a new version of a team with a tiny request (a probe) before the version is
 * rolled out. With `defaults: "1.0"`, each model must respond, or fail with a transient error. With
 * "0.9", only a clearly rejected model name or API key stops the rollout.
 */
import { randomInt } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { getDefaults, getPool, messageOf, servesPool, TriadError } from "@triad/protocol";
import type { AgentDefinition, TeamDefinition } from "../authoring/definition.ts";
import { getModelLabel } from "../authoring/models/model-label.ts";
import type { AnyModel } from "../authoring/turn.ts";
import { isTransientRejection, refusesNameOrKey } from "../core/failures/classify.ts";
import type { Model } from "../model.ts";
import { createTextRoute } from "./probe-route.ts";

/** The timeout for all requests to one model together. */
const MODEL_CHECK_MS = 20_000;
/** The backoffs after a request that got no response, so that one lost connection decides nothing. */
const BACKOFFS_MS = [250, 1_000];

export interface ModelCheck {
  readonly labels: readonly string[];
  /** The pools whose agents are checked. A worker may lack the API keys of other pools. */
  readonly pools?: readonly string[];
}

interface CheckPorts {
  model(agent: AgentDefinition, other: AnyModel): Promise<Model>;
  readonly log: { warn(message: string): void };
}

interface ModelUse {
  readonly label: string;
  readonly model: AnyModel;
  /** With the changes of a variant or a score, if one of these uses the model. */
  readonly agent: AgentDefinition;
}

/**
 * Includes fallbacks, variants and the judges of scores. A model that is chosen for each request is
 * left out, because it is known only in a task.
 */
function listModelUses({ agents, scorer }: TeamDefinition): readonly ModelUse[] {
  const declaring = agents.concat(scorer ?? []).filter(({ pickModel }) => pickModel === undefined);
  return declaring.flatMap(listVariants).flatMap((agent) =>
    [agent, ...(agent.fallbacks ?? [])].flatMap(({ model, modelObject, pickModel }) => {
      if (model === undefined || pickModel !== undefined) return [];
      return [{ label: getModelLabel(model), model: modelObject ?? model, agent }];
    }),
  );
}

const listVariants = (agent: AgentDefinition): readonly AgentDefinition[] => [
  agent,
  ...[...(agent.changes?.values() ?? [])].map((change) => ({ ...agent, ...change })),
];

export function listModelLabels(team: TeamDefinition): readonly string[] {
  return [...new Set(listModelUses(team).map(({ label }) => label))];
}

/** Returns the reason why the version must not be rolled out, or undefined if there is none. */
export async function checkModels(
  team: TeamDefinition,
  check: ModelCheck,
  ports: CheckPorts,
): Promise<string | undefined> {
  const uses = listModelUses(team).filter(
    ({ label, agent }) => check.labels.includes(label) && servesPool(check, getPool(agent)),
  );
  // A model may accept the settings of one agent and reject those of another.
  const probes = Map.groupBy(uses, ({ label, agent }) => JSON.stringify([label, agent.settings]));
  const mustAnswer = getDefaults(team).verifiesDeployments;

  const refusals = await Promise.all(
    [...probes.values()].map(([use]) => checkModel(use as ModelUse, mustAnswer, ports)),
  );
  return refusals.find((refusal) => refusal !== undefined);
}

async function checkModel(
  use: ModelUse,
  mustAnswer: boolean,
  ports: CheckPorts,
): Promise<string | undefined> {
  const timeout = AbortSignal.timeout(MODEL_CHECK_MS);
  try {
    await sendProbe(use, mustAnswer ? BACKOFFS_MS : [], timeout, ports);
    return undefined;
  } catch (error) {
    const problem = `agent "${use.agent.name}": ${messageOf(error)}`;
    const isModelError = error instanceof TriadError;
    const isTransient = timeout.aborted || (isModelError && isTransientRejection(error));
    if (mustAnswer ? !isTransient : isModelError && refusesNameOrKey(error)) return problem;

    ports.log.warn(
      `the check of ${use.label} has no clear result, so the rollout goes on: ${problem}`,
    );
    return undefined;
  }
}

async function sendProbe(
  use: ModelUse,
  [backoffMs, ...laterBackoffs]: readonly number[],
  timeout: AbortSignal,
  ports: CheckPorts,
): Promise<void> {
  const { settings = {} } = use.agent;
  const route = createTextRoute(
    await ports.model(use.agent, use.model),
    settings.stream !== false,
    { ...settings, maxOutputTokens: settings.outputTokensMax },
  );
  try {
    // The random number keeps a gateway from responding out of its cache.
    await route?.send(`Reply with OK. (${randomInt(1e9)})`, timeout);
  } catch (error) {
    const { retryable, status } = error instanceof TriadError ? Object(error.details) : Object();
    const lacksResponse = retryable === true && typeof status !== "number";
    if (backoffMs === undefined || !lacksResponse) throw error;

    await sleep(backoffMs);
    await sendProbe(use, laterBackoffs, timeout, ports);
  }
}
