/**
 * A hook whose value changes when the agents may have changed, so that a view reads them again.
 * That happens when tasks change, which updates the agents' qualities, or when workers change.
 */
import { overview } from "../../live.ts";
import { useStore } from "../../store.ts";
import { useChanges } from "./use-changes.ts";

/**
 * Qualities change with every outcome, but people don't need an update more often. Longer than a
 * second, which is the resolution of the history.
 */
const READ_EVERY_MS = 2_000;

export function useAgentChanges(): string {
  const changes = useChanges(() => true, READ_EVERY_MS);
  const workers = useStore(overview, (view) =>
    view?.cluster.workers.map(({ id, state }) => `${id} ${state}`).join(),
  );
  return `${changes} ${workers ?? ""}`;
}
