/**
 * Takes a snapshot of the cluster: its view and the metrics of every process. All are requested in
 * parallel, so a hanging process only loses its own row.
 */
import type { ClusterView } from "@triad/client";
import { type Metrics, parseMetrics } from "@triad/client/metrics";
import { labelInput } from "@triad/protocol/words";
import { clusterView } from "../cluster/readiness.ts";

/** A process that does not answer within this time has no metrics in the snapshot. */
const METRICS_MS = 2_000;
/** More running tasks than a screen can show. */
const TASKS_MAX = 50;

/** A task that has not ended, as the coordinators list it. */
export interface RunningTask {
  readonly task: string;
  readonly conversation: string;
  readonly status: string;
  readonly input: string;
  readonly agent: string;
  readonly steps: number;
  readonly openedAt: string;
}

export interface Look {
  /** Monotonic time. */
  readonly atMs: number;
  /** Absent: no coordinator answered. */
  readonly view?: ClusterView;
  /** By id; processes that did not answer are missing. */
  readonly coordinators: ReadonlyMap<string, Metrics>;
  readonly workers: ReadonlyMap<string, Metrics>;
  /** Undefined if this version of the cluster does not list them. */
  readonly running: readonly RunningTask[] | undefined;
}

export class ClusterPoller {
  readonly #token: string | undefined;
  /** The first addresses, and those of every coordinator seen since. */
  readonly #urls: Set<string>;

  constructor(urls: readonly string[], token: string | undefined) {
    this.#urls = new Set(urls);
    this.#token = token;
  }

  async look(): Promise<Look> {
    const urls = [...this.#urls];
    const views = (await Promise.all(urls.map((url) => clusterView(url, this.#token)))).filter(
      (view) => view !== undefined,
    );
    const view = views.toSorted(newestFirst)[0];
    if (view === undefined)
      return {
        atMs: performance.now(),
        coordinators: new Map(),
        workers: new Map(),
        running: undefined,
      };
    for (const { http } of view.coordinators) this.#urls.add(http);
    const leader = view.coordinators.find(({ id }) => id === view.leader)?.http ?? urls[0] ?? "";
    const [coordinators, workers, running] = await Promise.all([
      this.#fetchMetrics(view.coordinators),
      this.#fetchMetrics(view.workers.filter(({ state }) => state !== "down")),
      this.#fetchRunningTasks(leader),
    ]);
    return { atMs: performance.now(), view, coordinators, workers, running };
  }

  async #fetchMetrics(
    processes: readonly { readonly id: string; readonly http?: string }[],
  ): Promise<ReadonlyMap<string, Metrics>> {
    const answers = await Promise.all(
      processes.map(async ({ id, http }) => {
        const text =
          http === undefined || http === "" ? undefined : await this.#fetchText(`${http}/metrics`);
        return text === undefined ? [] : [[id, parseMetrics(text)] as const];
      }),
    );
    return new Map(answers.flat());
  }

  async #fetchRunningTasks(url: string): Promise<readonly RunningTask[] | undefined> {
    const text = await this.#fetchText(`${url}/v1/tasks?status=running,waiting&limit=${TASKS_MAX}`);
    if (text === undefined) return undefined;
    try {
      const { tasks } = JSON.parse(text) as { readonly tasks?: readonly Record<string, unknown>[] };
      return tasks?.map((row) => ({
        task: String(row.task),
        conversation: String(row.conversation),
        status: row.queued === true ? "queued" : String(row.status),
        input: labelInput({
          input: String(row.input ?? ""),
          reportOf: row.reportOf as readonly string[] | undefined,
          startedBy: row.startedBy,
        }),
        agent: String(row.lastAgent ?? ""),
        steps: Number(row.steps ?? 0),
        openedAt: String(row.openedAt ?? ""),
      }));
    } catch {
      return undefined; // the connection broke in the middle of the answer
    }
  }

  async #fetchText(url: string): Promise<string | undefined> {
    try {
      const response = await fetch(url, {
        signal: AbortSignal.timeout(METRICS_MS),
        headers: this.#token === undefined ? {} : { authorization: `Bearer ${this.#token}` },
      });
      if (response.status === 200) return await response.text();
      await response.body?.cancel();
      return undefined;
    } catch {
      return undefined; // no answer: the process's row will show it
    }
  }
}

function newestFirst(a: ClusterView, b: ClusterView): number {
  const applied = (view: ClusterView): number =>
    Math.max(0, ...view.coordinators.map(({ appliedIndex }) => appliedIndex));
  return b.term - a.term || applied(b) - applied(a);
}
