/**
 * Repeats a request whenever it is wanted, but runs only one at a time. Wishes that arrive during a
 * request cause one more after it. Pure: the request is an argument.
 *
 * R1: a running request is never cancelled by news. If it takes longer than the time between news,
 * cancelling it each time would never show an answer.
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
