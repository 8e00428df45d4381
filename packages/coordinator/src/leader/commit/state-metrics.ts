/**
 * Updates the metrics from applied entries. Every coordinator does this, so dashboards show the
 * same after a failover. Entries replayed at a start are not counted again: to Prometheus, a
 * counter that restarts at 500 has grown by 500.
 */

import { SCORING_AGENT } from "@triad/protocol";
import type { ServiceMetrics } from "../../ports.ts";
import type { StateEvent } from "../../rules/state/store/application.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";

export interface StateMetricsPorts {
  readonly state: StateReader;
  readonly metrics: ServiceMetrics;
  readonly warn: (message: string, details: object) => void;
}

interface NegotiationResult {
  readonly agreements: readonly number[];
  readonly rejected: string | null;
  readonly secantSquare: number;
}

export class StateMetrics {
  private readonly ports: StateMetricsPorts;
  /** Undefined once it is measured. */
  private lastStep: { readonly task: string; readonly n: number } | undefined;

  constructor(ports: StateMetricsPorts) {
    this.ports = ports;
    this.reportTeam();
  }

  /** A snapshot replaced the state. */
  restored(index: number): void {
    this.reportTeam();
    this.reportRunningTasks();
    this.ports.metrics.applied(index);
  }

  applied(index: number, events: readonly StateEvent[], replayed: boolean): void {
    this.ports.metrics.applied(index);
    if (events.some(({ kind }) => kind === "team")) this.reportTeam();
    if (!replayed) for (const event of events) this.report(event);
    this.reportRunningTasks();
  }

  /**
   * Measures the negotiation at the last committed step: how far the context vectors of its agents
   * agree. This is computed only when the metrics are read.
   */
  async measureLastStep(
    negotiate: (task: string, n: number) => Promise<NegotiationResult>,
  ): Promise<void> {
    const { lastStep } = this;
    if (lastStep === undefined) return;
    this.lastStep = undefined;
    const { task, n } = lastStep;
    const { agreements, rejected, secantSquare } = await negotiate(task, n);
    const agreement = agreements[n - 1];
    if (agreement !== undefined) this.ports.metrics.negotiated(agreement, rejected, secantSquare);
  }

  /** Counts the event, and logs a warning if an operator should know of it. */
  private report(event: StateEvent): void {
    this.ports.metrics.countEvent(event);
    switch (event.kind) {
      case "taskEvent":
        if (event.record.event === "step")
          this.lastStep = { task: event.task, n: event.record.step };
        break;
      case "variantStopped":
        this.ports.warn("a variant was stopped", {
          agent: event.agent,
          variant: event.variant,
          reason: event.reason,
        });
        break;
      case "factsLost":
        this.ports.warn("two changes of the same facts could not be joined, and one is lost", {
          task: event.task,
          facts: event.names.join(", "),
        });
        break;
      default:
    }
  }

  private reportRunningTasks(): void {
    this.ports.metrics.tasksRunning(this.ports.state.meta().running);
  }

  private reportTeam(): void {
    const team = this.ports.state.team();
    if (team === undefined) return;
    // The last step ran in the previous team, so it must not be compared with this team's bound.
    this.lastStep = undefined;
    const scorer = this.ports.state.agent(SCORING_AGENT) === undefined ? [] : [SCORING_AGENT];
    this.ports.metrics.team([...scorer, ...team.agents], team.alpha, team.lipschitzBound);
    // `alpha` is the step size by which agents move their context vectors towards each other. The
    // Lipschitz bound determines up to which step size the vectors are sure to converge.
    const { alpha, lipschitzBound, name } = team;
    if (team.negotiation.stepPolicy === "unsafe")
      this.ports.warn("the step size of this team's negotiation is not limited", {
        team: name,
        alpha,
        lipschitzBound,
      });
  }
}
