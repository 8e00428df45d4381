/** Reads the metrics of coordinators and workers from the code, for the pages and the dashboard. */
import { PrometheusMetrics } from "../../packages/agent-worker/src/process/http/worker-metrics.ts";
import { createMetrics } from "../../packages/coordinator/src/api/metrics/metrics.ts";
import { code, table } from "./markdown.ts";

export interface Metric {
  readonly name: string;
  readonly type: string;
  readonly labels: readonly string[];
  readonly help: string;
}

interface Registry {
  getMetricsAsJSON(): Promise<
    readonly { readonly name: string; readonly help: string; readonly type: unknown }[]
  >;
  getSingleMetric(name: string): unknown;
}

export async function coordinatorMetrics(): Promise<readonly Metric[]> {
  const metrics = createMetrics();
  try {
    return await metricsOf(metrics.registry as Registry);
  } finally {
    metrics.close();
  }
}

export function workerMetrics(): Promise<readonly Metric[]> {
  const zero = (): number => 0;
  const metrics = new PrometheusMetrics(
    { threads: zero, agents: zero, stateBytes: zero, lagSeconds: zero, busyRatio: zero },
    [],
  );
  return metricsOf(metrics.registry as Registry);
}

/** Triad's own metrics, by name. Node's are left out. */
async function metricsOf(registry: Registry): Promise<readonly Metric[]> {
  const own = (await registry.getMetricsAsJSON()).filter(({ name }) => name.startsWith("triad_"));
  return own
    .map(({ name, type, help }): Metric => {
      const { labelNames = [] } = registry.getSingleMetric(name) as {
        readonly labelNames?: readonly string[];
      };
      return { name, type: String(type), labels: labelNames, help };
    })
    .toSorted((a, b) => (a.name < b.name ? -1 : 1));
}

export function metricTable(metrics: readonly Metric[]): string {
  const rows = metrics.map(({ name, type, labels, help }) => [
    code(name),
    type,
    labels.map(code).join(", "),
    help,
  ]);
  return table(["metric", "type", "labels", ""], rows);
}
