/**
 * Admission control for new tasks, at the coordinator that received the request. It passes on only
 * as many as the leader answers in time. The others wait here, where they cost the leader nothing.
 *
 * - The leader gets a few new tasks at a time, plus as many as it has answered lately. So the
 *   number doubles with each round trip to a fast leader, and stays small for a slow one.
 * - If the leader is slow, a task is rejected at once unless its turn would come in time.
 * - A task that has waited here for too long is rejected. For a moment after that, further tasks
 *   are rejected at once. This covers a leader that does not answer at all.
 */
import { TriadError } from "@triad/protocol";
import { NEW_TASK_WAIT_MS_MAX } from "@triad/protocol/internal";
import type { Clock } from "../../ports.ts";

const IN_FLIGHT_MIN = 8;
/** For this time, each answer makes room for one more task. */
const RECENT_MS = 2_000;
/** A leader that takes longer for a new task counts as slow. */
const SLOW_MS = 1_000;
/** After a rejection, further tasks are rejected at once for this time. */
const PAUSE_MS = 1_000;

export class Admission {
  readonly #clock: Pick<Clock, "monotonicMs" | "schedule">;
  /** Each function lets a waiting task go on. Oldest first. */
  readonly #waiting = new Set<() => void>();
  /** When the leader gave its recent answers, oldest first. */
  readonly #answeredAtMs: number[] = [];
  #inFlight = 0;
  #latestResponseMs = 0;
  #pausedUntilMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Pick<Clock, "monotonicMs" | "schedule">) {
    this.#clock = clock;
  }

  /** @throws TriadError TRIAD_OVERLOADED if a new task would be rejected at once */
  check(): void {
    const isPaused = this.#clock.monotonicMs() < this.#pausedUntilMs;
    if (isPaused || this.#wouldWaitTooLong()) throw leaderOverloaded();
  }

  /** @throws TriadError TRIAD_OVERLOADED, without calling `propose` */
  async run<T>(propose: () => Promise<T>): Promise<T> {
    this.check();
    if (this.#waiting.size === 0 && this.#hasCapacity()) this.#inFlight++;
    else await this.#waitForCapacity();

    const sentMs = this.#clock.monotonicMs();
    try {
      const result = await propose();
      this.#latestResponseMs = this.#clock.monotonicMs() - sentMs;
      this.#answeredAtMs.push(sentMs + this.#latestResponseMs);
      return result;
    } catch (error) {
      if (error instanceof TriadError && error.code === "TRIAD_OVERLOADED") this.#pause();
      throw error;
    } finally {
      this.#inFlight--;
      this.#admitWaiting();
    }
  }

  #hasCapacity(): boolean {
    return this.#inFlight < IN_FLIGHT_MIN + this.#countRecentAnswers();
  }

  #wouldWaitTooLong(): boolean {
    if (this.#latestResponseMs <= SLOW_MS) return false;
    const expectedAnswers = (this.#countRecentAnswers() * NEW_TASK_WAIT_MS_MAX) / RECENT_MS;
    return this.#waiting.size >= IN_FLIGHT_MIN + expectedAnswers;
  }

  #countRecentAnswers(): number {
    const sinceMs = this.#clock.monotonicMs() - RECENT_MS;
    while ((this.#answeredAtMs[0] ?? sinceMs) < sinceMs) this.#answeredAtMs.shift();
    return this.#answeredAtMs.length;
  }

  #waitForCapacity(): Promise<void> {
    return new Promise((resolve, reject) => {
      const admit = (): void => {
        cancel();
        resolve();
      };
      const cancel = this.#clock.schedule(NEW_TASK_WAIT_MS_MAX, () => {
        this.#waiting.delete(admit);
        this.#pause();
        reject(leaderOverloaded());
      });
      this.#waiting.add(admit);
    });
  }

  #admitWaiting(): void {
    for (const admit of this.#waiting) {
      if (!this.#hasCapacity()) return;
      this.#waiting.delete(admit);
      this.#inFlight++;
      admit();
    }
  }

  #pause(): void {
    this.#pausedUntilMs = this.#clock.monotonicMs() + PAUSE_MS;
  }
}

export const leaderOverloaded = (): TriadError =>
  new TriadError("TRIAD_OVERLOADED", "the leader has too many unfinished commands");
