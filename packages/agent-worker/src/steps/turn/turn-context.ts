/** Computes `turn.context`: the context vector C of the agent's triple. */
import { CONTEXT_DIM, type Dispatch, floatsFromBytes } from "@triad/protocol";
import { contextAfter } from "@triad/protocol/negotiation";

/**
 * C of the step's agent, as a vector that the step may change.
 * @param sent C as the leader sent it. It counts only if the dispatch has no terms.
 */
export function getContextVector(
  { terms, trust, events, agent }: Dispatch,
  sent: Uint8Array,
): Float32Array {
  if (terms !== undefined) return contextAfter(events, agent, terms, trust);
  // A copy: the bytes are a view into the frame of many steps.
  return sent.length === 0 ? new Float32Array(CONTEXT_DIM) : floatsFromBytes(sent).slice();
}
