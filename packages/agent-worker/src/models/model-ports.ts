/**
 * What the code that calls models needs from the running step: its clock, its budget, its files,
 * and the ways to report costs. steps/turn/turn-models.ts creates these ports. A caller makes a
 * copy with the `price`, `key` and `limits` of the model that it is about to call.
 */
import type { CallPaid, CommandResult, ModelLimits } from "@triad/protocol";
import type { Price } from "../authoring/models/price.ts";
import type { OutageWaits } from "../effects/retry/outages.ts";
import type { PausePorts } from "../effects/timeouts/pause-step.ts";
import type { ModelCall } from "../ports.ts";
import type { ToolPorts } from "../tools/tool-use.ts";
import type { ModelClock } from "./model-clock.ts";
import type { ModelKey } from "./model-keys.ts";
import type { ReadableFiles, ShownFiles } from "./shown-files.ts";

/** The tokens and the cost of one or more requests. */
export interface Spent {
  readonly tokensIn: number;
  readonly tokensOut: number;
  readonly costUsd: number;
}

export const NOTHING_SPENT: Spent = { tokensIn: 0, tokensOut: 0, costUsd: 0 };

export interface ModelPorts extends PausePorts, ToolPorts {
  /** Tracks which model the step is waiting for, so that a timeout can name it. */
  readonly clock: ModelClock;
  /** Says whether the step may be suspended until an unavailable model is back. */
  readonly outages: OutageWaits;

  readonly price: Price | undefined;
  /** Whose API key is used, if the agent's code chose the model. Undefined for the operator's. */
  readonly key?: ModelKey | undefined;
  /** The rate limits, if the agent's code chose the model and gave it some. */
  readonly limits?: ModelLimits | undefined;
  /** How many milliseconds all calls to this model back off after this error. Default: 0. */
  getSharedBackoffMs?(error: unknown): number;
  /** Called before each request. `estimate` returns the tokens that a rate limit counts for it. */
  onRequest?(estimate: () => number): void;

  /** Reads all bytes of a file, in order to send it to the model. */
  readonly wholeFile: ShownFiles["whole"];
  readonly files: ReadableFiles & Pick<ShownFiles, "reader">;
  /**
   * Whether the journal identifies a model call by the digests of its parts. If false, it uses one
   * digest of the whole request, because an earlier release began the step or may continue it.
   */
  readonly identifiesByParts: boolean;

  /** Whether the task or its tenant has a budget. */
  readonly hasBudget: boolean;
  /** Asks the cluster to reserve a cost for the effect `n`. Absent if nothing needs to be reserved. */
  readonly reserve: ((n: number, usd: number) => Promise<CommandResult>) | undefined;
  /** Gives the step back to the cluster, once its running calls have ended. */
  handOver(): void;
  /** What is left of the task's budget at this moment. Undefined if there is no budget. */
  budgetLeftUsd(): number | undefined;
  /** Adds the cost of a response to the step's usage, also when the response is replayed. */
  spend(spent: Spent): void;
  /**
   * Tells the cluster about a cost that no recorded response contains, such as that of a request
   * that was cut off, or of a response that was discarded.
   */
  reportUnrecordedCost(model: string, spent: Spent, kind?: CallPaid["kind"]): void;
  /** Counts a finished request in the worker's metrics. */
  modelCalled(call: ModelCall): void;
  /** Reports the tools that the model has called with invalid input. */
  reportInvalidCalls(tools: readonly string[]): void;

  nowMs(): number;
  random(): number;
  log(message: string): void;
}
