/**
 * Starts the tool calls of a round in order. Two calls that both add to `facts.cart` would lose an
 * item if they ran together, and no merge can tell "add" from "replace".
 *
 * - A call starts when the calls before it have started.
 * - Once a running call has read the facts, the calls that have not started wait until it ends.
 * - A call that waits for a person, a time or a subagent blocks no other call.
 * - After such a wait, a call queues behind the others. A replay gives equal calls their records in
 *   the order in which they are made, so they must start in that order too.
 * - A `readOnly` call neither waits nor blocks, unless it has changed a fact.
 * - A call waits before its intent is recorded, so a crash during the wait leaves no unknown
 *   outcome.
 * - A call that holds a slot of a limit waits only for running calls. These hold their slots
 *   already, so there is no deadlock.
 */
import { StepStorage } from "../../step-storage.ts";

/**
 * A call usually passes through these stages in order:
 *
 * - `queued`: it waits for its turn.
 * - `starting`: its intent is being recorded. A call that had read the facts returns here between
 *   two tries.
 * - `running`: its code runs, and has not read the facts.
 * - `reading`: its code runs and has read the facts, so it blocks the calls that have not started.
 * - `nonBlocking`: it is `readOnly`, or waits for something outside the worker.
 * - `ended`: it has left the order.
 */
type Stage = "queued" | "starting" | "running" | "reading" | "nonBlocking" | "ended";

interface Wait {
  isHeldBy(other: OrderedCall): boolean;
  release(): void;
}

/** The tool call whose code or approval runs in this async context. */
export const orderedCall: StepStorage<OrderedCall> = new StepStorage();

export class CallOrder {
  /** The calls that have not ended, in their order. */
  private readonly calls = new Set<OrderedCall>();
  private readonly waits = new Map<OrderedCall, Wait>();
  private count = 0;

  /** Call this in the order of the calls, before anything is awaited. */
  add(tool: OrderedCall["tool"]): OrderedCall {
    const call = new OrderedCall(this, tool);
    this.calls.add(call);
    return call;
  }

  takeLastPosition(): number {
    return this.count++;
  }

  addWait(call: OrderedCall, wait: Wait): void {
    this.waits.set(call, wait);
    this.update(call);
  }

  /** Releases the calls that are no longer blocked. */
  update(changed: OrderedCall): void {
    if (changed.stage === "ended") {
      this.calls.delete(changed);
      this.waits.delete(changed);
    }
    if (this.waits.size === 0) return;
    const blockers = [...this.calls].filter(
      ({ stage }) => stage !== "running" && stage !== "nonBlocking",
    );
    // They are released in the order in which they began to wait, because a `readOnly` call may
    // build on the changes of the call that ended before it.
    for (const [call, wait] of this.waits) {
      if (blockers.some((one) => one !== call && wait.isHeldBy(one))) continue;
      this.waits.delete(call);
      wait.release();
      blockers.push(call);
    }
  }
}

export class OrderedCall {
  stage: Stage;
  position: number;
  readonly tool: { readonly isReadOnly: boolean; readonly isRecorded: boolean };
  /**
   * The order of the tools that this tool runs. It is separate, because they must not wait for this
   * one.
   */
  readonly nested: CallOrder = new CallOrder();
  private readonly order: CallOrder;
  private readonly outer: OrderedCall | undefined = orderedCall.getStore();

  constructor(order: CallOrder, tool: OrderedCall["tool"]) {
    this.order = order;
    this.position = order.takeLastPosition();
    this.tool = tool;
    this.stage = tool.isReadOnly ? "nonBlocking" : "queued";
  }

  /** Waits until the earlier calls have started, and no running call has read the facts. */
  async awaitStart(): Promise<void> {
    if (this.tool.isReadOnly) return;
    if (this.stage === "nonBlocking") this.position = this.order.takeLastPosition();
    this.stage = "queued";
    await this.enterAfter("starting", ({ stage, position }) =>
      stage === "queued" ? position < this.position : stage === "starting" || stage === "reading",
    );
  }

  /** Waits for the calls that have read the facts while this call's intent was being recorded. */
  async awaitReaders(): Promise<void> {
    if (!this.tool.isReadOnly) await this.enterAfter("starting", isRecordedReader);
  }

  /**
   * For a call that has changed a fact: waits for the running calls that have read the facts.
   * Afterwards, no other call starts until this one has ended.
   */
  awaitOthers(): Promise<void> {
    return this.enterAfter("reading", isRecordedReader);
  }

  /**
   * The call has a recorded result. If that changes facts, the calls that once waited for it wait
   * again.
   */
  noteReplay(changesFacts: boolean): void {
    if (!changesFacts) this.noteStart();
    else if (this.stage === "nonBlocking") this.noteRead();
  }

  noteStart(): void {
    if (this.stage === "queued" || this.stage === "starting") this.enter("running");
  }

  noteRead(): void {
    if (!this.tool.isReadOnly) this.enter("reading");
  }

  /** A try has ended with a backoff or a question. The next one reads the facts again. */
  stopReading(): void {
    if (this.stage === "reading") this.enter(this.tool.isReadOnly ? "nonBlocking" : "starting");
  }

  /**
   * The call begins a long wait, so neither it nor the tools around it block other calls any more.
   */
  stopBlocking(): void {
    this.enter("nonBlocking");
    this.outer?.stopBlocking();
  }

  end(): void {
    this.enter("ended");
  }

  private enter(stage: Stage): void {
    // A tool that has timed out may still run.
    if (this.stage === "ended") return;
    this.stage = stage;
    this.order.update(this);
  }

  private enterAfter(stage: Stage, isHeldBy: Wait["isHeldBy"]): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const release = (): void => {
      this.stage = stage;
      resolve();
    };
    this.order.addWait(this, { isHeldBy, release });
    return promise;
  }
}

/**
 * A tool with `effect: false` may wait for a subagent, and the step must then be suspended. So a
 * call that has its intent waits only for recorded tools.
 */
const isRecordedReader = ({ stage, tool }: OrderedCall): boolean =>
  stage === "reading" && tool.isRecorded;
