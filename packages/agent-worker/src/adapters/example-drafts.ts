/** What `triad examples` needs of a worker: a team with its real models. */

import { getCutShort, TriadError } from "@triad/protocol";
import type { AgentDefinition } from "../authoring/definition.ts";
import { type DraftPlan, type Drafts, draftExamples } from "../authoring/routing/draft-examples.ts";
import { CLOCK } from "../clock.ts";
import { VECTORS } from "../text-vectors.ts";
import { loadForReplay } from "./replay.ts";

const CALL_TIMEOUT_MS = 300_000;

/** @param model replaces each agent's own */
export async function draftTeamExamples(
  teamUrl: string,
  plan: DraftPlan,
  model: string | undefined,
): Promise<Drafts> {
  const { team, models, sdk } = await loadForReplay(teamUrl);
  const ask = async (agent: AgentDefinition, prompt: string): Promise<string> => {
    const writer = [agent, ...team.agents].find((one) => (model ?? one.model) !== undefined);
    if (writer === undefined)
      throw new TriadError("TRIAD_MODEL_UNKNOWN", "the team has no model; name one with --model");
    const request = { prompt, key: prompt };
    const response = await sdk.ask(
      await models(writer, model),
      { request },
      CLOCK.timeoutSignal(CALL_TIMEOUT_MS),
    );
    if (getCutShort(response) !== undefined)
      throw new TriadError(
        "TRIAD_MODEL_FAILED",
        `the model's examples for the agent "${agent.name}" were cut short; try a lower --count`,
      );
    return response.text;
  };
  return draftExamples(team.agents, plan, ask, VECTORS.of);
}
