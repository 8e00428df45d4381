/**
 * A fake coordinator that serves the real page. The test decides what it answers, so each situation
 * takes one process and no waiting.
 */
import { dashboardFolder } from "@triad/dashboard";
import type { ClusterView, LiveEventView, TaskRow } from "@triad/protocol";
import { type Harness, harness } from "../../../packages/coordinator/test/http/harness.ts";

export function played(): Harness {
  return harness({
    page: { folder: dashboardFolder, experimentsFolder: dashboardFolder, origins: [] },
    level: "silent",
  });
}

/** What a coordinator sends every second. */
export function overviewOf(
  h: Harness,
  at: number,
  cluster: Partial<ClusterView> = {},
  parked: readonly TaskRow[] = [],
): LiveEventView {
  const counts = {
    steps: 0,
    handoffs: 0,
    completed: 0,
    failed: 0,
    fenced: 0,
    p50Ms: null,
    p99Ms: null,
    open: 0,
    unplaced: 0,
  };
  const sample = { at, ...counts, waiting: parked.length };
  return {
    event: "overview",
    data: {
      sample,
      cluster: { ...h.api.cluster(), ...cluster },
      health: { checks: {}, lagMs: {} },
      parked,
    },
  };
}
