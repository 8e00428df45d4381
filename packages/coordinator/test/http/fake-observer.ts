/** An ObserverApi in memory. Returns what the test sets, and records the requests. */
import type { AgentHistoryView, LiveEventView, LogView } from "@triad/protocol";
import type { ObserverApi } from "../../src/api/reads/observer.ts";

export class FakeObserver implements ObserverApi {
  /**
   * The first events for every viewer. The stream then stays open, and contains the events passed
   * to `tell`.
   */
  events: LiveEventView[] = [
    { event: "hello", data: { coordinator: "c1", http: [], samples: [] } },
  ];
  readonly #viewers = new Set<{ readonly told: LiveEventView[]; wake: () => void }>();

  /** Sends an event to all current viewers. */
  tell(event: LiveEventView): void {
    for (const viewer of this.#viewers) {
      viewer.told.push(event);
      viewer.wake();
    }
  }

  agentHistory(agent: string): AgentHistoryView {
    return { agent, points: [], steps: [] };
  }

  async log(id: string): Promise<LogView> {
    return { file: `${id}.log`, lines: [] };
  }

  async *live(signal: AbortSignal): AsyncGenerator<LiveEventView> {
    const viewer = { told: [...this.events], wake: (): void => undefined };
    this.#viewers.add(viewer);
    signal.addEventListener("abort", () => viewer.wake(), { once: true });
    try {
      while (!signal.aborted) {
        const event = viewer.told.shift();
        if (event !== undefined) yield event;
        else await new Promise<void>((resolve) => Object.assign(viewer, { wake: resolve }));
      }
    } finally {
      this.#viewers.delete(viewer);
    }
  }
}
