/** Tells the reader of a running task when it begins and ends to wait for a service. */
import type { AnyPart } from "@triad/protocol";
import { hideServices, showOutage } from "../../api/views/outage-view.ts";
import type { TaskRecord } from "../../rules/state/records/records.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";

export class OutageParts {
  /** The search reads all called tasks, so it is made only after a wait has begun. */
  mayHaveBegun = true;
  private isShown = false;
  private count = 0;

  /** @param step the one that the reader is in */
  *update(state: StateReader, task: TaskRecord, step: number): Generator<AnyPart> {
    if (!this.mayHaveBegun && !this.isShown) return;
    this.mayHaveBegun = false;
    const outage = showOutage(state, task);
    if (this.isShown === (outage !== undefined)) return;
    this.isShown = outage !== undefined;
    const data = outage === undefined ? null : hideServices(outage);
    yield {
      type: "data",
      step,
      id: `outage-${++this.count}`,
      name: "triad-outage",
      data,
      transient: true,
    };
  }

  /** Tells only of the end of a wait. That must come before the parts that follow it. */
  *end(state: StateReader, task: TaskRecord, step: number): Generator<AnyPart> {
    if (this.isShown) yield* this.update(state, task, step);
  }
}
