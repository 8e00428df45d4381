/** A hook that returns the cluster's health, or says that the dashboard has lost its connection. */
import { type Health, healthOf, unreachable } from "../../health.ts";
import { freshness, overview, samples } from "../../live.ts";
import { useStore } from "../../store.ts";

/** Undefined until the first data has arrived. */
export function useHealth(): Health | undefined {
  const view = useStore(overview);
  const known = useStore(samples);
  const fresh = useStore(freshness);
  if (view === undefined) return undefined;
  return fresh === "current" ? healthOf(view, known) : unreachable(view.sample.at, fresh === "old");
}
