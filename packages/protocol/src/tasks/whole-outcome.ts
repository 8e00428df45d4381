/**
 * Reassembles the outcome of a call whose value or facts were too large for the log, and are stored
 * separately as bodies (wire/body.ts).
 */

import type { StoredBody } from "../wire/body.ts";
import type { EffectOutcome } from "./effects.ts";

export type ReturnedOutcome = Extract<EffectOutcome, { kind: "returned" }>;

export const listOutcomeBodies = (outcome: EffectOutcome | null): readonly StoredBody[] =>
  outcome?.kind === "returned" ? [outcome.body ?? [], outcome.factsBody ?? []].flat() : [];

/**
 * @param texts those of `listOutcomeBodies`, in its order
 * @param isOfAgent the body is a called agent's output
 */
export function restoreOutcome(
  { body, factsBody, isSignal, ...outcome }: ReturnedOutcome,
  texts: readonly string[],
  isOfAgent = false,
): ReturnedOutcome {
  const [text = ""] = texts;
  const withFacts =
    factsBody === undefined ? outcome : { ...outcome, facts: JSON.parse(texts.at(-1) ?? "") };
  if (body === undefined) return withFacts;
  if (isOfAgent)
    return { ...withFacts, value: JSON.stringify({ output: text, ...JSON.parse(outcome.value) }) };
  // A signal's value is a JSON object without its `data`, which is inserted before the closing
  // brace.
  return { ...withFacts, value: isSignal ? `${outcome.value.slice(0, -1)},"data":${text}}` : text };
}

export async function loadOutcome(
  outcome: ReturnedOutcome,
  readBody: (body: StoredBody) => Promise<string>,
  isOfAgent = false,
): Promise<ReturnedOutcome> {
  return restoreOutcome(
    outcome,
    await Promise.all(listOutcomeBodies(outcome).map(readBody)),
    isOfAgent,
  );
}
