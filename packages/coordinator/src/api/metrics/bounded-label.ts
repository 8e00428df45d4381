/**
 * Limits a metric's label to a known set of values. A label that took any value (an agent's name
 * from an old message, a reason from a newer version) would create a new time series each time,
 * without limit, here and in Prometheus.
 */

/** The label for all values outside the set. */
const OTHER_LABEL = "other";

export class BoundedLabel {
  #allowed: ReadonlySet<string>;

  constructor(allowed: Iterable<string> = []) {
    this.#allowed = new Set(allowed);
  }

  /**
   * Replaces the set and returns the values that were removed. The caller must remove their series.
   */
  replace(allowed: Iterable<string>): readonly string[] {
    const before = this.#allowed;
    this.#allowed = new Set(allowed);
    return [...before].filter((value) => !this.#allowed.has(value));
  }

  of(value: string): string {
    return this.#allowed.has(value) ? value : OTHER_LABEL;
  }
}
