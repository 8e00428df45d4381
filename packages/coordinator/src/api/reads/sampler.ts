/**
 * Counts what this coordinator applies, makes one sample of it each second, and keeps the samples of the last ten minutes. Every coordinator counts
 * the same log, so a page that switches to another one finds the same history there. For the time before its start, only the ended tasks are known.
 */
import type { Sample, TaskStatus } from "@triad/protocol";
import type { EventSummary } from "../../leader/event-summaries.ts";
import type { LiveIndex } from "../../leader/live/live-index.ts";
import type { Clock } from "../../ports.ts";
import { sleepsUntil } from "../../rules/state/conversation-order.ts";
import { LatencyHistogram } from "./latency-histogram.ts";

export const SAMPLE_MS = 1_000;
/** Ten minutes, the range that a page shows. */
export const SAMPLES_KEPT = 600;
/**
 * An entry applied this long after its log time was committed while this coordinator was away. The limit exceeds clock differences and commit times.
 */
const LATE_MS = 10_000;

interface Counts {
  steps: number;
  handoffs: number;
  completed: number;
  failed: number;
  expired: number;
  fenced: number;
}

type Kept = Sample & Counts;

const none = (): Counts => ({ steps: 0, handoffs: 0, completed: 0, failed: 0, expired: 0, fenced: 0 });

export interface SamplerPorts {
  readonly index: LiveIndex;
  readonly clock: Clock;
}

export class Sampler {
  private readonly ports: SamplerPorts;
  private readonly kept: Kept[] = [];
  private readonly startedAt: number;
  private readonly latency = new LatencyHistogram();
  private readonly onSample: (sample: Sample) => void;
  private counts = none();
  private cancel: () => void;

  constructor(ports: SamplerPorts, onSample: (sample: Sample) => void) {
    this.ports = ports;
    this.onSample = onSample;
    this.startedAt = ports.clock.wallMs();
    this.cancel = ports.clock.schedule(SAMPLE_MS, () => this.tick());
  }

  /** Oldest first. */
  get samples(): readonly Sample[] {
    return this.kept;
  }

  /**
   * Counts an entry with the log time `at`.
   * @param wasDeferred the entry came with the leader's checkpoint, so it may belong to an earlier sample
   */
  count(summaries: readonly EventSummary[], at: number, wasDeferred: boolean): void {
    // A coordinator that is catching up must not count old entries as happening now.
    const late = at < this.startedAt || at < this.ports.clock.wallMs() - LATE_MS;
    const isPast = late || (wasDeferred && at <= (this.kept.at(-1)?.at ?? 0));
    const counts = isPast ? this.past(at) : this.counts;
    if (counts === undefined) return;
    for (const summary of summaries) {
      if (summary[0] === "step") {
        const [, startedAt, finishedAt] = summary;
        counts.steps++;
        if (!late) this.latency.add(finishedAt - startedAt);
      } else if (summary[0] === "handoff") counts.handoffs++;
      else if (summary[0] === "attempt" && summary[2] === "fenced") counts.fenced++;
      else if (summary[0] === "taskEnded" && summary[2] !== "cancelled") counts[summary[2]]++;
    }
  }

  /** Counts a task whose end this coordinator did not see. */
  ended(at: number, status: TaskStatus): void {
    const counts = this.past(at);
    if (counts !== undefined && (status === "completed" || status === "failed" || status === "expired")) counts[status]++;
  }

  /** The sample with this time. Undefined if it is more than ten minutes ago. */
  private past(at: number): Counts | undefined {
    let first = this.kept[0]?.at ?? this.startedAt + SAMPLE_MS;
    if (at <= first - SAMPLE_MS * (SAMPLES_KEPT - this.kept.length + 1)) return undefined;
    for (; at <= first - SAMPLE_MS; first -= SAMPLE_MS) {
      const unknown = { p50Ms: null, p99Ms: null, open: 0, waiting: 0, unplaced: 0, restored: true } as const;
      this.kept.unshift({ at: first - SAMPLE_MS, ...none(), ...unknown });
    }
    return this.kept.find((sample) => sample.at >= at);
  }

  private tick(): void {
    const { clock, index } = this.ports;
    let waiting = 0;
    for (const task of index.openTasks().values()) {
      if (task.status === "waiting" && sleepsUntil(task) === undefined) waiting++;
    }
    const sample: Kept = {
      at: clock.wallMs(),
      ...this.counts,
      p50Ms: this.latency.percentileMs(0.5),
      p99Ms: this.latency.percentileMs(0.99),
      open: index.openTasks().size,
      waiting,
      unplaced: index.waiting().size,
    };
    this.counts = none();
    this.latency.clear();
    this.kept.push(sample);
    if (this.kept.length > SAMPLES_KEPT) this.kept.shift();
    this.cancel = clock.schedule(SAMPLE_MS, () => this.tick());
    this.onSample(sample);
  }

  stop(): void {
    this.cancel();
  }
}
