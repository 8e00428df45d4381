/**
 * Keeps storage callbacks in order while a received snapshot is installed. Later writes belong to a
 * log that begins after the snapshot, so their callbacks must wait for the installation.
 */
export class InstallOrder {
  #waiting: (() => void)[] | undefined;

  /** Runs the callback now, or after the installation in progress. */
  after(run: () => void): void {
    if (this.#waiting === undefined) run();
    else this.#waiting.push(run);
  }

  /** `settled` runs before everything that was passed to `after` in the meantime. */
  begin(installation: Promise<void>, settled: (error: Error | null) => void): void {
    this.#waiting ??= [];
    const end = (error: Error | null): void => {
      const waiting = this.#waiting ?? [];
      this.#waiting = undefined;
      settled(error);
      for (const run of waiting) run();
    };
    installation.then(
      () => end(null),
      (error: unknown) => end(error instanceof Error ? error : new Error(String(error))),
    );
  }
}
