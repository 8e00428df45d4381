/** Connects the services' metrics port to the Prometheus metrics. */
import type { EndStatus } from "@triad/protocol";
import type { ServiceMetrics } from "../../ports.ts";
import type { Metrics } from "./metrics.ts";

export function serviceMetrics(metrics: Metrics): ServiceMetrics {
  let secantMax = 0;
  return {
    routed: (agent, reason) => metrics.routeDecisions.inc(agent, reason),
    routeSeconds: (seconds) => metrics.routeSeconds.observe(seconds),
    attempt: (agent, outcome, serviceMs) => {
      metrics.steps.inc(agent, outcome);
      if (outcome === "committed") metrics.stepSeconds.observe(agent, serviceMs / 1000);
    },
    handoff: () => metrics.handoffs.inc(),
    refused: (refusal) => metrics.refusals.inc({ refusal }),
    scored: (name, score, hasFailed) => metrics.scores.scored(name, score, hasFailed),
    effect: (outcome) => metrics.effects.inc(outcome),
    callRetried: (agent) => metrics.callRetries.inc({ agent }),
    taskEnded: (status) => metrics.taskEnded(status as EndStatus),
    tasksRunning: (count) => metrics.tasksRunning.set(count),
    applied: (index) => metrics.raftAppliedIndex.set(index),
    fencedWrite: () => metrics.fencedWrites.inc(),
    checkpoint: () => metrics.checkpoints.inc("computed"),
    negotiated: (agreement, rejected, secantSquare) => {
      metrics.negotiationDisagreement.set(1 - agreement);
      secantMax = Math.max(secantMax, Math.sqrt(secantSquare));
      metrics.negotiationSecantMax.set(secantMax);
      if (rejected !== null) metrics.stepRejected.inc(rejected);
    },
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
