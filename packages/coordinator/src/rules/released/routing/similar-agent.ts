/** Failover in teams with `defaults` before "0.8": the most similar agent takes the step. */
import type { AgentManifest } from "@triad/protocol";
import { listCapableAgents, listRequiredSkills } from "../../state/learning/candidates.ts";
import {
  type FailedStep,
  listUnroutableAgents,
  type Replacement,
  sharesDescription,
} from "../../state/learning/replacements.ts";
import type { StateReader } from "../../state/store/state-reader.ts";

/** Similarities that differ by less than this fraction are equal. */
const ROUNDING_TOLERANCE = 1e-9;

/**
 * Compares the agents by the cosine of their declared capabilities. If the failed agent declares
 * none, the router's next choice for the message takes over.
 *
 * The failed agent may not have been the router's first choice, if a model or the user chose it. So
 * with `prefersSameDescription`, an agent with its description comes before the router's ranking.
 */
export function findMostSimilarAgent(
  tx: StateReader,
  { step, agent: failed, choice, tried }: FailedStep,
  { prefersSameDescription }: { readonly prefersSameDescription: boolean },
): Replacement | undefined {
  const skills = listRequiredSkills(step.requires ?? {});
  // Without required skills, agents to which no message is routed are left out (R3 of failover.ts).
  const unroutable = new Set(skills.length > 0 ? [] : listUnroutableAgents(tx));
  const eligible = listCapableAgents(tx, skills, "user").filter(
    (name) => !tried.includes(name) && !unroutable.has(name),
  );
  if (Object.keys(failed.capabilities).length > 0)
    return findClosestCapabilities(tx, failed, eligible);

  const ranked = choice.candidates
    .map(({ agent }) => agent)
    .filter((name) => eligible.includes(name));
  const withSameDescription = prefersSameDescription
    ? [...ranked, ...eligible].find((name) => sharesDescription(tx, failed, name))
    : undefined;
  const agent = withSameDescription ?? ranked[0];
  return agent === undefined ? undefined : { agent };
}

function findClosestCapabilities(
  tx: StateReader,
  failed: AgentManifest,
  eligible: readonly string[],
): Replacement | undefined {
  let best: { readonly name: string; readonly similarity: number } | undefined;
  for (const { name, capabilities } of eligible.flatMap((one) => tx.agent(one)?.manifest ?? [])) {
    const similarity = computeSimilarity(failed.capabilities, capabilities);
    // A tie goes to the earlier agent, which is better at the required skills.
    if (similarity > (best?.similarity ?? 0) * (1 + ROUNDING_TOLERANCE))
      best = { name, similarity };
  }
  return best && { agent: best.name };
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
