/**
 * Lets step threads wait for a slot within a model's rate limits. PortTurns runs in the step
 * thread, and sends its requests to ThreadTurns in the worker's main thread.
 */
import type { ModelLimits } from "@triad/protocol";
import type { CallEnd, ModelTurns, TurnAtModel } from "../../ports.ts";
import type { FrameChannel, FromThread, ToThread } from "./frames.ts";

export class PortTurns {
  private readonly channel: FrameChannel<FromThread, ToThread>;
  private readonly limits: ReadonlyMap<string, ModelLimits>;
  private readonly open = new Map<number, () => void>();
  private last = 0;

  /** @param limits by model */
  constructor(
    channel: FrameChannel<FromThread, ToThread>,
    limits: ReadonlyMap<string, ModelLimits>,
  ) {
    this.channel = channel;
    this.limits = limits;
  }

  readonly turn: TurnAtModel = async (model, signal, about) => {
    signal.throwIfAborted();
    const limits = about?.limits ?? this.limits.get(model) ?? {};
    const request = ++this.last;
    const end = (how: CallEnd): void =>
      this.channel.send({ kind: "leaveModel", request, end: how });
    const begun = new Promise<void>((resolve) => this.open.set(request, resolve));
    this.channel.send({
      kind: "enterModel",
      request,
      model,
      limits,
      estimatedTokens: limits.tokensPerMinute && about?.estimateTokens?.(),
      queueKey: about?.queueKey,
    });
    const aborted = Promise.withResolvers<void>();
    const onAbort = (): void => aborted.resolve();
    signal.addEventListener("abort", onAbort);
    await Promise.race([begun, aborted.promise]);
    // On a signal of `AbortSignal.any`, the listener would keep the step in memory.
    signal.removeEventListener("abort", onAbort);
    this.open.delete(request);
    if (!signal.aborted) return end;
    end({});
    throw signal.reason;
  };

  mayCall(request: number): void {
    this.open.get(request)?.();
  }
}

/** Tracks the requests of one thread, so that they can be ended when the thread dies. */
export class ThreadTurns {
  private readonly turns: ModelTurns;
  private readonly send: (frame: ToThread) => void;
  private readonly open = new Map<number, { readonly model: string; readonly call: number }>();

  constructor(turns: ModelTurns, send: (frame: ToThread) => void) {
    this.turns = turns;
    this.send = send;
  }

  enter({
    request,
    model,
    limits,
    queueKey,
    estimatedTokens,
  }: Extract<FromThread, { kind: "enterModel" }>): void {
    const { call, begun } = this.turns.enter(model, limits, queueKey, estimatedTokens);
    this.open.set(request, { model, call });
    void begun.then(() => this.send({ kind: "mayCall", request }));
  }

  leave({ request, end }: Extract<FromThread, { kind: "leaveModel" }>): void {
    const entered = this.open.get(request);
    if (entered === undefined) return;
    this.open.delete(request);
    this.turns.leave(entered.model, entered.call, end);
  }

  died(): void {
    for (const { model, call } of this.open.values()) this.turns.leave(model, call, {});
    this.open.clear();
  }
}
