/** What `triad dev` and `triad doctor` say about a team without `defaults`. */
import type { ClusterView } from "@triad/protocol";

export function suggestDefaults(view: ClusterView | undefined): string | undefined {
  if (view?.team === undefined || view.defaults !== undefined) return undefined;
  return `the team ${view.team} behaves as in 0.5.0; add \`defaults: "0.6"\` to defineTeam for today's defaults (docs/defaults.md)`;
}
