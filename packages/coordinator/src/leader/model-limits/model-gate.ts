/**
 * Enforces rate limits across all workers. If a model allows 10 calls at once, no worker can keep
 * that limit alone. So each reports its calls to the leader, and this replies which of them may
 * begin. It works for anything else that has limits by a key, too. `ModelSlots` does the counting.
 *
 * Requests are long polls: the reply is held until one of the worker's calls may begin, at most
 * HOLD_MS. All is in memory. A new leader knows it again once every worker has reported.
 */
import { type GateReply, type GateRequest, limits, type ModelLineView } from "@triad/protocol";
import type { Clock } from "../../ports.ts";
import { type ModelLoad, ModelSlots } from "./model-slots.ts";

/** Shorter than a worker's timeout for the reply. */
const HOLD_MS = 1_500;

interface PendingRequest {
  readonly answer: (reply: GateReply) => void;
  readonly cancel: () => void;
}

interface Gate {
  readonly places: ModelSlots;
  /** Worker → its last request, while none of its calls may begin. */
  readonly held: Map<string, PendingRequest>;
  cancelTimer: (() => void) | undefined;
}

export class ModelGate {
  private readonly clock: Clock;
  private readonly gates = new Map<string, Gate>();
  /** The term in which this coordinator was last asked. */
  private term = 0;
  private sweptAtMs = 0;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  readLoad(model: string): ModelLoad | undefined {
    const slots = this.gates.get(model)?.places;
    return slots?.isForgotten(this.clock.monotonicMs()) === false ? slots.load : undefined;
  }

  /** Models with waiting calls, the longest line first. */
  get lines(): readonly ModelLineView[] {
    const lines = [...this.gates].map(([model, { places }]) => ({
      model,
      calls: places.underWay,
      waiting: places.waiting,
    }));
    return lines
      .filter(({ waiting }) => waiting > 0)
      .sort((a, b) => b.waiting - a.waiting)
      .slice(0, limits.MODEL_LINES_SHOWN);
  }

  /**
   * @param term the term in which this coordinator leads. What it knows from an earlier term has
   *   gaps and is dropped.
   */
  ask(request: GateRequest, term: number): Promise<GateReply> {
    if (term !== this.term) this.close();
    this.term = term;
    const { worker, model, waiting } = request;
    const nowMs = this.clock.monotonicMs();
    this.dropUnusedGates(nowMs);
    const gate = this.gates.get(model) ?? {
      places: new ModelSlots(nowMs),
      held: new Map(),
      cancelTimer: undefined,
    };
    this.gates.set(model, gate);
    gate.places.hear(request, nowMs);
    // Ends the worker's previous request, if that is still held.
    this.replyToWorker(gate, worker);
    return new Promise((resolve) => {
      const answer = (reply: GateReply): void => {
        gate.held.delete(worker);
        resolve(reply);
      };
      const cancel = this.clock.schedule(HOLD_MS, () => this.replyToWorker(gate, worker));
      gate.held.set(worker, { answer, cancel });
      if (waiting.length === 0) this.replyToWorker(gate, worker);
      this.admitWaitingCalls(gate);
    });
  }

  /** Scans only now and then, because there may be a gate for each user. */
  private dropUnusedGates(nowMs: number): void {
    if (nowMs - this.sweptAtMs < HOLD_MS) return;
    this.sweptAtMs = nowMs;
    for (const [name, { places }] of this.gates)
      if (places.isForgotten(nowMs)) this.gates.delete(name);
  }

  private close(): void {
    for (const gate of this.gates.values()) {
      gate.cancelTimer?.();
      for (const worker of [...gate.held.keys()]) this.replyToWorker(gate, worker);
    }
    this.gates.clear();
  }

  /**
   * Answers workers whose calls may begin now, and schedules the next look if only time is missing.
   */
  private admitWaitingCalls(gate: Gate): void {
    const nowMs = this.clock.monotonicMs();
    for (const worker of [...gate.held.keys()])
      if (gate.places.begin(worker, nowMs).length > 0) this.replyToWorker(gate, worker);
    gate.cancelTimer?.();
    gate.cancelTimer = undefined;
    const nextMs = gate.places.computeWaitMs(nowMs);
    if (gate.held.size > 0 && nextMs <= HOLD_MS)
      gate.cancelTimer = this.clock.schedule(nextMs, () => this.admitWaitingCalls(gate));
  }

  private replyToWorker(gate: Gate, worker: string): void {
    const pendingRequest = gate.held.get(worker);
    if (pendingRequest === undefined) return;
    pendingRequest.cancel();
    pendingRequest.answer({
      kind: "gateIs",
      begin: gate.places.begin(worker, this.clock.monotonicMs()),
      waiting: gate.places.waiting,
    });
  }
}
