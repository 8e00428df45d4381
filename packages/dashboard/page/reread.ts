/**
 * Repeats a request on demand, but runs only one at a time. Any number of `want()` calls during a
 * request cause one more request after it. The request is passed in as a function.
 *
 * R1: A running request is never cancelled by an update. If it takes longer than the time between
 * updates, cancelling it each time would mean that no response is ever shown.
 */
export class Reread {
  readonly #ask: () => Promise<void>;
  #isAsking = false;
  #isWanted = false;

  /** @param ask resolves when its answer was processed; must not reject */
  constructor(ask: () => Promise<void>) {
    this.#ask = ask;
  }

  want(): void {
    this.#isWanted = true;
    if (!this.#isAsking) void this.#run();
  }

  /** Starts no further request. The owner must cancel the running one. */
  stop(): void {
    this.#isWanted = false;
  }

  async #run(): Promise<void> {
    this.#isAsking = true;
    while (this.#isWanted) {
      this.#isWanted = false;
      await this.#ask();
    }
    this.#isAsking = false;
  }
}
