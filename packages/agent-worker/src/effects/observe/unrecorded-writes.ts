/**
 * Warns of the HTTP writes that a step makes without a record before it waits, because its replay
 * sends them again. They can't be refused, since telemetry and token refreshes look the same.
 */
import { crc32 } from "node:zlib";
import { WRITES_KEPT } from "@triad/protocol/internal";
import { StepScope } from "../../step-storage.ts";
import type { Exchange } from "./http-exchanges.ts";

/** Limits the warnings of a thread, because the paths may contain names. */
const WARNINGS_MAX = 256;
/** A part of a path with a digit is usually an id, so it does not make another request. */
const ID_SEGMENT = /\/[^/]*\d[^/]*/g;

/** The labels of each step's writes. The keys are freed with their steps. */
const labelsByStep = new WeakMap<object, Set<string>>();

/** Call this in the async context of the step. Outside of a step, it does nothing. */
export function noteUnrecordedWrite(write: Exchange): void {
  const step = StepScope.findCurrent()?.getValues();
  if (step === undefined) return;
  const labels = labelsByStep.get(step) ?? new Set();
  if (labels.size < WRITES_KEPT) labelsByStep.set(step, labels.add(write.label));
}

export class UnrecordedWrites {
  /** The checksums of the requests that this thread has named. */
  private readonly named = new Set<number>();

  /** Call this when the step begins to wait. Returns a warning for each request not named before. */
  takeWarnings(scope: StepScope, agent: string): readonly string[] {
    const step = scope.getValues();
    const labels = (step && labelsByStep.get(step)) ?? [];
    return [...labels].flatMap((label) => {
      const checksum = crc32(`${agent} ${label.replaceAll(ID_SEGMENT, "/")}`);
      if (this.named.has(checksum) || this.named.size >= WARNINGS_MAX) return [];
      this.named.add(checksum);
      return `the request ${label} is not recorded, so it is sent again after the step's wait; if it must happen once, put it into \`turn.effect\`, or in a tool send it after the wait`;
    });
  }
}
