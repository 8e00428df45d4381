/** What `triad dev` and `triad doctor` say about a team without the newest `defaults`. */
import type { ClusterView } from "@triad/protocol";
import { NEWEST_DEFAULTS } from "@triad/protocol/internal";

export function suggestDefaults(view: ClusterView | undefined): string | undefined {
  if (view?.team === undefined || view.defaults === NEWEST_DEFAULTS) return undefined;
  return `the team ${view.team} behaves as in ${view.defaults ?? "0.5"}.0; add \`defaults: "${NEWEST_DEFAULTS}"\` to defineTeam for today's defaults (docs/reference/defaults.md)`;
}
