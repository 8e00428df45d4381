/** Finds the agents that the router would confuse, from the examples that a model has drafted. */
import { MEANING_DIM } from "@triad/protocol";
import { type Described, describeJobs, Matcher } from "@triad/protocol/meaning";
import type { VectorOf } from "./vector-types.ts";

const FOLDS = 4;

/** A drafted message of `agent` that the router gives to `chosen`. */
export interface Confusion {
  readonly agent: string;
  readonly chosen: string;
  readonly text: string;
}

/** Cross-validation: each message meets a router that has most of the others as examples. */
export function findConfusions(
  agents: readonly Described[],
  drafted: ReadonlyMap<string, readonly string[]>,
  vectorOf: VectorOf,
): readonly Confusion[] {
  const names = agents.map(({ name }) => name);
  const confusions: Confusion[] = [];
  for (let fold = 0; fold < FOLDS; fold++) {
    const isHeldOut = (position: number): boolean => position % FOLDS === fold;
    const taught = agents.map((agent) => ({
      ...agent,
      examples: (drafted.get(agent.name) ?? []).filter((_, i) => !isHeldOut(i)),
    }));
    const matcher = new Matcher(describeJobs(taught).purposes, MEANING_DIM, vectorOf);
    for (const agent of names) {
      const heldOut = (drafted.get(agent) ?? []).filter((_, i) => isHeldOut(i));
      for (const text of heldOut) {
        const affinities = matcher.affinities(vectorOf(text), names);
        const chosen = names[affinities.indexOf(Math.max(...affinities))] ?? agent;
        if (chosen !== agent) confusions.push({ agent, chosen, text });
      }
    }
  }
  return confusions;
}
