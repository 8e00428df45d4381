/** The metrics of actors and timers. An actor's messages also count as the steps of an agent. */
import { limits } from "@triad/protocol";
import { Gauge, type Registry } from "prom-client";
import type { ActorLoad } from "../reads/actor-load.ts";

export class ActorMetrics {
  readonly #queued: Gauge<"agent">;
  readonly #longestQueue: Gauge<"agent">;
  readonly #timerDelay: Gauge;

  /** @param fromLog the help text for what every coordinator counts */
  constructor(registry: Registry, fromLog: string) {
    const byAgent = { labelNames: ["agent" as const], registers: [registry] };
    this.#queued = new Gauge({
      name: "triad_actor_messages_queued",
      help: `Messages that wait in the queues of all actors with this name. ${fromLog}`,
      ...byAgent,
    });
    this.#longestQueue = new Gauge({
      name: "triad_actor_longest_queue",
      help: `Messages that wait for the busiest actor with this name. More workers don't shorten its queue. ${fromLog}`,
      ...byAgent,
    });
    this.#timerDelay = new Gauge({
      name: "triad_timer_delay_seconds",
      help: `How long ago the oldest timer that has not fired was due. ${fromLog}`,
      registers: [registry],
    });
  }

  /** Call this for each scrape. */
  set({ queues, timerDelayMs }: ActorLoad): void {
    this.#queued.reset();
    this.#longestQueue.reset();
    for (const [agent, { queued, longest }] of [...queues].slice(0, limits.AGENT_LABELS_MAX)) {
      this.#queued.set({ agent }, queued);
      this.#longestQueue.set({ agent }, longest);
    }
    this.#timerDelay.set(timerDelayMs / 1_000);
  }
}
