/**
 * The worker's metrics for Prometheus. Labels are agents, outcomes, tools and models, never tasks
 * or conversations.
 *
 * M1: A name that coordinators also use means the same there.
 */
import { parse } from "node:path";
import { type AgentManifest, limits, withoutServer } from "@triad/protocol";
import { PICKED_MODEL } from "@triad/protocol/internal";
import { Counter, Gauge, Histogram, Registry } from "prom-client";
import type { ModelCall, ToolMeasurement, WorkerMetrics } from "../../ports.ts";

const STEP_SECONDS = [0.001, 0.005, 0.02, 0.1, 0.5, 1, 2, 5, 10, 30, 60, 300];
const SHARES = [0.1, 0.25, 0.5, 0.75, 0.9, 0.99, 1];

/** Values that are read on each request for /metrics. */
export interface Readings {
  threads(): number;
  agents(): number;
  stateBytes(): number;
  lagSeconds(): number;
  busyRatio(): number;
}

type DeclaredAgent = Pick<AgentManifest, "name" | "toolNames" | "models">;

export class PrometheusMetrics implements WorkerMetrics {
  readonly registry: Registry = new Registry();
  private readonly steps = this.counter(
    "triad_worker_steps_total",
    "Steps that ended in this worker, by outcome. A step that starts again counts again.",
    ["agent", "outcome"],
  );
  private readonly stepSeconds = this.histogram(
    "triad_worker_step_seconds",
    "Time from a step's start in its thread to its end, whatever the outcome.",
    STEP_SECONDS,
    ["agent"],
  );
  /** Each step changes these several times, so their gauges are set only for a scrape. */
  private queuedMessages = 0;
  private stepsInFlight = 0;
  private readonly fenced = this.counter(
    "triad_worker_fenced_writes_total",
    "Writes of this worker that did not count: another worker owned the step, or the worker's registration had expired.",
  );
  private readonly dropped = this.counter(
    "triad_frames_dropped_total",
    "Invalid messages that were dropped.",
  );
  private readonly recall = this.histogram(
    "triad_view_recall",
    "Share of a step's facts that its prompt showed.",
    SHARES,
  );
  private readonly modelTokens = this.counter(
    "triad_model_tokens_total",
    "Tokens read and written by models.",
    ["model", "direction"],
  );
  private readonly modelCost = this.counter(
    "triad_model_cost_usd_total",
    "Cost of model calls in US dollars, by the prices that agents declare.",
    ["model"],
  );
  private readonly reducedRequests = this.counter(
    "triad_model_reduced_requests_total",
    "Requests that a model has answered with a part of the conversation left out, after it had refused the whole one or its summary had failed.",
    ["model"],
  );
  private readonly modelSeconds = this.histogram(
    "triad_model_seconds",
    "Duration of a model call.",
    STEP_SECONDS,
    ["model", "outcome"],
  );

  private readonly modelCalls = this.counter(
    "triad_model_calls_total",
    "Requests to a model that ended as `ok` or `failed`. Each retry counts too, unless its task was cancelled.",
    ["model", "outcome"],
  );
  private readonly toolCalls = this.counter(
    "triad_tool_calls_total",
    "Runs of a tool that ended as `ok` or `failed`, also if only the model read the error.",
    ["tool", "outcome"],
  );
  private readonly toolSeconds = this.histogram(
    "triad_tool_seconds",
    "Duration of a tool's run, without the wait for an approval.",
    STEP_SECONDS,
    ["tool"],
  );

  private readonly toolLabels = new Set<string>();
  private readonly modelLabels = new Set<string>();
  private readonly agentLabels: ReadonlySet<string>;

  /**
   * @param agents in the order of the team. The first ones have their own series, as in the
   *   coordinators' metrics.
   */
  constructor(readings: Readings, agents: readonly DeclaredAgent[]) {
    this.agentLabels = new Set(agents.slice(0, limits.AGENT_LABELS_MAX).map(({ name }) => name));
    for (const agent of agents) this.startAtZero(agent);
    const registerGauge = (name: string, help: string, value: () => number): void => {
      const gauge: Gauge = new Gauge({
        name,
        help,
        registers: [this.registry],
        collect: () => gauge.set(value()),
      });
    };
    registerGauge(
      "triad_mailbox_depth",
      "Steps that wait in this worker behind another step of their agent and conversation.",
      () => this.queuedMessages,
    );
    registerGauge(
      "triad_worker_in_flight",
      "Steps that run in this worker.",
      () => this.stepsInFlight,
    );
    registerGauge("triad_worker_threads", "Threads that run steps.", readings.threads);
    registerGauge(
      "triad_worker_busy_ratio",
      "Share of the time since the last scrape in which the step threads computed. Waiting for a model does not count. Above about 0.7, more workers help. Take the mean over workers.",
      readings.busyRatio,
    );
    registerGauge("triad_worker_agents", "Agents that this worker hosts.", readings.agents);
    registerGauge(
      "triad_worker_state_bytes",
      "Memory that the threads use for their agents' triples and transcripts.",
      readings.stateBytes,
    );
    registerGauge(
      "triad_event_loop_lag_seconds",
      "Longest lag of the main thread's event loop in the last minute.",
      readings.lagSeconds,
    );
  }

  stepEnded(name: string, outcome: string, seconds: number): void {
    const agent = this.agentLabels.has(name) ? name : "other";
    this.steps.inc({ agent, outcome });
    this.stepSeconds.observe({ agent }, seconds);
  }

  mailboxDepth(depth: number): void {
    this.queuedMessages = depth;
  }

  inFlight(count: number): void {
    this.stepsInFlight = count;
  }

  fencedWrites(count: number): void {
    this.fenced.inc(count);
  }

  frameDropped(): void {
    this.dropped.inc();
  }

  viewRecall(share: number): void {
    this.recall.observe(share);
  }

  toolCalled({ tool: name, ok, seconds }: ToolMeasurement): void {
    const tool = chooseLabel(this.toolLabels, name);
    countOutcome(this.toolCalls, { tool }, ok);
    if (seconds !== undefined) this.toolSeconds.observe({ tool }, seconds);
  }

  modelCalled(call: ModelCall): void {
    const model = chooseLabel(this.modelLabels, call.model);
    if (call.isCancelled !== true) countOutcome(this.modelCalls, { model }, call.ok);
    this.modelTokens.inc({ model, direction: "in" }, call.tokensIn);
    this.modelTokens.inc({ model, direction: "out" }, call.tokensOut);
    if (call.ok && call.isReduced === true) this.reducedRequests.inc({ model });
    this.modelCost.inc({ model }, call.costUsd);
    this.modelSeconds.observe({ model, outcome: call.ok ? "ok" : "failed" }, call.seconds);
  }

  /** `increase()` misses what a series has counted before its first scrape. */
  private startAtZero({ toolNames = [], models = [] }: DeclaredAgent): void {
    for (const { name } of toolNames)
      countOutcome(this.toolCalls, { tool: chooseLabel(this.toolLabels, name) });
    for (const { label } of models) {
      if (label === PICKED_MODEL) continue;
      const model = chooseLabel(this.modelLabels, toLoadedLabel(label));
      countOutcome(this.modelCalls, { model });
      for (const direction of ["in", "out"]) this.modelTokens.inc({ model, direction }, 0);
      this.modelCost.inc({ model }, 0);
      this.reducedRequests.inc({ model }, 0);
    }
  }

  private counter(name: string, help: string, labelNames: string[] = []): Counter {
    return new Counter({ name, help, labelNames, registers: [this.registry] });
  }

  private histogram(
    name: string,
    help: string,
    buckets: number[],
    labelNames: string[] = [],
  ): Histogram {
    return new Histogram({ name, help, buckets, labelNames, registers: [this.registry] });
  }
}

/**
 * Limits label cardinality, because steps can make up names. Only the first ones get a series of
 * their own.
 */
function chooseLabel(known: Set<string>, name: string): string {
  if (known.size < limits.CALL_LABELS_MAX) known.add(name);
  return known.has(name) ? name : "other";
}

/** The `label` that a declared model has once it is loaded (create-model.ts). */
function toLoadedLabel(declared: string): string {
  const [, kind, name = ""] = /^(openai-compatible|local|replay):(.*)/s.exec(declared) ?? [];
  if (kind === undefined) return declared;
  if (kind === "replay") return kind;
  return `${kind}:${kind === "local" ? parse(name).name : withoutServer(name)}`;
}

/**
 * Creates both series, so that Prometheus sees the first failure as a rise. Without `ok`, it counts
 * nothing.
 */
function countOutcome(counter: Counter, labels: Record<string, string>, ok?: boolean): void {
  counter.inc({ ...labels, outcome: "ok" }, ok === true ? 1 : 0);
  counter.inc({ ...labels, outcome: "failed" }, ok === false ? 1 : 0);
}
