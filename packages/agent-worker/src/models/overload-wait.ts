/**
 * Waits while a model's endpoint is overloaded or away. Such a refusal costs time, but no attempt
 * of the step.
 *
 * - O1: The pauses grow, up to a maximum, whatever the endpoint says.
 * - O2: A limit of the account (429, or a `Retry-After`) holds for the whole cluster, so calls wait
 *   in the queue of model-queue.ts. In any other case, and without a cluster, each call waits on
 *   its own, with a random share, so that calls that were refused together do not collide again.
 * - O3: Waiting ends. An endpoint that names a time is believed for longer than one that does not.
 */
import { setTimeout as sleepFor } from "node:timers/promises";
import { TriadError } from "@triad/protocol";
import type { CallEnd, Sleep } from "../ports.ts";
import type { LinePorts } from "../tools/call-limits.ts";

/** The first pause. */
const PAUSE_MS = 250;
/** With a larger factor, a call would wait for long after the endpoint has recovered. */
const GROWTH = 1.5;
/** From here on, the pauses grow no more. */
const PAUSE_MS_MAX = 15_000;
/** How much longer a call may wait at random, as a share of its pause. */
const SPREAD = 0.5;
/**
 * Maximum total wait for one answer if the endpoint says when to come back. After that, the attempt
 * fails.
 */
const WAIT_MS_MAX = 3_600_000;
/** The same if it does not: it may be gone for good. */
const UNTOLD_MS_MAX = 25_000;
/**
 * A longer pause fails the attempt. The leader then waits until the next one, so that the step does
 * not hold its worker.
 */
const ASKED_MS_MAX = 300_000;
/** Gateways round down, and then send a time that says nothing. */
const TOLD_MS_MIN = 1_000;
const TOO_MANY_REQUESTS = 429;

export interface OverloadPorts extends LinePorts {
  random(): number;
  log(message: string): void;
  /** Default: a timer. */
  readonly sleep?: Sleep | undefined;
  /** Whether the call may be made again after this error. Default: always. */
  mayRepeat?(error: unknown): boolean;
}

/** @throws what `ask` throws, unless waiting may help and there is time left to wait */
export async function waitOutOverload<T extends Tokens>(
  model: string,
  ask: () => Promise<T>,
  ports: OverloadPorts,
): Promise<T> {
  let waitedMs = 0;
  for (let refusals = 0; ; refusals++) {
    const end = await turnAt(model, ports);
    try {
      const answer = await ask();
      end({ tokens: answer.tokensIn + answer.tokensOut });
      return answer;
    } catch (error) {
      const refusal = ports.mayRepeat?.(error) === false ? undefined : refusalIn(error);
      const pauseMs = Math.max(
        refusal?.askedMs ?? 0,
        Math.min(PAUSE_MS_MAX, Math.round(PAUSE_MS * GROWTH ** refusals)),
      );
      const isShared = refusal?.isOfAccount === true && ports.turn !== undefined;
      end(isShared ? { pauseMs } : {});
      if (refusal === undefined || waitedMs >= refusal.waitMsMax) throw error;
      if (refusals === 0) ports.log(`waiting for the model: ${(error as Error).message}`);
      waitedMs += pauseMs; // other time in the queue is not caused by refusals
      if (!isShared) await pause(Math.round(pauseMs * (1 + SPREAD * ports.random())), ports);
    }
  }
}

interface Tokens {
  readonly tokensIn: number;
  readonly tokensOut: number;
}

/** The step's clock stands still while it waits. */
async function turnAt(model: string, ports: OverloadPorts): Promise<(end: CallEnd) => void> {
  if (ports.turn === undefined) return () => undefined;
  const goOn = ports.pause();
  try {
    return await ports.turn(model, ports.signal());
  } finally {
    goOn();
  }
}

async function pause(ms: number, ports: OverloadPorts): Promise<void> {
  const {
    sleep = (duration: number, signal: AbortSignal) => sleepFor(duration, undefined, { signal }),
  } = ports;
  const goOn = ports.pause();
  const signal = ports.signal();
  try {
    await sleep(ms, signal);
  } catch (error) {
    throw signal.aborted ? signal.reason : error;
  } finally {
    goOn();
  }
}

interface Refusal {
  /** The pause that the endpoint asks for. */
  readonly askedMs: number;
  readonly isOfAccount: boolean;
  readonly waitMsMax: number;
}

/** Undefined if waiting can't help, or if a part of the answer has already arrived. */
function refusalIn(error: unknown): Refusal | undefined {
  if (!(error instanceof TriadError) || error.code !== "TRIAD_MODEL_FAILED") return undefined;
  const { status, retryable, retryAfterMs, isPartial } = error.details as Readonly<
    Record<string, unknown>
  >;
  if (retryable !== true || isPartial === true) return undefined;
  const askedMs = typeof retryAfterMs === "number" ? retryAfterMs : 0;
  const isOfAccount = status === TOO_MANY_REQUESTS || typeof retryAfterMs === "number";
  // Without a status, the endpoint could not be reached.
  const isAway = status === null || (typeof status === "number" && status >= 500);
  if ((!isOfAccount && !isAway) || askedMs > ASKED_MS_MAX) return undefined;
  return { askedMs, isOfAccount, waitMsMax: askedMs >= TOLD_MS_MIN ? WAIT_MS_MAX : UNTOLD_MS_MAX };
}
