import { describe, expect, it } from "vitest";
import { labelValues, parseMetrics, quantileBetween, together, total } from "../src/metrics.ts";
import { metricsText } from "./metrics-text.ts";

describe("metrics in Prometheus's format", () => {
  it("are parsed with labels, escaped characters and all forms of numbers", () => {
    const metrics = parseMetrics(metricsText(5));
    expect(metrics.get("triad_steps_total")?.map(({ labels }) => labels.agent)).toEqual([
      "rooms",
      "rooms",
      'a"b\\c\nd',
    ]);
    expect([
      total(metrics, "triad_steps_total", { agent: "rooms" }),
      total(metrics, "process_resident_memory_bytes"),
      total(metrics, "none"),
    ]).toEqual([7, 104_857_600, undefined]);
    expect(parseMetrics("nonsense\n{}\nx NaN\n1 2\n").size).toBe(0);
  });

  it("have quantiles for the time between two readings, also after a restart", () => {
    const [before, after] = [parseMetrics(metricsText(100)), parseMetrics(metricsText(160))];
    expect(quantileBetween(before, after, "triad_commit_seconds", 0.5)).toBeCloseTo(0.0055, 6);
    expect(quantileBetween(after, after, "triad_commit_seconds", 0.5)).toBeUndefined();
    expect(quantileBetween(after, before, "triad_commit_seconds", 1)).toBeCloseTo(0.01, 6);
  });

  it("can be added up over several processes", () => {
    const both = together([parseMetrics(metricsText(100)), parseMetrics(metricsText(60))]);
    expect(total(both, "triad_tasks_total", { status: "completed" })).toBe(160);
    expect(labelValues(both, "triad_steps_total", "outcome")).toEqual(["committed", "failed"]);
    expect(quantileBetween(undefined, both, "triad_commit_seconds", 0.5)).toBeCloseTo(0.0055, 6);
    expect(total(together([]), "triad_tasks_total")).toBeUndefined();
  });
});
