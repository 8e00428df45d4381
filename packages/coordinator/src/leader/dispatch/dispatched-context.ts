/**
 * Builds the fields of a dispatch (the message that starts a step on a worker) for C, the agent's
 * context vector. Most steps never read C. So the leader sends only the parameters of its formula,
 * and the worker computes it from the transcript on demand.
 */
import type { DispatchBody, TranscriptEvent } from "@triad/protocol";
import { buildNegotiationTerms, computeTrust } from "../../rules/state/learning/learning.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";

const NO_BYTES = new Uint8Array(0);

export interface Receiver {
  readonly agent: string;
  /** The events that the step will see. */
  readonly transcript: () => readonly TranscriptEvent[];
}

export function buildContextFields(
  state: StateReader,
  receiver: Receiver,
): Pick<DispatchBody, "context" | "terms" | "trust"> {
  const { agent, transcript } = receiver;
  const team = state.team();
  if (team === undefined) return { context: NO_BYTES };
  const terms = buildNegotiationTerms(team, state.agent(agent));
  if (team.negotiation.weights === "uniform") return { context: NO_BYTES, terms };
  const agents = new Set(transcript().flatMap(({ type, by }) => (type === "step" ? [by] : [])));
  const trust = [...agents].map((name) => [name, computeTrust(state.agent(name))] as const);
  return { context: NO_BYTES, terms, trust };
}
