/**
 * Only for teams with `defaults: "0.7"`.
 *
 * Short-term statistics of an agent: success rate, latency and cost of its latest attempts, with
 * exponential decay. The long-term ones (the capability matrix) average hundreds of steps, and
 * react too slowly when a model breaks or comes back. So the router uses the short-term statistics
 * to choose among agents that do the same job. A committed attempt is a successful one.
 */
import { CUSTOMER_MAX } from "../../variants/evidence.ts";

/** `job` is a hash of the step's skills. A failed attempt has no time and no cost. */
export type RecentAttempt = readonly [
  at: number,
  customer: number,
  job: number,
  serviceMs?: number,
  costUsd?: number,
];

const ATTEMPTS_KEPT = 32;
/** An attempt counts half after about this many others at its job, or after an hour. */
const HALF_LIFE_ATTEMPTS = 12;
const HALF_LIFE_MS_MAX = 3_600_000;

/**
 * Adds an attempt. Above a limit, a customer's new attempt replaces their own oldest one, so that
 * one customer can't push out the attempts of others.
 */
export function addAttempt(
  attempts: readonly RecentAttempt[],
  attempt: RecentAttempt,
): readonly RecentAttempt[] {
  // Customer 0 stands for all anonymous tasks, and has no limit.
  const customerAttempts = attempts.filter(
    ([, customer]) => customer !== 0 && customer === attempt[1],
  );
  const replaced = customerAttempts.length < CUSTOMER_MAX ? undefined : customerAttempts[0];
  return [...attempts.filter((one) => one !== replaced), attempt].slice(-ATTEMPTS_KEPT);
}

export function computeHalfLifeMs(
  byAgent: readonly (readonly RecentAttempt[])[],
  now: number,
): number {
  const times = byAgent.flatMap((attempts) => attempts.map(([at]) => at));
  const latest = times.sort((a, b) => a - b).slice(-ATTEMPTS_KEPT);
  const gapMs = (now - (latest[0] ?? now)) / Math.max(1, latest.length);
  return Math.max(1, Math.min(HALF_LIFE_MS_MAX, HALF_LIFE_ATTEMPTS * gapMs));
}

export interface RecentSummary {
  /** The weights of all attempts, and of the committed ones. The newest attempt weighs 1. */
  readonly weight: number;
  readonly committed: number;
  /** Means of the committed ones. */
  readonly serviceMs: number;
  readonly costUsd: number;
  /** What `weight` has faded to by now. */
  readonly evidence: number;
}

/** An agent keeps its last known figures while it gets no work. Only their `evidence` fades. */
export function summarizeAttempts(
  attempts: readonly RecentAttempt[],
  halfLifeMs: number,
  now: number,
): RecentSummary {
  const [newestAt = now] = attempts.at(-1) ?? [];
  const fade = (ageMs: number): number => 0.5 ** (Math.max(0, ageMs) / halfLifeMs);
  let [weight, committed, totalMs, totalUsd] = [0, 0, 0, 0];
  for (const [at, , , serviceMs, costUsd = 0] of attempts) {
    const faded = fade(newestAt - at);
    weight += faded;
    if (serviceMs === undefined) continue;
    committed += faded;
    totalMs += faded * serviceMs;
    totalUsd += faded * costUsd;
  }
  return {
    weight,
    committed,
    serviceMs: committed === 0 ? 0 : totalMs / committed,
    costUsd: committed === 0 ? 0 : totalUsd / committed,
    evidence: weight * fade(now - newestAt),
  };
}
