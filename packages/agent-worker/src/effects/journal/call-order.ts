/**
 * Starts the tool calls of a round in order. Two calls that both add to `facts.cart` would lose an
 * item if they ran together, and no merge can tell "add" from "replace".
 *
 * - O1: A call starts when the calls before it have started.
 * - O2: Once a running call has read the facts, the calls that have not started wait for its end.
 * - O3: A call that waits for a person holds nobody back. With `defaults: "0.9"`, neither does one
 *   that waits for a time or a subagent.
 * - O4: A `readOnly` call waits for nobody and holds nobody back, unless it has changed a fact.
 * - O5: A call waits before its intent is recorded. So a crash leaves no doubt about it.
 * - O6: A call that has its place in a limit waits only for running calls, which have theirs.
 */
import { StepStorage } from "../../step-storage.ts";

/** `starting`: its intent is being recorded. `reading`: it runs, and has read the facts. */
type Stage = "queued" | "starting" | "running" | "reading" | "nonBlocking" | "ended";

interface Wait {
  isHeldBy(other: OrderedCall): boolean;
  release(): void;
}

/** The tool call whose code or approval runs here. */
export const orderedCall: StepStorage<OrderedCall> = new StepStorage();

export class CallOrder {
  /** The calls that have not ended, in their order. */
  private readonly calls = new Set<OrderedCall>();
  private readonly waits = new Map<OrderedCall, Wait>();
  private count = 0;

  /** Call this in the order of the calls, before anything is awaited. */
  add(tool: OrderedCall["tool"]): OrderedCall {
    const call = new OrderedCall(this, this.count++, tool);
    this.calls.add(call);
    return call;
  }

  addWait(call: OrderedCall, wait: Wait): void {
    this.waits.set(call, wait);
    this.update(call);
  }

  /** Releases the calls that nobody holds back any more. */
  update(changed: OrderedCall): void {
    if (changed.stage === "ended") {
      this.calls.delete(changed);
      this.waits.delete(changed);
    }
    if (this.waits.size === 0) return;
    const holders = [...this.calls].filter(({ stage }) => stage !== "running" && stage !== "nonBlocking");
    // In the order of their waits, because a `readOnly` call may build on the one that ended before.
    for (const [call, wait] of this.waits) {
      if (holders.some((one) => one !== call && wait.isHeldBy(one))) continue;
      this.waits.delete(call);
      wait.release();
      holders.push(call);
    }
  }
}

export class OrderedCall {
  stage: Stage;
  readonly position: number;
  readonly tool: { readonly isReadOnly: boolean; readonly isRecorded: boolean };
  /** For the tools that this one runs. They must not wait for it. */
  readonly nested: CallOrder = new CallOrder();
  private readonly order: CallOrder;
  private readonly outer: OrderedCall | undefined = orderedCall.getStore();

  constructor(order: CallOrder, position: number, tool: OrderedCall["tool"]) {
    this.order = order;
    this.position = position;
    this.tool = tool;
    this.stage = tool.isReadOnly ? "nonBlocking" : "queued";
  }

  /** O1, O2 */
  async awaitStart(): Promise<void> {
    if (this.tool.isReadOnly) return;
    this.stage = "queued";
    await this.enterAfter("starting", ({ stage, position }) =>
      stage === "queued" ? position < this.position : stage === "starting" || stage === "reading",
    );
  }

  /** O2 for a call that has read the facts while this one's intent was recorded. */
  async awaitReaders(): Promise<void> {
    if (!this.tool.isReadOnly) await this.enterAfter("starting", isRecordedReader);
  }

  /** O4, O6: the call has changed a fact. Afterwards, no other call starts until it has ended. */
  awaitOthers(): Promise<void> {
    return this.enterAfter("reading", isRecordedReader);
  }

  /** It has a recorded result. If that changes facts, the calls that once waited for it wait again. */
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

  /** O6: it has given up its place for a pause, and its next try reads the facts anew. */
  noteBackoff(): void {
    if (this.stage === "reading") this.enter(this.tool.isReadOnly ? "nonBlocking" : "starting");
  }

  /** O3 */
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
