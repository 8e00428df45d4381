/**
 * Tells the reader of a running task when the task starts and stops waiting for an unavailable
 * service or for a signal. Each change is a transient data part, whose data is null at the end.
 */

import type { AnyPart, Json } from "@triad/protocol";
import { hideServices } from "../../api/views/tasks/outage-view.ts";
import { listWaits, pickOutageAndSignals } from "../../api/views/tasks/task-waits.ts";
import type { AppliedEntry } from "../../leader/replica.ts";
import type { TaskRecord } from "../../rules/state/records/records.ts";
import type { StateEvent } from "../../rules/state/store/application.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";

interface WaitKind {
  readonly name: string;
  /** The kind of event after which such a wait may have begun. */
  readonly event: StateEvent["kind"];
  /** What the users of a chat may know. Undefined if the task does not wait. */
  show(state: StateReader, task: TaskRecord): Json | undefined;
}

export const WAIT_KINDS: readonly WaitKind[] = [
  {
    name: "outage",
    event: "outage",
    show(state, task) {
      const { outage } = pickOutageAndSignals(listWaits(state, task));
      return outage && hideServices(outage);
    },
  },
  {
    name: "signal",
    event: "signalWait",
    show(state, task) {
      const [wait] = listWaits(state, task).flatMap(({ signal }) => signal ?? []);
      return wait && { until: wait.until ?? null };
    },
  },
];

export class WaitParts {
  private readonly kind: WaitKind;
  /** Looking for a wait reads all subagents' tasks, so it is only done if one may have begun. */
  private mayHaveBegun = true;
  private isShown = false;
  private count = 0;

  constructor(kind: WaitKind) {
    this.kind = kind;
  }

  noteApplied({ restored, events }: AppliedEntry): void {
    this.mayHaveBegun ||= restored === true || events.some(({ kind }) => kind === this.kind.event);
  }

  /** @param step the step that the reader has reached */
  *update(state: StateReader, task: TaskRecord, step: number): Generator<AnyPart> {
    if (!this.mayHaveBegun && !this.isShown) return;
    this.mayHaveBegun = false;
    const data = this.kind.show(state, task) ?? null;
    if (this.isShown === (data !== null)) return;
    this.isShown = data !== null;
    yield {
      type: "data",
      step,
      id: `${this.kind.name}-${++this.count}`,
      name: `triad-${this.kind.name}`,
      data,
      transient: true,
    };
  }

  /**
   * Reports only the end of a wait, which must reach the reader before the parts that follow it.
   */
  *end(state: StateReader, task: TaskRecord, step: number): Generator<AnyPart> {
    if (this.isShown) yield* this.update(state, task, step);
  }
}
