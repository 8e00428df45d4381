/**
 * Implements the tool option `once`: finds the result of an equal call in the same task, so that
 * the call is not made again. This run of the step knows the step's own calls, and the cluster
 * knows all others (the coordinator's rules/state/tasks/repeats/equal-calls.ts).
 */

import { hash } from "node:crypto";
import {
  type Dispatch,
  type EffectIntended,
  encodeCanonical,
  limits,
  type OnDoubt,
  type StepReply,
} from "@triad/protocol";
import { textToValue } from "../authoring/results/stored-value.ts";
import { CLOCK } from "../clock.ts";
import type { Undo } from "../effects/call.ts";
import { callMarks, markPrivate } from "../effects/call-marks.ts";
import type { StepJournal } from "../effects/journal/ports.ts";
import { orderedCall } from "../effects/order/call-order.ts";
import type { TranscriptReader } from "../ports.ts";
import { asJson } from "./json-value.ts";
import type { ModelOutput } from "./model-output.ts";

/**
 * Polls are frequent, because the step blocks its conversation meanwhile and most calls are short.
 */
const POLL_FIRST_MS = 20;
const POLL_MS_MAX = 250;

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
          undo(found: EarlierResult | undefined, key: string): unknown {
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
   * Whether the equal call that was blocking this one has ended. The reply is recorded too, for the
   * attempt in which the call was blocked. So an attempt that repeats the call asks again.
   */
  async isFree(
    { name, digest, attempt = 1 }: BlockedCall,
    effects: StepJournal,
    signal: AbortSignal,
  ): Promise<boolean> {
    const check = {
      kind: "note",
      name: "once again",
      id: attempt === 1 ? digest : `${digest} ${attempt}`,
      input: { tool: name },
    } as const;
    const isFree = await effects.run(check, async () => {
      const reply = await this.awaitOtherSteps(digest, signal);
      return reply.kind === "memory" && (reply.isFree === true || reply.outcome !== undefined);
    });
    return isFree === true;
  }

  /** Waits while another step is making the call. */
  private async awaitOtherSteps(digest: string, signal: AbortSignal): Promise<StepReply> {
    const { task, step, member } = this.dispatch;
    for (let pauseMs = POLL_FIRST_MS; ; pauseMs = Math.min(2 * pauseMs, POLL_MS_MAX)) {
      // The lookup piggybacks on a `readMemory` request that asks for no messages.
      const reply = await this.reader.ask({
        kind: "readMemory",
        task,
        before: 0,
        most: 0,
        equalCall: { digest, step, member },
      });
      if (reply.kind !== "memory" || !reply.isRunning) return reply;
      await CLOCK.sleep(pauseMs, { signal });
    }
  }

  private async askCluster(
    digest: string,
    signal: AbortSignal,
  ): Promise<EarlierResult | undefined> {
    const reply = await this.awaitOtherSteps(digest, signal);
    if (reply.kind !== "memory" || reply.outcome?.kind !== "returned") return undefined;
    const { value, body, modelOutput, facts = {} } = reply.outcome;
    // A call that has only written to the user's memory is private too, but lacks `isPrivate`.
    const isPrivate =
      reply.outcome.isPrivate === true ||
      Object.keys(facts).some((name) => name.startsWith(limits.USER_FACT_PREFIX));
    const result = textToValue(body === undefined ? value : await this.reader.readBody(body));
    return { result, isPrivate, ...(modelOutput && { modelOutput }) };
  }
}
