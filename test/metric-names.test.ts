/**
 * Tests the names of metrics. One Prometheus scrapes both coordinators and workers, so a name that
 * both use must mean the same.
 */
import { expect, it } from "vitest";
import { PrometheusMetrics } from "../packages/agent-worker/src/process/http/worker-metrics.ts";
import { createMetrics } from "../packages/coordinator/src/api/metrics/metrics.ts";

/** Metrics that every process counts for itself, so their values may be added. */
const SAME_AT_BOTH: readonly string[] = [
  "triad_event_loop_lag_seconds",
  "triad_frames_dropped_total",
];
const readings = {
  threads: () => 2,
  agents: () => 1,
  stateBytes: () => 512,
  lagSeconds: () => 0,
  busyRatio: () => 0,
};

function helpOf(text: string): ReadonlyMap<string, string> {
  return new Map(
    [...text.matchAll(/^# HELP (triad_\S+) (.*)$/gm)].map(([, name = "", help = ""]) => [
      name,
      help,
    ]),
  );
}

it("no metric of a worker has a name that a coordinator uses for something else", async () => {
  const coordinator = createMetrics();
  const worker = new PrometheusMetrics(readings, [{ name: "rooms" }]);
  try {
    worker.stepEnded("rooms", "finished", 0.2);
    worker.fencedWrites(3);
    const text = await worker.registry.metrics();
    const theirs = helpOf(await coordinator.registry.metrics());
    const shared = [...helpOf(text)].filter(
      ([name]) => theirs.has(name) && !SAME_AT_BOTH.includes(name),
    );
    expect(shared).toEqual([]);
    expect(text).toContain('triad_worker_steps_total{agent="rooms",outcome="finished"} 1');
    expect(text).toContain('triad_worker_step_seconds_sum{agent="rooms"} 0.2');
    expect(text).toContain("triad_worker_fenced_writes_total 3");
    expect(text).toContain("triad_worker_state_bytes 512");
    for (const name of ["triad_steps_total", "triad_tasks_total", "triad_handoffs_total"])
      expect(theirs.get(name)).toContain("not the sum");
  } finally {
    coordinator.close();
  }
});
