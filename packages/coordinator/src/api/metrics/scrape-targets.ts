/** The processes of a cluster in the format of Prometheus's `http_sd_configs`. */
import type { ClusterView } from "@triad/protocol";

export interface ScrapeTarget {
  readonly targets: string[];
  readonly labels: Record<string, string>;
}

/**
 * A lost worker stays listed for this long, so that an alert sees it. One that has left goes at
 * once.
 */
const LOST_LISTED_MS = 300_000;
/** A process that listens on all addresses does not know by which one others reach it. */
const ALL_ADDRESSES: ReadonlySet<string> = new Set(["0.0.0.0", "[::]"]);

export function scrapeTargets(
  view: ClusterView,
  of: "workers" | "coordinators",
  nowMs: number,
): ScrapeTarget[] {
  const isListed = ({ state, lost, downSince = "" }: ClusterView["workers"][number]): boolean =>
    state !== "down" || (lost === true && nowMs - Date.parse(downSince) < LOST_LISTED_MS);
  return (of === "workers" ? view.workers.filter(isListed) : view.coordinators).flatMap(
    ({ id, http }) => {
      const url = URL.parse(http);
      if (url === null || ALL_ADDRESSES.has(url.hostname)) return [];
      const labels = {
        __scheme__: url.protocol.slice(0, -1),
        __meta_triad_cluster: view.cluster,
        __meta_triad_id: id,
      };
      return [{ targets: [url.host], labels }];
    },
  );
}
