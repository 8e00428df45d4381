/** Compares the live cluster with virtual time, and explains the differences. */
import { type LiveRun, metricOf } from "./rows.ts";

/** The largest difference that the protocol allows. */
const AGREEMENT = 0.1;
/**
 * If sleeps last longer than this (relative to what was asked), they are part of the difference.
 */
const SLEPT_MAX = 1.05;

/** 1 means that a task takes as long on the live cluster as in virtual time. */
export const agreementOf = ({ live, virtualAtMeasuredHop }: LiveRun): number =>
  metricOf(live, "meanMs") / metricOf(virtualAtMeasuredHop, "meanMs");

export function agreementCaveat(live: readonly LiveRun[]): string {
  if (live.length === 0) return "The live cluster was not part of this profile.";
  const apart = live.filter((run) => Math.abs(agreementOf(run) - 1) > AGREEMENT);
  if (apart.length === 0) {
    return "The live cluster (simulated models: agents that sleep) agrees with virtual time within 10 % in every measured setting, if virtual time uses the hop of that cluster.";
  }
  const slept = live.map(({ sleptOverAsked }) => sleptOverAsked);
  const sleeps =
    Math.max(...slept) <= SLEPT_MAX
      ? "not the sleeps, which lasted"
      : "in part the sleeps, which lasted";
  const each = (read: (run: LiveRun) => string): string => apart.map(read).join(", ");
  return (
    `The live cluster (simulated models: agents that sleep) took ${each((run) => agreementOf(run).toFixed(2))} times virtual time in ${apart.length} of ${live.length} settings (time scale ${each(({ timeScale }) => `1/${timeScale}`)}), a difference of more than 10 %. ` +
    `The reason is ${sleeps} ${span(slept)} times the requested time; an attempt took ${each((run) => extraHopMs(run).toFixed(0))} ms of wall-clock time more than the hop of a single chain, and the time scale multiplies that. ` +
    `The rows don't show how much of this is the cluster's own limit and how much is other work on the machine. The load average, including this run, was ${span(live.map(({ loadAverage }) => loadAverage))}.`
  );
}

/** Extra wall-clock milliseconds per attempt. */
function extraHopMs({ live, virtualAtMeasuredHop, timeScale }: LiveRun): number {
  const later = metricOf(live, "meanMs") - metricOf(virtualAtMeasuredHop, "meanMs");
  return later / timeScale / metricOf(live, "attempts");
}

const span = (values: readonly number[]): string =>
  `${Math.min(...values).toFixed(2)} … ${Math.max(...values).toFixed(2)}`;
