/** Failover in teams with `defaults` before "0.8": the most similar agent takes the step. */
import type { AgentManifest, RoutingDecision } from "@triad/protocol";
import { listCapableAgents, listRequiredSkills } from "../../state/learning/candidates.ts";
import { listAgentsWithoutTexts } from "../../state/learning/jobs.ts";
import type { OpenStep, TaskRecord } from "../../state/records/records.ts";
import type { StateReader } from "../../state/store/state-reader.ts";
import { getTaskDefaults } from "../../state/store/task-defaults.ts";

/** Similarities that differ by less than this fraction are equal. */
const ROUNDING_TOLERANCE = 1e-9;

/**
 * By the cosine of the declared capabilities. If the agent declares none, one with its description,
 * or else the router's next choice for the text.
 */
export function findMostSimilarAgent(
  tx: StateReader,
  task: TaskRecord,
  failed: AgentManifest,
  step: OpenStep,
  choice: RoutingDecision,
  tried: readonly string[],
): string | undefined {
  const skills = listRequiredSkills(step.requires ?? {});
  const readManifests = (names: readonly string[]): readonly AgentManifest[] =>
    names.flatMap((name) => tx.agent(name)?.manifest ?? []);
  // Without required skills, agents to which no message is routed are left out (R3 of failover.ts).
  const unroutable = new Set(skills.length > 0 ? [] : listAgentsWithoutTexts(tx));
  const eligible = listCapableAgents(tx, skills, "user").filter(
    (name) => !tried.includes(name) && !unroutable.has(name),
  );
  if (Object.keys(failed.capabilities).length === 0) {
    const ranked = choice.candidates
      .map(({ agent }) => agent)
      .filter((name) => eligible.includes(name));
    if (!getTaskDefaults(tx, task).drawsAmongAgents) return ranked[0];
    // The failed agent may not have been the router's first choice, if a model or the user chose
    // it. So an agent with its description comes before the router's ranking.
    return (
      [...ranked, ...eligible].find((name) => sharesDescription(tx, failed, name)) ?? ranked[0]
    );
  }
  let best: { readonly name: string; readonly likeness: number } | undefined;
  for (const { name, capabilities } of readManifests(eligible)) {
    const likeness = computeSimilarity(failed.capabilities, capabilities);
    // A tie goes to the earlier agent, which is better at the required skills.
    if (likeness > (best?.likeness ?? 0) * (1 + ROUNDING_TOLERANCE)) best = { name, likeness };
  }
  return best?.name;
}

/** The square of the cosine, apart from a factor that is the same for every `other`. */
function computeSimilarity(
  own: AgentManifest["capabilities"],
  other: AgentManifest["capabilities"],
): number {
  let [dotProduct, squaredLength] = [0, 0];
  for (const skill of Object.keys(other).sort()) {
    const quality = other[skill] ?? 0;
    squaredLength += quality * quality;
    if (Object.hasOwn(own, skill)) dotProduct += quality * (own[skill] ?? 0);
  }
  return squaredLength === 0 ? 0 : (dotProduct * dotProduct) / squaredLength;
}

export function sharesDescription(
  tx: StateReader,
  { description }: AgentManifest,
  other: string,
): boolean {
  return description !== undefined && description === tx.agent(other)?.manifest.description;
}
