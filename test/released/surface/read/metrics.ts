/**
 * Reads the metrics of a checkout's processes: names, types and labels. Node's own metrics are left
 * out.
 */
import { type Any, load } from "./load.ts";

export interface Metric {
  readonly type: string;
  readonly labels: readonly string[];
}

/** By process and name: `coordinator triad_raft_term`. */
export async function readMetrics(checkout: string): Promise<Readonly<Record<string, Metric>>> {
  const { createMetrics } = await load(
    checkout,
    "packages/coordinator/src/api/metrics/metrics.ts",
    "packages/coordinator/src/adapters/metrics/metrics.ts",
  );
  const { PrometheusMetrics } = await load(
    checkout,
    "packages/agent-worker/src/process/http/worker-metrics.ts",
    "packages/agent-worker/src/adapters/http/worker-metrics.ts",
  );
  const zero = (): number => 0;
  const coordinator = createMetrics();
  const worker = new PrometheusMetrics(
    { threads: zero, agents: zero, stateBytes: zero, lagSeconds: zero, busyRatio: zero },
    [],
  );
  try {
    return {
      ...(await metricsOf("coordinator", coordinator.registry)),
      ...(await metricsOf("worker", worker.registry)),
    };
  } finally {
    coordinator.close();
  }
}

async function metricsOf(
  process: string,
  registry: Any,
): Promise<Readonly<Record<string, Metric>>> {
  const all: readonly Any[] = await registry.getMetricsAsJSON();
  const own = all.filter(({ name }) => name.startsWith("triad_"));
  return Object.fromEntries(
    own.map(
      ({ name, type }) =>
        [
          `${process} ${name}`,
          { type, labels: registry.getSingleMetric(name).labelNames },
        ] as const,
    ),
  );
}
