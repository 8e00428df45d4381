/**
 * Finds the log files of a cluster's coordinators on this machine. A coordinator normally reports
 * the path of its log, but one that is down, or was never heard from, can't.
 */
import { existsSync } from "node:fs";
import type { ClusterView } from "@triad/client";
import type { ClusterFiles } from "./cluster-files.ts";

/** Adds the logs of the data directory, if it belongs to this cluster. */
export function withLogs(view: ClusterView, files: ClusterFiles): ClusterView {
  if (!existsSync(files.clusterFile) || files.readIdentity()?.cluster !== view.cluster) return view;
  const coordinators = view.coordinators.map((one) => {
    const log = files.logFile(one.id);
    return one.log === undefined && existsSync(log) ? { ...one, log } : one;
  });
  return { ...view, coordinators };
}
