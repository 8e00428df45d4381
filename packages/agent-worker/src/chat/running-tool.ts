/** Tells the code of a chat agent in which tool it runs. */

import type { UiChunk } from "@triad/protocol/words";
import { StepStorage } from "../step-storage.ts";
import type { InnerCalls } from "./inner-calls.ts";

export interface RunningTool {
  /** The same in each start of the step. */
  readonly id: string;
  /** Equal calls have the same. Inner calls are equal only if their outer calls are. */
  readonly digest: string;
  /** What it has written for the page. */
  readonly chunks: UiChunk[];
  /** The streams that it has merged. */
  readonly merges: Promise<void>[];
  /** The recorded tool inside which it runs. The record of that tool has its chunks too. */
  readonly outer: RunningTool | undefined;
  /** Undefined for a tool with `effect: false`, whose calls are those of the step itself. */
  readonly inner: InnerCalls | undefined;
}

/** The tool whose code runs here. */
export const runningTool: StepStorage<RunningTool> = new StepStorage();

/** Undefined unless the code of a recorded tool runs here. */
export const findInnerCalls = (): InnerCalls | undefined => runningTool.getStore()?.inner;
