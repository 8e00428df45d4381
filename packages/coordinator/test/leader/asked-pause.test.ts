/**
 * If a step failed because a service was overloaded, it is retried when that service asked for it,
 * not only after the normal backoff.
 */
import { limits } from "@triad/protocol";
import { expect, it } from "vitest";
import { openTask, registerTeam, registerWorker } from "../state/memory-state.ts";
import { SingleCoordinator } from "../support/single-coordinator.ts";

/** The backoff of the team in memory-state.ts. */
const BACKOFF_MS = 100;

it.each([
  [3_000, 3_000],
  [limits.RETRY_AFTER_MS_MAX * 10, limits.RETRY_AFTER_MS_MAX],
  [1, BACKOFF_MS],
  [-1, BACKOFF_MS],
  ["soon", BACKOFF_MS],
])(
  "a step that is asked to pause for %j ms is retried after %i ms or a little later",
  async (retryAfterMs, waitMs) => {
    const one = new SingleCoordinator();
    one.lead();
    one.release();
    const propose = async (command: Parameters<typeof one.replica.propose>[0]): Promise<void> => {
      const done = one.replica.propose(command);
      one.release();
      await done;
    };
    for (const command of [registerTeam(), registerWorker("w1", "b1"), openTask("t")])
      await propose(command);
    const fence = one.state.tx.task("t")?.step?.members[0]?.fence ?? 0;
    const error = { code: "TRIAD_MODEL_FAILED", message: "status 429", details: { retryAfterMs } };
    const failed = {
      type: "StepFailed",
      task: "t",
      step: 1,
      member: 0,
      fence,
      cause: "threw",
      terminal: false,
    } as const;
    await propose({ ...failed, error, retryAt: 0, assign: [] });
    const pausedMs = (one.state.tx.task("t")?.step?.members[0]?.retryAt ?? 0) - one.clock.now;
    expect(pausedMs).toBeGreaterThanOrEqual(waitMs);
    expect(pausedMs).toBeLessThanOrEqual(waitMs * 1.25);
  },
);
