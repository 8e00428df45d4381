/**
 * Plans which agent acts at each step of a live chain. The desks take turns. Now and then comes a
 * stray: an agent that was chosen by mistake and only hands on.
 */
import { DESKS } from "./script.ts";

export const STRAY = "stray";
const STRAY_EVERY = 8;

/** A task's input, as JSON. */
export interface RelayOrder {
  readonly seed: number;
  readonly facts: number;
  readonly hops: number;
  /** The hops at which the agents also record the prompts for each budget. */
  readonly checkpoints: readonly number[];
}

export interface RelayStep {
  readonly agent: string;
  /** The hop of the script that the agent speaks, from 1. 0 for a stray, which speaks none. */
  readonly hop: number;
}

/** Plans one step per hop, and a stray before every eighth hop. */
export function relaySteps(hops: number): readonly RelayStep[] {
  return Array.from({ length: hops }, (_, at) => at + 1).flatMap((hop): RelayStep[] => {
    const own = { agent: DESKS[(hop - 1) % DESKS.length]!, hop };
    return hop % STRAY_EVERY === 0 ? [{ agent: STRAY, hop: 0 }, own] : [own];
  });
}

/** One line of the ledger outside the cluster: what a step was given. */
export interface RelayLine {
  readonly conversation: string;
  readonly step: number;
  readonly attempt: number;
  readonly agent: string;
  readonly hop: number;
  /** The prompt with a budget that no conversation here exceeds. */
  readonly prompt: string;
  /** Prompts by budget; only at checkpoints. */
  readonly prompts: Readonly<Record<string, string>>;
  /** `turn.facts`; only at checkpoints. */
  readonly facts?: Readonly<Record<string, unknown>>;
  /** What `turn.recall` found for each detail of the opening; only at the last hop. */
  readonly recalled?: readonly (readonly string[])[];
}
