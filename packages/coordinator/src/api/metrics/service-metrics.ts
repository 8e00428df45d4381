/**
 * Implements the metrics port of the replica (ports.ts) with the Prometheus metrics. To count
 * another event of the log, declare its metric in metrics.ts, and add its case to `countEvent`.
 */
import type { ServiceMetrics } from "../../ports.ts";
import type { StateEvent } from "../../rules/state/store/application.ts";
import type { Metrics } from "./metrics.ts";

export function serviceMetrics(metrics: Metrics): ServiceMetrics {
  let secantMax = 0;

  function negotiated(agreement: number, rejected: string | null, secantSquare: number): void {
    metrics.negotiationDisagreement.set(1 - agreement);
    secantMax = Math.max(secantMax, Math.sqrt(secantSquare));
    metrics.negotiationSecantMax.set(secantMax);
    if (rejected !== null) metrics.stepRejected.inc(rejected);
  }

  function countEvent(event: StateEvent): void {
    switch (event.kind) {
      case "routed":
        metrics.routeDecisions.inc(event.pick.agent, event.pick.routing.reason);
        break;
      case "attempt":
        metrics.steps.inc(event.agent, event.outcome);
        if (event.outcome === "fenced") metrics.fencedWrites.inc();
        if (event.outcome === "committed") {
          metrics.stepSeconds.observe(event.agent, event.serviceMs / 1000);
        }
        break;
      case "handoff":
        metrics.handoffs.inc();
        break;
      case "refused":
        metrics.refusals.inc({ refusal: event.refusal });
        break;
      case "scored":
        metrics.scores.scored(event.name, event.score, event.hasFailed);
        break;
      case "callRetried":
        metrics.callRetries.inc({ agent: event.agent });
        break;
      case "journal":
        if (event.outcome !== "toolEnded") metrics.effects.inc(event.outcome);
        break;
      case "taskEnded":
        metrics.taskEnded(event.status);
        break;
      case "negotiated":
        negotiated(event.agreement, event.rejected, event.secantSquare);
        break;
      default:
    }
  }

  return {
    countEvent,
    negotiated,
    routeSeconds: (seconds) => metrics.routeSeconds.observe(seconds),
    tasksRunning: (count) => metrics.tasksRunning.set(count),
    applied: (index) => metrics.raftAppliedIndex.set(index),
    fencedWrite: () => metrics.fencedWrites.inc(),
    checkpoint: () => metrics.checkpoints.inc("computed"),
    team: (agents, alpha, lipschitzBound) => {
      metrics.setTeam(agents);
      metrics.negotiationAlpha.set(alpha);
      metrics.negotiationLipschitzBound.set(lipschitzBound);
      // The secant is compared with this team's bound, so it restarts with each team.
      secantMax = 0;
      metrics.negotiationSecantMax.set(secantMax);
    },
  };
}
