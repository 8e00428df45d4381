/**
 * Where one start of a step stands.
 *
 *     running ⇄ asking
 *        ↓         ↓
 *     suspended, returned, threw
 *
 * A suspended step that its thread has kept runs again, as the next start.
 *
 * An abort can come in any phase, and changes none: the code of an aborted step runs on, and gets
 * errors from its calls.
 */

type Ended = "suspended" | "returned" | "threw";

type State =
  | { readonly is: "running" }
  /** The cluster decides whether a person must be asked. The step's code waits for `gate`. */
  | { readonly is: "asking"; readonly gate: Promise<void> }
  /**
   * None of the step's code gets a result any more. If it was suspended while it was asking, its
   * gate never opens.
   */
  | { readonly is: Ended; readonly gate?: Promise<void> };

export class Phase {
  private state: State = { is: "running" };
  private ending: AbortController | undefined;
  private readonly abortion: PromiseWithResolvers<never> & {
    cause?: { readonly reason: unknown };
  };

  /** @param outer for the calls inside a tool: the phase whose abort they share */
  constructor(outer?: Phase) {
    this.abortion = outer?.abortion ?? Promise.withResolvers<never>();
    // Without this, the rejection is unhandled if no call waits for it.
    this.abortion.promise.catch(() => undefined);
  }

  get is(): State["is"] {
    return this.state.is;
  }

  get isOver(): boolean {
    return this.state.is !== "running" && this.state.is !== "asking";
  }

  get gate(): Promise<void> | undefined {
    return this.state.is === "running" ? undefined : this.state.gate;
  }

  get isAborted(): boolean {
    return this.abortion.cause !== undefined;
  }

  end(how: Ended): void {
    const { gate } = this;
    this.state = gate === undefined ? { is: how } : { is: how, gate };
    this.ending?.abort();
  }

  resume(): void {
    this.state = { is: "running" };
    this.ending = undefined;
  }

  /**
   * Waits for the place of a call with limits. Undefined if the step's code has ended first.
   * @throws the reason of an abort
   */
  async waitForLimit(
    wait: (over: AbortSignal) => Promise<() => void>,
  ): Promise<(() => void) | undefined> {
    this.ending ??= new AbortController();
    try {
      const free = await wait(this.ending.signal);
      if (!this.isOver) return free;
      free();
    } catch (error) {
      if (!this.isOver) throw error;
    }
    return undefined;
  }

  /**
   * Holds the step's code back while `ask` runs, and for ever if the step is suspended meanwhile.
   */
  async holdCodeDuring<T>(ask: () => Promise<T>): Promise<T> {
    const gate = Promise.withResolvers<void>();
    this.state = { is: "asking", gate: gate.promise };
    try {
      return await ask();
    } finally {
      if (this.is === "asking") {
        this.state = { is: "running" };
        gate.resolve();
      }
    }
  }

  abort(reason: unknown): void {
    this.abortion.cause ??= { reason };
    this.abortion.reject(reason);
  }

  throwIfAborted(): void {
    if (this.abortion.cause !== undefined) throw this.abortion.cause.reason;
  }

  unlessAborted<T>(promise: Promise<T>): Promise<T> {
    return Promise.race([promise, this.abortion.promise]);
  }
}
