/** Tracks, in an async context, which of a chat agent's tools the current code runs in. */

import type { UiChunk } from "@triad/protocol/words";
import { StepStorage } from "../step-storage.ts";
import type { InnerCalls } from "./inner-calls.ts";

export interface RunningTool {
  /** The same in each start of the step. */
  readonly id: string;
  /** Equal calls have the same digest. Inner calls are equal only if their outer calls are. */
  readonly digest: string;
  /** The chunks that the tool has written for the browser. */
  readonly chunks: UiChunk[];
  /** The streams that the tool has merged into the answer. */
  readonly merges: Promise<void>[];
  /** The recorded tool inside which it runs. The record of that tool has its chunks too. */
  readonly outer: RunningTool | undefined;
  /** Undefined for a tool with `effect: false`, whose calls are those of the step itself. */
  readonly inner: InnerCalls | undefined;
  /** A tool inside it has begun whose repeat gets the same key, whatever this one's `onDoubt` is. */
  sharesInnerKey?: true;
}

/** The tool whose code runs here. */
export const runningTool: StepStorage<RunningTool> = new StepStorage();

/** Adds the running tool to a call's id. A tool with `effect: false` may run its own model loop. */
export const scopeCallId = (toolCallId: unknown): string =>
  `${runningTool.getStore()?.id} ${toolCallId}`;

/** Undefined unless the code of a recorded tool runs here. */
export const findInnerCalls = (): InnerCalls | undefined => runningTool.getStore()?.inner;
