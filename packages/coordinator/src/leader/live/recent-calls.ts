/**
 * Shows operators which tools and models are failing, such as "refund: 8 of 10 calls failed". It
 * counts the calls of the last ten minutes. Every coordinator counts the same log, in memory. Error
 * texts are read from their tasks, so that deleting a task deletes them too.
 */
import type { CallFailuresView } from "@triad/protocol";
import { iso } from "../../iso-time.ts";
import type { CallTarget } from "../../rules/state/records/report-records.ts";
import type { StateEvent } from "../../rules/state/store/application.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";

const MINUTE_MS = 60_000;
const WINDOW_MS = 10 * MINUTE_MS;
const TRACKED_TARGETS_MAX = 1_024;
const LISTED_TARGETS_MAX = 10;
/** Only the latest calls decide whether it is failing, so that a repair shows soon. */
const CALLS_JUDGED = 10;
const FAILURES_MIN = 3;

interface CallCount {
  readonly at: number;
  calls: number;
  failedCalls: number;
}

interface TargetCalls {
  readonly target: CallTarget;
  minutes: CallCount[];
  latest: CallCount[];
  lastFailure?: { readonly task: string; readonly at: number };
}

export class RecentCalls {
  /** The one that was called longest ago is the first. */
  private readonly targets = new Map<string, TargetCalls>();

  count({ target, task, hasFailed }: Extract<StateEvent, { kind: "callEnded" }>, at: number): void {
    const key = `${target.kind}:${target.name}`;
    const stats = this.targets.get(key) ?? { target, minutes: [], latest: [] };
    this.targets.delete(key);
    this.targets.set(key, stats);
    if (this.targets.size > TRACKED_TARGETS_MAX)
      this.targets.delete(this.targets.keys().next().value ?? "");

    const call: CallCount = { at, calls: 1, failedCalls: hasFailed ? 1 : 0 };
    stats.latest = [...stats.latest.slice(1 - CALLS_JUDGED), call];
    if (hasFailed) stats.lastFailure = { task, at };
    const minute = stats.minutes.at(-1);
    if (minute === undefined || at >= minute.at + MINUTE_MS) {
      stats.minutes = [...keepRecent(stats.minutes, at), { ...call }];
    } else {
      minute.calls++;
      minute.failedCalls += call.failedCalls;
    }
  }

  /** The tools and models with failed calls, the worst first. */
  listFailures(state: Pick<StateReader, "task">, nowMs: number): readonly CallFailuresView[] {
    const failures = [...this.targets.values()].flatMap(
      ({ target, minutes, latest, lastFailure }) => {
        const sums = sumCounts(keepRecent(minutes, nowMs));
        if (lastFailure === undefined || sums.failedCalls === 0) return [];
        const latestSums = sumCounts(keepRecent(latest, nowMs));
        const isFailing = latestSums.failedCalls >= Math.max(FAILURES_MIN, latestSums.calls / 2);
        return { ...target, ...sums, isFailing, lastFailure };
      },
    );
    failures.sort(
      (a, b) => Number(b.isFailing) - Number(a.isFailing) || b.failedCalls - a.failedCalls,
    );
    return failures.slice(0, LISTED_TARGETS_MAX).map(({ lastFailure, ...view }) => {
      const failed = state
        .task(lastFailure.task)
        ?.failedCalls?.find(({ kind, name }) => kind === view.kind && name === view.name);
      return { ...view, failedAt: iso(lastFailure.at), ...(failed && { error: failed.error }) };
    });
  }
}

function keepRecent(counts: readonly CallCount[], nowMs: number): CallCount[] {
  return counts.filter(({ at }) => at > nowMs - WINDOW_MS);
}

function sumCounts(counts: readonly CallCount[]): Omit<CallCount, "at"> {
  return {
    calls: counts.reduce((sum, { calls }) => sum + calls, 0),
    failedCalls: counts.reduce((sum, { failedCalls }) => sum + failedCalls, 0),
  };
}
