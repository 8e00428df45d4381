/** Makes the teams of tests. They have the newest defaults, which the manual describes. */
import { type AnyTeamConfig, defineTeam } from "@triad/agent-worker";
import { DEFAULTS_VERSIONS } from "@triad/protocol";
import { NEWEST_DEFAULTS } from "@triad/protocol/internal";

/** For a test of how a team behaves without the line: `{ name, agents, ...WITHOUT_DEFAULTS }`. */
export const WITHOUT_DEFAULTS: object = { defaults: undefined };

/** For random tests. Seeds take turns at each value of `defaults`, and at none. */
export const drawDefaults = (seed: number): object => ({
  defaults: DEFAULTS_VERSIONS[seed % (DEFAULTS_VERSIONS.length + 1)],
});

/** `defineTeam` with the newest defaults, unless the team names others. */
export const defineTestTeam = ((config: AnyTeamConfig) => {
  const { defaults, ...fields } = { defaults: NEWEST_DEFAULTS, ...config } as const;
  return defineTeam(defaults === undefined ? fields : { ...fields, defaults });
}) as typeof defineTeam;
