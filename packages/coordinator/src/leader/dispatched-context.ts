/** What a dispatch says about C, the agent's context vector. Most steps never read it, so the worker computes it from the transcript if one does. */
import { CONTEXT_DIM, type DispatchBody, floatsToBytes, type TranscriptEvent } from "@triad/protocol";
import { contextAfter } from "@triad/protocol/negotiation";
import { storesContexts } from "../rules/released/older-levels.ts";
import { termsOf, trustOf } from "../rules/state/learning.ts";
import type { StateReader } from "../rules/state/state-reader.ts";

const NO_BYTES = new Uint8Array(0);

export interface Receiver {
  readonly conversation: string;
  readonly agent: string;
  /** False if the worker runs an older release, or has not said yet what it runs. Then the leader computes C for it. */
  readonly negotiates: boolean;
  /** The events that the step will see. */
  readonly transcript: () => readonly TranscriptEvent[];
}

export function contextFor(state: StateReader, receiver: Receiver): Pick<DispatchBody, "context" | "terms" | "trust"> {
  const { conversation, agent, negotiates, transcript } = receiver;
  const team = state.team();
  if (team === undefined || storesContexts(state.level())) return { context: storedContext(state, conversation, agent) };
  const terms = termsOf(team, state.agent(agent));
  const isUniform = team.negotiation.weights === "uniform";
  if (negotiates && isUniform) return { context: NO_BYTES, terms };
  const events = transcript();
  const agents = isUniform ? [] : new Set(events.flatMap(({ type, by }) => (type === "step" ? [by] : [])));
  const trust = [...agents].map((name) => [name, trustOf(state.agent(name))] as const);
  return negotiates ? { context: NO_BYTES, terms, trust } : { context: floatsToBytes(contextAfter(events, agent, terms, trust)) };
}

function storedContext(state: StateReader, conversation: string, agent: string): Uint8Array {
  const context = state.context(conversation, agent)?.context ?? state.agent(agent)?.profile;
  return context?.length === CONTEXT_DIM * 4 ? context : NO_BYTES;
}
