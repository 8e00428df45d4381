/**
 * The metrics of the process, and of how late its event loop runs. prom-client would wake an idle
 * process a hundred times a second for `nodejs_eventloop_lag_*`. So the timer of `LoopLag` feeds
 * these too, with the same scale: a loop without lag shows the period of 10 ms.
 */
import { createHistogram, type Histogram, performance } from "node:perf_hooks";
import { LoopLag } from "@triad/protocol";
import { collectDefaultMetrics, Gauge, type Registry } from "prom-client";
import type { Clock } from "../../ports.ts";
import { measureAnonymousMemory } from "./anonymous-memory.ts";

const BUSY_PERIOD_MS = 10;
/** prom-client's own timer can't be turned off. */
const NEVER_MS = 2 ** 31 - 1;

/** Each statistic covers the timer's ticks since the last scrape. */
const DELAYS: Readonly<Record<string, (delays: Histogram) => number>> = {
  min: ({ min }) => min,
  max: ({ max }) => max,
  mean: ({ mean }) => mean,
  stddev: ({ stddev }) => stddev,
  p50: (delays) => delays.percentile(50),
  p90: (delays) => delays.percentile(90),
  p99: (delays) => delays.percentile(99),
};

export function measureProcess(registry: Registry, clock: Clock | undefined): LoopLag {
  const delaysNs = createHistogram();
  const lag = new LoopLag(BUSY_PERIOD_MS, {
    nowMs: () => performance.now(),
    activeMs: () => performance.eventLoopUtilization().active,
    schedule(delayMs, run) {
      const shared = clock?.sharePass?.(delayMs, performance.now(), run);
      if (shared !== undefined) return shared;
      const timer = setTimeout(run, delayMs).unref();
      return { dueMs: performance.now() + delayMs, cancel: () => clearTimeout(timer) };
    },
    onTick: (lagMs) => delaysNs.record(Math.round((BUSY_PERIOD_MS + lagMs) * 1e6)),
  });
  // Not a percentile: one long block between two scrapes is enough to cause elections, and the 99th
  // percentile of a few hundred ticks can miss it.
  new Gauge({
    name: "triad_event_loop_lag_seconds",
    help: "Longest lag of the event loop in the last minute.",
    registers: [registry],
    collect() {
      this.set(lag.recentMs() / 1000);
    },
  });
  collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: NEVER_MS });
  measureAnonymousMemory(registry);
  replaceDelays(registry, delaysNs);
  return lag;
}

function replaceDelays(registry: Registry, delaysNs: Histogram): void {
  const gauges = Object.entries(DELAYS).map(([kind, read], n) => {
    const name = `nodejs_eventloop_lag_${kind}_seconds`;
    const { help = name } =
      registry.getMetricsAsArray().find((metric) => metric.name === name) ?? {};
    registry.removeSingleMetric(name);
    // The first gauge sets all, so that they describe the same ticks.
    return {
      read,
      gauge: new Gauge({
        name,
        help,
        registers: [registry],
        ...(n === 0 && { collect: () => collect() }),
      }),
    };
  });
  function collect(): void {
    for (const { gauge, read } of gauges) gauge.set(read(delaysNs) / 1e9);
    delaysNs.reset();
  }
}
