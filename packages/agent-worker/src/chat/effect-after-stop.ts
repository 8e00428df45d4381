/**
 * Runs an effect after Stop with its own `timeoutMs` and retries. The step is stopped by then, so
 * nothing is recorded, and a crash ends the retries.
 */

import type { EffectOptions } from "../authoring/turn.ts";
import { CLOCK } from "../clock.ts";
import type { OwnCall } from "../effects/call.ts";
import type { CallOutcome } from "../effects/call-outcome.ts";
import { hashJson } from "../effects/input/call-input.ts";
import { invokeCall } from "../effects/observe/invocation.ts";
import { type CallPolicy, createPolicy } from "../effects/policy.ts";
import { CallRetries } from "../effects/retry/call-retries.ts";
import { sleepOnTimer } from "../effects/timeouts/pause-step.ts";
import type { ChatPorts } from "./chat-ports.ts";

/** The tries that an effect has begun before Stop. */
export interface BegunTries {
  readonly key: string;
  readonly count: number;
  readonly firstAtMs: number;
  readonly latestAtMs: number;
  readonly latest: Promise<unknown>;
}

interface StoppedEffect {
  readonly name: string;
  readonly key: string;
  readonly options: EffectOptions;
  readonly begun: BegunTries | undefined;
  run(key: string): unknown;
}

/** No retry begins later than this after Stop. */
export const RETRY_AFTER_STOP_MS = 60_000;

export async function runAfterStop(effect: StoppedEffect, ports: ChatPorts): Promise<unknown> {
  const { name, begun, options } = effect;
  const { onDoubt, certain, readOnly, retryForMs } = options;
  const retry = options.retry ?? (retryForMs === undefined ? undefined : {});
  const call: OwnCall = {
    kind: "effect",
    name,
    input: null,
    options: { onDoubt, certain, readOnly, retry, retryForMs },
    skipsDefaultRetries: true,
  };
  const retried = { call, policy: createPolicy(call, {}) };
  const retries = new CallRetries();
  let until = Math.min(
    ports.end.abortedAtMs + RETRY_AFTER_STOP_MS,
    (begun?.firstAtMs ?? CLOCK.wallMs()) + (retryForMs ?? Number.POSITIVE_INFINITY),
  );
  const { sleep = sleepOnTimer } = ports.calls;

  for (let tries = begun?.count ?? 1; ; tries++) {
    const outcome = await makeTry(retried, effect, tries, ports);
    if (outcome.state === "succeeded") {
      return outcome.value;
    }
    const backoffMs = retries.decide(retried, outcome, tries, until);
    if (typeof backoffMs !== "number") {
      // The task has ended, so the log is the only place where an operator can see this.
      ports.calls.warn(`the effect "${name}" has failed after Stop: ${String(outcome.error)}`);
      throw outcome.error;
    }
    const endsAt = CLOCK.wallMs() + backoffMs;
    await sleep(backoffMs, new AbortController().signal);
    // The test kit skips a backoff, and the skipped time counts too.
    until -= Math.max(0, endsAt - CLOCK.wallMs());
  }
}

/** Begins try number `tries`, or awaits it if it has begun before Stop. */
function makeTry(
  retried: { readonly call: OwnCall; readonly policy: CallPolicy },
  { name, key: firstKey, options, begun, run }: StoppedEffect,
  tries: number,
  { calls, journal }: ChatPorts,
): Promise<CallOutcome> {
  const joined = tries === begun?.count ? begun : undefined;
  const needsNewKey = options.onDoubt === "repeat" && tries > 1 && joined === undefined;
  const key = needsNewKey ? hashJson([firstKey, tries]) : firstKey;
  const elapsedMs = joined === undefined ? 0 : CLOCK.wallMs() - joined.latestAtMs;
  const timed = {
    kind: "effect",
    name,
    timeoutMs: options.timeoutMs && Math.max(1, options.timeoutMs - elapsedMs),
    // A retry waits for an earlier try that has timed out and still runs.
    listIdentities: () => (joined === undefined ? [firstKey] : []),
    signal: new AbortController().signal,
  } as const;
  return invokeCall(
    retried,
    () => calls.callTimeouts.run(timed, () => joined?.latest ?? run(key)),
    {
      journal,
      keys: [key],
      // The requests of a try that began before Stop were not seen here.
      judgesRequests: joined === undefined && options.readOnly !== true,
      sharesKey: false,
      keyNotes: undefined,
      followsUnknownTry: false,
      isDuplicate: false,
      isRetriedLater: () => true,
      pauseStepTimeout: calls.pause,
      nowMs: calls.nowMs,
      isAborted: () => false,
    },
  );
}
