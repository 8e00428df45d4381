/**
 * Counters and a histogram with bounded labels: `agent` only takes agents of the registered team,
 * other labels only known words. They wrap prom-client's classes, so that no caller can bypass the
 * limit.
 */
import type { Counter, Histogram } from "prom-client";
import { BoundedLabel } from "./bounded-label.ts";

export class AgentCounter<Other extends string> {
  readonly #counter: Counter<"agent" | Other>;
  readonly #agents: BoundedLabel;
  readonly #others: BoundedLabel;
  readonly #otherName: Other;

  constructor(
    counter: Counter<"agent" | Other>,
    agents: BoundedLabel,
    otherName: Other,
    others: BoundedLabel,
  ) {
    this.#counter = counter;
    this.#agents = agents;
    this.#otherName = otherName;
    this.#others = others;
  }

  inc(agent: string, other: string, by = 1): void {
    const labels = { agent: this.#agents.of(agent), [this.#otherName]: this.#others.of(other) };
    this.#counter.inc(labels as Partial<Record<"agent" | Other, string>>, by);
  }
}

export class AgentHistogram {
  readonly #histogram: Histogram<"agent">;
  readonly #agents: BoundedLabel;

  constructor(histogram: Histogram<"agent">, agents: BoundedLabel) {
    this.#histogram = histogram;
    this.#agents = agents;
  }

  observe(agent: string, seconds: number): void {
    this.#histogram.observe({ agent: this.#agents.of(agent) }, seconds);
  }
}

/** A counter by reason. */
export class ReasonCounter {
  readonly #counter: Counter<"reason">;
  readonly #reasons: BoundedLabel;

  constructor(counter: Counter<"reason">, reasons: readonly string[]) {
    this.#counter = counter;
    this.#reasons = new BoundedLabel(reasons);
  }

  inc(reason: string, by = 1): void {
    this.#counter.inc({ reason: this.#reasons.of(reason) }, by);
  }
}

/** A counter by outcome. */
export class OutcomeCounter {
  readonly #counter: Counter<"outcome">;
  readonly #outcomes: BoundedLabel;

  constructor(counter: Counter<"outcome">, outcomes: readonly string[]) {
    this.#counter = counter;
    this.#outcomes = new BoundedLabel(outcomes);
  }

  inc(outcome: string): void {
    this.#counter.inc({ outcome: this.#outcomes.of(outcome) });
  }
}

/** A counter by event. */
export class EventCounter {
  readonly #counter: Counter<"event">;
  readonly #events: BoundedLabel;

  constructor(counter: Counter<"event">, events: readonly string[]) {
    this.#counter = counter;
    this.#events = new BoundedLabel(events);
    for (const event of events) counter.inc({ event }, 0);
  }

  inc(event: string): void {
    this.#counter.inc({ event: this.#events.of(event) });
  }
}
