/**
 * Tests the models of a new version of a team with a tiny request (a probe) before the version is
 * rolled out. Each model must respond, or fail with a transient error.
 *
 * A probe has the agent's settings and the descriptions of its tools, because a model may reject
 * either. No tool runs, and the response is discarded.
 */
import { getPool, messageOf, servesPool, TriadError } from "@triad/protocol";
import { IDS, type UncheckedAgent } from "@triad/protocol/internal";
import type { AgentDefinition, TeamDefinition } from "../authoring/definition.ts";
import type { AnyModel } from "../authoring/turn.ts";
import { CLOCK } from "../clock.ts";
import { isTransientRejection } from "../core/failures/classify.ts";
import type { Model, ModelRequest, ToolSpec } from "../model.ts";
import { createTextRoute, omitContent } from "../models/probe-route.ts";
import { hashSetup } from "../models/tool-size.ts";
import type { SdkPorts } from "../ports.ts";
import { listModelUses, type ModelUse } from "./model-uses.ts";
import { listProbeTools } from "./probe-tools.ts";

/** The timeout for all requests to one model together. */
export const MODEL_CHECK_MS = 20_000;
/** The backoffs after a request that got no response, so that one lost connection decides nothing. */
const BACKOFFS_MS = [250, 1_000];
/** A team may have thousands of agents, and each probe costs money. */
export const PROBES_PER_MODEL_MAX = 32;

export interface ModelCheck {
  readonly labels: readonly string[];
  /** The pools whose agents are checked. A worker may lack the API keys of other pools. */
  readonly pools?: readonly string[];
}

export interface ModelCheckResult {
  /** Why the version must not be rolled out. */
  readonly refusal?: string | undefined;
  readonly unchecked: readonly UncheckedAgent[];
}

interface CheckPorts {
  model(agent: AgentDefinition, other: AnyModel): Promise<Model>;
  readonly sdk: Pick<SdkPorts, "ask">;
  readonly log: { warn(message: string): void };
}

/** One request, which stands for all agents with the same model, settings and tools. */
interface Probe {
  readonly use: ModelUse;
  readonly tools: readonly ToolSpec[];
  readonly agents: string[];
}

export async function checkModels(
  team: TeamDefinition,
  check: ModelCheck,
  ports: CheckPorts,
): Promise<ModelCheckResult> {
  const uses = listModelUses(team).filter(
    ({ checkLabels, agent }) =>
      checkLabels.some((label) => check.labels.includes(label)) &&
      servesPool(check, getPool(agent)),
  );
  const { probes, unchecked } = await planProbes(team, uses);

  const results = await Promise.all(probes.map((probe) => checkModel(probe, ports)));
  return {
    refusal: results.find(({ refusal }) => refusal !== undefined)?.refusal,
    unchecked: [...unchecked, ...results.flatMap((result) => result.unchecked)],
  };
}

/** A model may accept the settings and tools of one agent, and reject those of another. */
async function planProbes(
  team: TeamDefinition,
  uses: readonly ModelUse[],
): Promise<{ readonly probes: readonly Probe[]; readonly unchecked: readonly UncheckedAgent[] }> {
  const agents = new Map(team.agents.map((agent) => [agent.name, agent]));
  const probesByModel = new Map<string, Map<string | undefined, Probe>>();
  const unchecked: UncheckedAgent[] = [];
  for (const use of uses) {
    const { name, settings, toolsOf } = use.agent;
    const leaveOut = (reason: string): void => void unchecked.push({ agent: name, reason });
    if (toolsOf !== undefined) leaveOut("a function chooses its tools, so they were not sent");
    const tools = await listProbeTools(use.agent, agents).catch((error: unknown) => {
      leaveOut(`its tools can't be described outside a task: ${messageOf(error)}`);
      return [];
    });

    const probes = probesByModel.get(use.label) ?? new Map<string | undefined, Probe>();
    probesByModel.set(use.label, probes);
    const setup = await hashSetup(tools, settings);
    const equal = probes.get(setup);
    if (equal !== undefined) equal.agents.push(name);
    else if (probes.size < PROBES_PER_MODEL_MAX) probes.set(setup, { use, tools, agents: [name] });
    else leaveOut(`its model has already got ${PROBES_PER_MODEL_MAX} requests for other agents`);
  }
  return { probes: [...probesByModel.values()].flatMap((all) => [...all.values()]), unchecked };
}

async function checkModel(probe: Probe, ports: CheckPorts): Promise<ModelCheckResult> {
  const { agent, label } = probe.use;
  const timeout = CLOCK.timeoutSignal(MODEL_CHECK_MS);
  try {
    await sendProbe(probe, BACKOFFS_MS, timeout, ports);
    return { unchecked: [] };
  } catch (error) {
    const problem = `agent "${agent.name}": ${messageOf(error)}`;
    const isTransient =
      timeout.aborted || (error instanceof TriadError && isTransientRejection(error));
    if (!isTransient) return { refusal: problem, unchecked: [] };

    ports.log.warn(
      `the check of ${label} has no clear result, so the rollout continues: ${problem}`,
    );
    const reason = `the check had no clear result: ${messageOf(error)}`;
    return { unchecked: probe.agents.map((name) => ({ agent: name, reason })) };
  }
}

async function sendProbe(
  probe: Probe,
  [backoffMs, ...laterBackoffs]: readonly number[],
  timeout: AbortSignal,
  ports: CheckPorts,
): Promise<void> {
  const send = await createSender(probe, ports);
  try {
    // The random number keeps a gateway from responding out of its cache.
    await send?.(`Reply with OK. (${Math.floor(IDS.random() * 1e9)})`, timeout);
  } catch (error) {
    const { retryable, status } = error instanceof TriadError ? Object(error.details) : Object();
    const lacksResponse = retryable === true && typeof status !== "number";
    if (backoffMs === undefined || !lacksResponse) throw error;

    await CLOCK.sleep(backoffMs);
    await sendProbe(probe, laterBackoffs, timeout, ports);
  }
}

/** Returns undefined for a script, recorded answers or a local model, which are not services. */
async function createSender(
  { use, tools }: Probe,
  ports: CheckPorts,
): Promise<((prompt: string, signal: AbortSignal) => Promise<unknown>) | undefined> {
  const model = await ports.model(use.agent, use.model);
  const { settings = {} } = use.agent;
  const isStreamed = settings.stream !== false;
  const maxOutputTokens = settings.outputTokensMax;
  const route = createTextRoute(model, isStreamed, { ...settings, maxOutputTokens });
  if (route === undefined || tools.length === 0) return route?.send;

  const providerOptions = settings.providerOptions && omitContent(settings.providerOptions, true);
  const request = { ...settings, ...(providerOptions && { providerOptions }), tools, key: "" };
  const onText = isStreamed ? () => undefined : undefined;
  return (prompt, signal) =>
    ports.sdk.ask(model, { request: { ...request, prompt } as ModelRequest, onText }, signal);
}
