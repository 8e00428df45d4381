/**
 * Implements the tool option `once`: finds the result of an equal call in the same task, so that
 * the call is not made again. This run of the step knows the step's own calls, and the cluster
 * knows all others (the coordinator's rules/state/tasks/repeats/once-calls.ts).
 */

import { hash } from "node:crypto";
import {
  type Dispatch,
  type EffectIntended,
  encodeCanonical,
  limits,
  type OnDoubt,
} from "@triad/protocol";
import { textToValue } from "../authoring/results/stored-value.ts";
import { CLOCK } from "../clock.ts";
import type { Undo } from "../effects/call.ts";
import { callMarks, markKeyRead, markPrivate } from "../effects/call-marks.ts";
import type { EqualCallReply, StepJournal } from "../effects/journal/ports.ts";
import { orderedCall } from "../effects/order/call-order.ts";
import type { TranscriptReader } from "../ports.ts";
import { asJson } from "./json-value.ts";
import type { ModelOutput } from "./model-output.ts";
import { sleep } from "./sleep.ts";

/**
 * Polls are frequent, because the step blocks its conversation meanwhile and most calls are short.
 */
const POLL_FIRST_MS = 20;
const POLL_MS_MAX = 250;
/**
 * While the equal call waits for a person, the step sleeps between its checks, and so needs no worker.
 * It is late by at most a quarter of the time that it has waited.
 */
const STILL_OPEN = "open";
const SLEEP_FIRST_MS = 1_000;
const SLEEP_GROWTH = 1.25;
const SLEEP_MS_MAX = 3_600_000;

/** Waits while another step is making the call with this digest, or with the key of effect `n`. */
export async function awaitOtherSteps(
  { task, step, member }: Dispatch,
  reader: TranscriptReader,
  call: { readonly digest: string; readonly n?: number },
  signal: AbortSignal,
): Promise<EqualCallReply> {
  for (let pauseMs = POLL_FIRST_MS; ; pauseMs = Math.min(2 * pauseMs, POLL_MS_MAX)) {
    // The lookup piggybacks on a `readMemory` request that asks for no messages.
    const equalCall = { ...call, step, member };
    const reply = await reader.ask({ kind: "readMemory", task, before: 0, most: 0, equalCall });
    if (reply.kind !== "memory") return {};
    if (!reply.isRunning) return reply;
    await CLOCK.sleep(pauseMs, { signal });
  }
}

/** The order of an input's fields does not count. */
export function digestCall(name: string, input: unknown): string {
  return hash("sha256", encodeCanonical([name, asJson(input)]), "hex").slice(0, 32);
}

export type InnerWrite = NonNullable<NonNullable<EffectIntended["equality"]>["inner"]>;

/** @param content the write's `id`, or else its input */
export function describeInnerWrite(
  tool: string,
  content: unknown,
  isIdentified: boolean,
): InnerWrite {
  return { tool, content: digestCall("", content), isIdentified };
}

export interface EarlierResult {
  readonly result: unknown;
  readonly modelOutput?: ModelOutput["record"];
  readonly isPrivate: boolean;
}

interface BlockedCall {
  readonly name: string;
  readonly digest: string;
  /** Release 1.0.0 did not record it. */
  readonly attempt: number | undefined;
}

export class EqualCalls {
  private readonly dispatch: Dispatch;
  private readonly reader: TranscriptReader;
  /** By digest: the results of this step's calls. */
  private readonly results = new Map<string, EarlierResult>();
  private readonly queues = new Map<string, Promise<unknown>>();

  constructor(dispatch: Dispatch, reader: TranscriptReader) {
    this.dispatch = dispatch;
    this.reader = reader;
  }

  /** Begins the work when all earlier work of this queue has ended. */
  enqueue<T>(queue: string, work: () => Promise<T>): Promise<T> {
    const earlier = this.queues.get(queue);
    // The earlier work may wait for a person, so this call must not hold up the round's other
    // calls.
    if (earlier !== undefined) orderedCall.getStore()?.stopBlocking();
    const running = Promise.allSettled([earlier]).then(work);
    this.queues.set(queue, running);
    return running;
  }

  keep(digest: string, result: unknown, modelOutput: ModelOutput["record"]): void {
    this.results.set(digest, {
      result,
      modelOutput,
      isPrivate: callMarks.getStore()?.isPrivate === true,
    });
  }

  /**
   * Finds the result of an equal call. The cluster's reply is recorded, so every replay gets the
   * same.
   */
  async find(
    {
      name,
      undo,
      undoPolicy,
    }: {
      readonly name: string;
      readonly undo: Undo | undefined;
      readonly undoPolicy: OnDoubt | undefined;
    },
    digest: string,
    effects: StepJournal,
    signal: AbortSignal,
  ): Promise<EarlierResult | undefined> {
    const lookup = {
      kind: "note",
      name: "once",
      id: digest,
      input: { tool: name },
      // If the task that has made the call fails, this record takes over its undo.
      ...(undo && {
        reuses: {
          digest,
          onDoubt: undoPolicy,
          // The wrapped function decides whether the undo takes its key.
          undo(...[found, key]: [EarlierResult | undefined, string]): unknown {
            if (undo.length > 1) markKeyRead();
            if (found === undefined) throw new Error(`the result of "${name}" is not known here`);
            return undo(found.result as never, key);
          },
        },
      }),
    } as const;
    const earlier =
      this.results.get(digest) ??
      ((await effects.run(lookup, () => this.askCluster(digest, signal))) as
        | EarlierResult
        | undefined);
    if (earlier?.isPrivate) markPrivate();
    return earlier;
  }

  /**
   * Waits until the equal call that was blocking this one has ended, and returns whether it has. The
   * replies are recorded too, for the attempt in which the call was blocked. So an attempt that
   * repeats the call asks again.
   * @param maySuspend false inside a chat agent's tool, where the step can't wait for a person
   */
  async awaitEnd(
    { name, digest, attempt = 1 }: BlockedCall,
    effects: StepJournal,
    signal: AbortSignal,
    maySuspend: boolean,
  ): Promise<boolean> {
    const firstId = attempt === 1 ? digest : `${digest} ${attempt}`;
    for (let checks = 0; ; checks++) {
      const id = checks === 0 ? firstId : `${firstId} check ${checks}`;
      const check = { kind: "note", name: "once again", id, input: { tool: name } } as const;
      const hasEnded = await effects.run(check, async () => {
        const { isFree, outcome } = await awaitOtherSteps(
          this.dispatch,
          this.reader,
          { digest },
          signal,
        );
        return (isFree ?? outcome) !== undefined || (maySuspend && STILL_OPEN);
      });
      if (hasEnded !== STILL_OPEN) return hasEnded === true;
      const ms = Math.min(SLEEP_MS_MAX, SLEEP_FIRST_MS * SLEEP_GROWTH ** checks);
      await sleep(Math.round(ms), effects, id);
    }
  }

  private async askCluster(
    digest: string,
    signal: AbortSignal,
  ): Promise<EarlierResult | undefined> {
    const reply = await awaitOtherSteps(this.dispatch, this.reader, { digest }, signal);
    if (reply.outcome?.kind !== "returned") return undefined;
    const { value, body, modelOutput, facts = {} } = reply.outcome;
    // A call that has only written to the user's memory is private too, but lacks `isPrivate`.
    const isPrivate =
      reply.outcome.isPrivate === true ||
      Object.keys(facts).some((name) => name.startsWith(limits.USER_FACT_PREFIX));
    const result = textToValue(body === undefined ? value : await this.reader.readBody(body));
    return { result, isPrivate, ...(modelOutput && { modelOutput }) };
  }
}
