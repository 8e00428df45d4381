/**
 * All metrics of a coordinator, as typed fields. Each instance has its own registry, so two
 * coordinators in one process (in tests and the simulator) never share a counter.
 *
 * - M1: Every metric is listed with its `# TYPE` from the first scrape on, even if it has never
 *   changed.
 * - M2: Every coordinator counts the same log. The help text of such a metric says so, because a
 *   sum over coordinators would be too high.
 * - M3: No label takes unbounded input. Agents are those of the team, reasons and outcomes those
 *   listed here. All others become `other`.
 */

import type { LoopLag } from "@triad/protocol";
import {
  type ClusterView,
  END_STATUSES,
  type EndStatus,
  limits,
  REFUSALS,
  ROUTE_REASONS,
} from "@triad/protocol";
import { listFaults } from "@triad/protocol/internal";
import { Counter, Gauge, Histogram, Registry } from "prom-client";
import type { Clock } from "../../ports.ts";
import { ActorMetrics } from "./actor-metrics.ts";
import { BoundedLabel } from "./bounded-label.ts";
import {
  AgentCounter,
  AgentHistogram,
  EventCounter,
  OutcomeCounter,
  ReasonCounter,
} from "./bounded-metrics.ts";
import { DiskMetrics } from "./disk-metrics.ts";
import { measureProcess } from "./event-loop-lag.ts";
import { MatrixMetrics } from "./matrix-metrics.ts";
import { ScoreMetrics } from "./score-metrics.ts";
import { VersionMetrics } from "./version-metrics.ts";

/**
 * 50 µs to 1 s covers a routing decision, an fsync and a commit. Anything longer is an outage, not
 * a latency.
 */
const LATENCY_BUCKETS_SECONDS: readonly number[] = [
  0.00005, 0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1,
];
/** A step is plain code (a millisecond) or a model's answer (many seconds). */
const STEP_BUCKETS_SECONDS: readonly number[] = [
  0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60,
];

/** Follows M2. */
const FROM_LOG =
  "Every coordinator counts the same log: take the maximum over coordinators, not the sum.";

/** For shares. Finer where good values lie. */
const SHARE_BUCKETS: readonly number[] = [0.1, 0.25, 0.5, 0.75, 0.9, 0.99, 1];

/** How an attempt of a step ended. */
const STEP_OUTCOMES: readonly string[] = ["committed", "failed", "lost", "fenced"];
const EFFECT_OUTCOMES: readonly string[] = [
  "intended",
  "done",
  "failed",
  "doubt",
  "asked",
  "resolved",
];
/** Why a negotiated step was rejected or shortened. */
const STEP_REJECTIONS: readonly string[] = ["nonFinite", "normTooLarge", "tooLarge", "clamped"];
/** What happened to a snapshot, sent or received. */
const SNAPSHOT_EVENTS: readonly string[] = [
  "offered",
  "sent",
  "failed",
  "received",
  "refused",
  "installed",
];
/** Why a received message was dropped. */
const FRAME_DROPS: readonly string[] = ["invalid", "tooLarge", "overflow", "late"];

export class Metrics {
  readonly registry: Registry = new Registry();

  readonly raftTerm: Gauge = this.#gauge(
    "triad_raft_term",
    "Current Raft term of this coordinator.",
  );
  readonly raftCommitIndex: Gauge = this.#gauge(
    "triad_raft_commit_index",
    "Highest log index known to be committed.",
  );
  readonly raftAppliedIndex: Gauge = this.#gauge(
    "triad_raft_applied_index",
    "Highest log index applied to the state.",
  );
  readonly raftIsLeader: Gauge = this.#gauge(
    "triad_raft_is_leader",
    "1 if this coordinator leads, else 0.",
  );
  readonly raftElections: Counter = this.#counter(
    "triad_raft_elections_total",
    "Elections in which this coordinator was a candidate.",
  );

  readonly logFirstIndex: Gauge = this.#gauge(
    "triad_log_first_index",
    "First entry in the log. Earlier entries are only part of the state.",
  );
  readonly logBytes: Gauge = this.#gauge("triad_log_bytes", "Bytes of the log's files.");
  readonly snapshots: EventCounter;
  readonly checkpoints: EventCounter = new EventCounter(
    this.#labelled(
      "triad_checkpoints_total",
      "Checkpoints of the state. All count as `computed`; `stored` stays at 0.",
      "event",
    ),
    ["computed", "stored"],
  );

  readonly commitSeconds: Histogram = this.#latency(
    "triad_commit_seconds",
    "Time from a proposal to its commit by a majority.",
  );
  readonly fsyncSeconds: Histogram = this.#latency(
    "triad_fsync_seconds",
    "Time of one sync of the log to disk.",
  );
  readonly routeSeconds: Histogram = this.#latency(
    "triad_route_seconds",
    "Time of one routing decision.",
  );

  readonly leaderQueueSeconds: Gauge = this.#gauge(
    "triad_leader_queue_seconds",
    "The longest wait of a command of running work at the leader, within the last second. Above 0.25, new tasks wait, and more workers don't help. 0 at followers.",
  );

  readonly busyRatio: Gauge = this.#gauge(
    "triad_coordinator_busy_ratio",
    "Share of five recent seconds in which the main thread computed. Above 0.8, more workers don't help.",
  );
  readonly bottleneck: Gauge<"kind"> = new Gauge({
    name: "triad_bottleneck",
    help: "1 for what limits the cluster now: `workers`, a `coordinator` or a `model`. Take the maximum over the coordinators.",
    labelNames: ["kind"],
    registers: [this.registry],
  });

  readonly handoffs: Counter = this.#counter(
    "triad_handoffs_total",
    `Committed hand-offs from agent to agent. ${FROM_LOG}`,
  );
  readonly refusals: Counter<"refusal"> = this.#labelled(
    "triad_guardrail_refusals_total",
    `Tasks in which a guardrail refused the message (\`input\`) or the answer (\`output\`). They also count as completed. ${FROM_LOG}`,
    "refusal",
  );
  readonly tasksRunning: Gauge = this.#gauge(
    "triad_tasks_running",
    `Tasks that have been accepted and have not ended. ${FROM_LOG}`,
  );
  readonly tasksStopped: Gauge = this.#gauge(
    "triad_tasks_stopped",
    `Tasks that wait for an operator, because their code no longer fits their records. ${FROM_LOG}`,
  );
  readonly tasksWaiting: Gauge<"for">;
  readonly modelCallsWaiting: Gauge<"model"> = new Gauge({
    name: "triad_model_calls_waiting",
    help: "Calls that wait for the limits of a model, for the longest lines. More workers don't help them. Every coordinator shows the leader's figures: take the maximum.",
    labelNames: ["model"],
    registers: [this.registry],
  });
  readonly matrix: MatrixMetrics = new MatrixMetrics(this.registry);
  readonly faults: Gauge<"kind" | "name"> = new Gauge({
    name: "triad_fault",
    help: "1 for each fault that the dashboard shows, such as an empty `pool`, a failing `tool` or `model`, or the `outage` of a service. Take the maximum over the coordinators.",
    labelNames: ["kind", "name"],
    registers: [this.registry],
  });
  readonly poolTasksWaiting: Gauge<"pool"> = new Gauge({
    name: "triad_pool_tasks_waiting",
    help: "Tasks that wait for a slot in a pool of workers, if the team has pools. Every coordinator shows the leader's figures: take the maximum.",
    labelNames: ["pool"],
    registers: [this.registry],
  });
  readonly poolWorkers: Gauge<"pool"> = new Gauge({
    name: "triad_pool_workers",
    help: `Workers that are up in a pool, if the team has pools. ${FROM_LOG}`,
    labelNames: ["pool"],
    registers: [this.registry],
  });
  readonly webhooks: Counter<"outcome"> = this.#labelled(
    "triad_webhooks_total",
    "Delivery attempts of webhooks: `accepted`, `refused` with another status than 2xx, or `failed` without an answer. Only the leader sends.",
    "outcome",
  );
  readonly webhooksPending: Gauge = this.#gauge(
    "triad_webhooks_pending",
    "Webhooks that are not accepted yet, of all addresses. 0 at followers.",
  );
  readonly filesStuck: Gauge = this.#gauge(
    "triad_files_stuck",
    "Objects of deleted files and of broken uploads that this coordinator has failed to remove from the store. It tries again every 30 seconds.",
  );
  /**
   * A counter, not a gauge: a coordinator whose state differs stops within a heartbeat, possibly
   * between two scrapes.
   */
  readonly stateDifferences: Counter = this.#counter(
    "triad_state_differences_total",
    "Heartbeats (4 per second) in which another coordinator's state hash differed from this one's at the same entry.",
  );
  readonly clockOffset: Gauge = this.#gauge(
    "triad_clock_offset_seconds",
    "How far this machine's clock is ahead of the time that most coordinators agree on. 0 if they differ by less than 2 seconds, or only for a moment.",
  );
  readonly fencedWrites: Counter = this.#counter(
    "triad_fenced_writes_total",
    "Results refused because another worker owned the step. The leader counts most: take the maximum over coordinators, not the sum.",
  );
  readonly agentStateBytes: Gauge = this.#gauge(
    "triad_agent_state_bytes",
    `Bytes of the agents' state (prompts, vectors for routing, matrices). ${FROM_LOG}`,
  );

  readonly negotiationAlpha: Gauge = this.#gauge(
    "triad_negotiation_alpha",
    "Step size of the negotiation.",
  );
  readonly negotiationLipschitzBound: Gauge = this.#gauge(
    "triad_negotiation_lipschitz_bound",
    "Proven bound of the Lipschitz constant.",
  );
  readonly negotiationSecantMax: Gauge = this.#gauge(
    "triad_negotiation_lipschitz_secant_max",
    "Largest secant of the field over this team's moves, of which each scrape measures the last. The Lipschitz constant is at least this large. If it exceeds the proven bound, that bound is wrong.",
  );
  readonly negotiationDisagreement: Gauge = this.#gauge(
    "triad_negotiation_disagreement",
    "1 - agreement after the last committed step.",
  );

  /**
   * Comes with feedback, because it needs to know the correct facts. Counted only by the
   * coordinator that received the feedback.
   */
  readonly slotRecall: Histogram = new Histogram({
    name: "triad_slot_recall",
    help: "Share of the necessary facts that a task knew, as reported in feedback.",
    buckets: [...SHARE_BUCKETS],
    registers: [this.registry],
  });

  readonly disk: DiskMetrics = new DiskMetrics(this.registry);
  readonly scores: ScoreMetrics = new ScoreMetrics(this.registry, FROM_LOG);
  readonly actors: ActorMetrics = new ActorMetrics(this.registry, FROM_LOG);
  readonly versions: VersionMetrics = new VersionMetrics(this.registry, FROM_LOG);

  readonly routeDecisions: AgentCounter<"reason">;
  readonly steps: AgentCounter<"outcome">;
  readonly stepSeconds: AgentHistogram;
  readonly stepRejected: ReasonCounter;
  readonly framesDropped: ReasonCounter;
  readonly effects: OutcomeCounter;
  readonly callRetries: Counter<"agent">;

  readonly #agents = new BoundedLabel();
  readonly #agentSeries: readonly { remove: (agent: string) => void }[];
  readonly #tasks: Counter<"status">;
  readonly loopLag: LoopLag;

  /** @param clock lets the lag measurement share its timer with other periodic work */
  constructor(clock?: Clock) {
    const decisions = this.#labelled(
      "triad_route_decisions_total",
      `Routing decisions, by chosen agent and reason. ${FROM_LOG}`,
      "agent",
      "reason",
    );
    const steps = this.#labelled(
      "triad_steps_total",
      `Attempts of steps that ended, by agent and outcome. ${FROM_LOG}`,
      "agent",
      "outcome",
    );
    const stepSeconds = new Histogram({
      name: "triad_step_seconds",
      help: `Service time of a committed step, from its start in the thread to its end. ${FROM_LOG}`,
      labelNames: ["agent"],
      buckets: [...STEP_BUCKETS_SECONDS],
      registers: [this.registry],
    });
    this.routeDecisions = new AgentCounter(
      decisions,
      this.#agents,
      "reason",
      new BoundedLabel(ROUTE_REASONS),
    );
    this.steps = new AgentCounter(steps, this.#agents, "outcome", new BoundedLabel(STEP_OUTCOMES));
    this.stepSeconds = new AgentHistogram(stepSeconds, this.#agents);
    this.#agentSeries = [
      {
        remove: (agent) =>
          ROUTE_REASONS.forEach((reason) => void decisions.remove({ agent, reason })),
      },
      {
        remove: (agent) =>
          STEP_OUTCOMES.forEach((outcome) => void steps.remove({ agent, outcome })),
      },
      { remove: (agent) => stepSeconds.remove({ agent }) },
    ];

    this.tasksWaiting = new Gauge({
      name: "triad_tasks_waiting",
      help: `Tasks that can't continue by themselves, by what they wait for: a worker, a person's answer, a signal, an unavailable service, or an operator who fixes a model's key or credit. ${FROM_LOG}`,
      labelNames: ["for"],
      registers: [this.registry],
    });
    for (const what of ["worker", "person", "service", "operator", "signal"])
      this.tasksWaiting.set({ for: what }, 0);

    this.#tasks = this.#labelled(
      "triad_tasks_total",
      `Tasks that ended, by status. ${FROM_LOG}`,
      "status",
    );
    for (const status of END_STATUSES) this.#tasks.inc({ status }, 0);
    for (const outcome of ["accepted", "refused", "failed"]) this.webhooks.inc({ outcome }, 0);
    for (const refusal of REFUSALS) this.refusals.inc({ refusal }, 0);
    const rejected = this.#labelled(
      "triad_step_rejected_total",
      "Negotiated steps that were refused or shortened. This is a sample: each scrape looks only at the latest step. Take the maximum over coordinators, not the sum.",
      "reason",
    );
    this.stepRejected = new ReasonCounter(rejected, STEP_REJECTIONS);
    const dropped = this.#labelled(
      "triad_frames_dropped_total",
      "Messages that were dropped, by reason.",
      "reason",
    );
    this.framesDropped = new ReasonCounter(dropped, FRAME_DROPS);
    const snapshots = this.#labelled(
      "triad_snapshots_total",
      "Snapshots of the state that were sent or received, by event.",
      "event",
    );
    this.snapshots = new EventCounter(snapshots, SNAPSHOT_EVENTS);
    const effects = this.#labelled(
      "triad_effects_total",
      `Effects of steps, by outcome. ${FROM_LOG}`,
      "outcome",
    );
    this.effects = new OutcomeCounter(effects, EFFECT_OUTCOMES);
    this.callRetries = this.#labelled(
      "triad_call_retries_total",
      `Retries of effects, tools and undos, by agent. ${FROM_LOG}`,
      "agent",
    );

    this.loopLag = measureProcess(this.registry, clock);
  }

  setFaults(cluster: ClusterView, now: number): void {
    this.tasksStopped.set(cluster.stoppedTasks ?? 0);
    this.faults.reset();
    for (const fault of listFaults(cluster, now)) this.faults.set(fault, 1);
  }

  setBottleneck({ bottleneck }: ClusterView): void {
    for (const kind of ["workers", "coordinator", "model"]) {
      this.bottleneck.set({ kind }, Number(kind === bottleneck?.kind));
    }
  }

  setPools(pools: ClusterView["pools"] = []): void {
    this.poolTasksWaiting.reset();
    this.poolWorkers.reset();
    for (const { pool, workers, waiting } of pools) {
      this.poolTasksWaiting.set({ pool }, waiting);
      this.poolWorkers.set({ pool }, workers);
    }
  }

  taskEnded(status: EndStatus): void {
    this.#tasks.inc({ status });
  }

  /**
   * Sets the agents that may appear as a label, only the first ones of a large team. Removes the
   * series of agents that are gone.
   */
  setTeam(agents: Iterable<string>): void {
    for (const gone of this.#agents.replace([...agents].slice(0, limits.AGENT_LABELS_MAX)))
      for (const series of this.#agentSeries) series.remove(gone);
  }

  /** Stops measuring the event loop. */
  close(): void {
    this.loopLag.stop();
    this.registry.clear();
  }

  #gauge(name: string, help: string): Gauge {
    return new Gauge({ name, help, registers: [this.registry] });
  }

  #counter(name: string, help: string): Counter {
    return new Counter({ name, help, registers: [this.registry] });
  }

  #labelled<Label extends string>(
    name: string,
    help: string,
    ...labelNames: Label[]
  ): Counter<Label> {
    return new Counter({ name, help, labelNames, registers: [this.registry] });
  }

  #latency(name: string, help: string): Histogram {
    return new Histogram({
      name,
      help,
      buckets: [...LATENCY_BUCKETS_SECONDS],
      registers: [this.registry],
    });
  }
}

/** @param isStrict leaves out the metrics whose names break the conventions of Prometheus */
export function createMetrics(clock?: Clock, isStrict: boolean = false): Metrics {
  const metrics = new Metrics(clock);
  if (isStrict) removeMisnamedGauges(metrics.registry);
  return metrics;
}

/** Only the name of a counter may end in `_total`. prom-client has gauges with such names. */
function removeMisnamedGauges(registry: Registry): void {
  for (const { name } of registry.getMetricsAsArray()) {
    const isGauge = registry.getSingleMetric(name) instanceof Gauge;
    if (isGauge && name.endsWith("_total")) registry.removeSingleMetric(name);
  }
}
