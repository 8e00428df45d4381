/** What a team gets that is written today. Each row for Triad in an experiment measures this. */
import { defineTeam, type TeamDefinition, type TeamOptions } from "@triad/agent-worker";
import { NEWEST_DEFAULTS } from "@triad/protocol/internal";

export function defineNewTeam(options: Omit<TeamOptions, "defaults">): TeamDefinition {
  return defineTeam({ ...options, defaults: NEWEST_DEFAULTS });
}
