/**
 * Waits for a question, a sleep or a subagent. The cluster records their outcomes, so the step is
 * suspended once it has nothing else to do. Its replay gets the outcome, or its code that was kept in memory.
 */

import { CLOCK } from "../../clock.ts";
import type { RecordedEffect } from "../../core/index.ts";
import type { EffectCall } from "../call.ts";
import { never } from "../order/phase.ts";
import type { CallResults } from "./call-results.ts";
import type { PendingCall } from "./effect-log.ts";

/** Timers can't be longer. No run of a step lasts that long. */
const TIMER_MS_MAX = 2 ** 31 - 1;

export async function awaitCluster(
  results: CallResults,
  pending: PendingCall,
  record?: RecordedEffect,
): Promise<unknown> {
  const { stepRun } = results;
  const { phase, activity, log, queue, waits } = stepRun;
  const { call, input, policy } = pending;
  const ref = record ?? stepRun.allocateRecord(input.sought);
  const isSubagent = policy.kind.endedBy === "task";
  log.noteRecord(ref, pending);
  if (record?.isOpen !== true) {
    stepRun.openTry(ref.n, pending);
    try {
      const earlier = pending.repeats === undefined ? undefined : { repeats: pending.repeats };
      await stepRun.recordIntent({ ref, pending, earlier, keepsRunning: !isSubagent });
    } finally {
      stepRun.closeTry(ref.n);
    }
  }

  const isQuestion = !isSubagent && call.kind !== "sleep";
  if (isQuestion || "signal" in call) activity.ignoreBackoffs();
  if (pending.question !== undefined || ("stop" in call && call.stop))
    return waits.awaitDecision(ref.n);
  const answer = await (isSubagent
    ? waits.awaitAnswer(ref.n)
    : waits.awaitRecord(ref.n, awaitEndOfSleep(call, record?.until)));
  if (answer !== undefined) return results.replay(answer, answer.outcome, pending);

  // The worker's own timer has ended the sleep.
  if (phase.isOver) return never();
  await queue.awaitDelivery(ref.n, true);
  const outcome = { state: "succeeded", value: undefined, serviceMs: 0 } as const;
  return results.record(ref.n, { is: "result", outcome }, pending);
}

/**
 * Normally the cluster ends a sleep. But a sleep that is raced against a call must be able to win.
 * So the worker has a timer too, and the log records which result the code got first.
 * @param until the end of the sleep, if an earlier run began it
 */
function awaitEndOfSleep(call: EffectCall, until: number | undefined): Promise<void> {
  // Only the cluster knows whether a signal came in time.
  if (call.kind !== "sleep" || call.signal !== undefined) return never();
  const leftMs = until === undefined ? call.answer?.withinMs : until - CLOCK.wallMs();
  if (leftMs === undefined || leftMs > TIMER_MS_MAX) return never();
  return new Promise((resolve) => CLOCK.scheduleUnref(Math.max(0, leftMs), resolve));
}
