/**
 * Computes the evidence E of an agent, which is an input of the negotiation (negotiation.ts). E is
 * a moving average of the embeddings of what the agent's steps have produced. ‖E‖ ≤ 1, up to
 * float32 rounding.
 */

import { CONTEXT_DIM } from "../team/triple.ts";
import { embedText } from "../text/embedding.ts";
import type { FactsDelta } from "../text/json.ts";
import { canonicalFacts } from "../wire/canonical-facts.ts";
import { newVector } from "./new-vector.ts";

/**
 * The weight of a new step in the average. An agent's evidence covers about its last four steps.
 */
export const EVIDENCE_SHARE = 0.25;
/** Enough to tell topics apart. The cost of embedding grows with the text. */
const EVIDENCE_LENGTH_MAX = 2048;

/**
 * Embeds what a step has produced: the text of its facts if it set any, and otherwise its output.
 * The order of the facts does not matter.
 */
export function evidenceOf(output: string, facts: FactsDelta): Float32Array {
  let text = "";
  for (const [name, value] of Object.entries(canonicalFacts(facts))) {
    if (value === null) continue;
    const answerText = typeof value === "string" ? value : JSON.stringify(value);
    text += `${name} ${answerText.slice(0, EVIDENCE_LENGTH_MAX)} `;
    if (text.length >= EVIDENCE_LENGTH_MAX) break;
  }
  return embedText((text === "" ? output : text).slice(0, EVIDENCE_LENGTH_MAX), CONTEXT_DIM);
}

/** E ← E + η (e − E). */
export function foldEvidence(current: Float32Array, evidence: Float32Array): Float32Array {
  const result = newVector(CONTEXT_DIM);
  for (let k = 0; k < CONTEXT_DIM; k++)
    result[k] = current[k]! + EVIDENCE_SHARE * (evidence[k]! - current[k]!);
  return result;
}
