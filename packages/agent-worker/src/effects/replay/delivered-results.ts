/**
 * Numbers the new results of a start, and knows which result the step's code got last, and when
 * (result-order.ts of the protocol).
 */
import { advanceSeq, type Dispatch, type EffectDone, seqOfOwn } from "@triad/protocol";
import { type EffectCall, getCallKind } from "../effect-call.ts";
import { getTimeRule } from "../compat/unpinned-steps.ts";

export type Delivery = Pick<EffectDone, "seq" | "at">;

export class DeliveredResults {
  /** `seq` of the last result that the code got. */
  lastSeq = 0;
  /** The time of that result. */
  latestAt: number | undefined;
  /** The time of the last sleep, answer or called agent that the code has waited for. */
  waitedAt: number | undefined;
  /** How many answers of models the code has got, and how many results of tools. */
  answers = 0;
  toolResults = 0;
  /** How often the code has read `turn.now()`. */
  timeReads = 0;
  /** How many sleeps, answers and called agents the code has waited for. */
  waits = 0;
  private seq: number;
  private readonly timeRule: ReturnType<typeof getTimeRule>;

  constructor(dispatch: Dispatch) {
    this.seq = seqOfOwn(dispatch.start);
    this.timeRule = getTimeRule(dispatch);
  }

  /** The time of `turn.now()`, if a result has moved it. */
  get movedTo(): number | undefined {
    return { waits: this.waitedAt, all: this.latestAt, none: undefined }[this.timeRule];
  }

  /** A kept step goes on as this start. */
  resume(start: number): void {
    this.seq = seqOfOwn(start);
  }

  /** The code gets a result. */
  deliver({ seq = 0, at = 0 }: Delivery, call: EffectCall): void {
    this.lastSeq = Math.max(this.lastSeq, seq);
    const { operation, endedBy } = getCallKind(call);
    if (operation === "chat") this.answers++;
    if (operation === "execute_tool") this.toolResults++;
    if (endedBy !== "worker") this.waits++;
    if (at === 0) return;
    this.latestAt = Math.max(this.latestAt ?? 0, at);
    if (endedBy !== "worker") this.waitedAt = Math.max(this.waitedAt ?? 0, at);
  }

  /** For an outcome that the code never gets. A start has numbers only for one result per call. */
  get newestSeq(): number {
    return this.seq;
  }

  /** The place and the time of a new result. */
  next(): Required<Delivery> {
    this.seq = advanceSeq(this.seq);
    return { seq: this.seq, at: Math.max(this.latestAt ?? 0, Date.now()) };
  }
}
