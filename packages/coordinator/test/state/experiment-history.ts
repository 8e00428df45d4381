/**
 * What the log must contain before a team may run without a bound on its step size, and what such
 * steps do in apply. Uses node:assert, so that both vitest and the mutant runner can run it.
 */
import assert from "node:assert/strict";
import {
  CONTEXT_DIM,
  floatsFromBytes,
  type NegotiationManifest,
  type TeamManifest,
} from "@triad/protocol";
import {
  finished,
  MemoryState,
  manifest,
  openTask,
  pick,
  registerTeam,
  registerWorker,
} from "./memory-state.ts";

const BETA = 0.2;
/** The largest eigenvalue of a uniform team of two: λ n/(n − 1) + β. */
export const TOP = 2 + BETA;

const unsafe = (alpha: number, more: Partial<NegotiationManifest> = {}): NegotiationManifest => ({
  alpha,
  lambda: 1,
  beta: BETA,
  weights: "uniform",
  stepPolicy: "unsafe",
  ...more,
});

export const unsafeTeam = (alpha: number, more: Partial<NegotiationManifest> = {}): TeamManifest =>
  manifest({ name: `unsafe-${alpha}`, negotiation: unsafe(alpha, more) });

/**
 * Ordinary clusters always refuse such a team. Only a cluster marked as an experiment before its
 * first team accepts it.
 */
export function onlyAnExperimentIsUnsafe(): void {
  const state = new MemoryState();
  const refusal = state.one(registerTeam(unsafeTeam(0.01)), 1_000);
  assert.equal(refusal.code, "TRIAD_STEP_TOO_LARGE", "an ordinary cluster took an unsafe team");
  assert.equal(state.tx.team(), undefined);
  state.apply([registerTeam()], 1_100);
  assert.equal(
    state.one({ type: "SetConfig", experiment: true }, 1_200).outcome,
    "refused",
    "it became an experiment's after its first team",
  );
  assert.equal(state.one(registerTeam(unsafeTeam(0.01)), 1_300).code, "TRIAD_STEP_TOO_LARGE");

  const lab = new MemoryState();
  assert.equal(lab.one({ type: "SetConfig", experiment: true }, 1_000).outcome, "ok");
  lab.one({ type: "SetConfig", retentionMs: 5_000 }, 1_100);
  assert.equal(lab.tx.config().experiment, true, "another setting took the flag back");
  assert.equal(lab.one(registerTeam(unsafeTeam(5)), 1_200).outcome, "ok");
  assert.equal(lab.tx.team()?.alpha, 5);
  const graph = { movers: "team", rounds: 1, edges: [] } as const;
  const bounded = manifest({
    name: "bounded",
    negotiation: { ...unsafe(0.01), stepPolicy: "reject", experiment: graph },
  });
  assert.equal(
    lab.one(registerTeam(bounded), 1_300).code,
    "TRIAD_TEAM_INVALID",
    "an experiment's graph came in under a bound",
  );
}

const evidenceOf = (value: number): { readonly vector: Uint8Array; readonly scale: number } => {
  const vector = new Uint8Array(CONTEXT_DIM);
  vector[0] = value < 0 ? 256 - 127 : 127;
  return { vector, scale: Math.abs(value) };
};

/**
 * Starts a conversation with alice at +x and bob at −x, the top eigenvector of two, and commits
 * `steps` steps in which the whole team moves. Returns the first coordinate of alice's C after each
 * step, and the reasons of refusals.
 */
export function playTogether(
  alpha: number,
  steps: number,
): { readonly contexts: readonly number[]; readonly rejected: readonly string[] } {
  const state = new MemoryState(1);
  const experiment = { movers: "team", rounds: 1, edges: [] } as const;
  const still = unsafeTeam(1e-300, { experiment });
  state.apply(
    [
      { type: "SetConfig", experiment: true },
      registerTeam(still),
      registerWorker("w1", "b1", still),
    ],
    1_000,
  );
  let n = 0;
  const step = (agent: string, evidence?: number): readonly string[] => {
    const task = `t${++n}`;
    state.one(
      openTask(task, { conversation: "c", assign: [pick(state, task, 1, agent, "w1")] }),
      2_000 + n,
    );
    const more = evidence === undefined ? {} : { evidence: evidenceOf(evidence) };
    const { events } = state.apply([finished(state, task, more)], 2_000 + n);
    return events.flatMap((event) =>
      event.kind === "negotiated" && event.rejected !== null ? [event.rejected] : [],
    );
  };
  step("alice", 0.5);
  step("bob", -0.5);
  state.one(
    { type: "WorkerLost", worker: "w1", token: state.tx.worker("w1")?.token ?? 0, reason: "left" },
    3_000,
  );
  const moving = unsafeTeam(alpha, { experiment });
  state.apply([registerTeam(moving), registerWorker("w1", "b2", moving)], 3_100);
  const contexts: number[] = [];
  const rejected: string[] = [];
  for (let i = 0; i < steps; i++) {
    rejected.push(...step("alice"));
    contexts.push(
      floatsFromBytes(state.tx.context("c", "alice")?.context ?? new Uint8Array(0))[0] ??
        Number.NaN,
    );
  }
  return { contexts, rejected };
}

/**
 * T1 through apply: the deviation grows by |1 − α λ_max| per committed step. A value that is no
 * longer finite is never stored.
 */
export function unsafeGrowsAsTheorySays(): void {
  for (const alphaL of [0.5, 1.5, 1.99, 2.05, 2.5]) {
    const { contexts } = playTogether(alphaL / TOP, 12);
    const fixed = (BETA / TOP) * 0.5;
    const growth = ((contexts[3]! - fixed) / (contexts[0]! - fixed)) ** 1 / (1 - alphaL) ** 3;
    assert.ok(
      Math.abs(growth - 1) < 1e-5,
      `αL ${alphaL}: three rounds grew ${growth} times what theory says`,
    );
  }
  const { contexts, rejected } = playTogether(4 / TOP, 120);
  assert.ok(Math.max(...contexts.map(Math.abs)) > 1e30, "unsafe kept to the unit ball");
  assert.ok(contexts.every(Number.isFinite), "a context that is not finite was stored");
  assert.deepEqual([...new Set(rejected)], ["nonFinite"]);
}
