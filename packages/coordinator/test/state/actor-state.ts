/** A team with an actor, for tests of the state. */
import type { TeamManifest } from "@triad/protocol";
import { manifest } from "./memory-state.ts";

/** The test team, with actors of these names. */
export function withActors(...names: readonly string[]): TeamManifest {
  const { agents } = manifest();
  const actors = names.map((name) => ({
    ...agents[0]!,
    name,
    capabilities: {},
    handlers: ["add"],
  }));
  return manifest({ agents: [...agents, ...actors] });
}
