/**
 * Limits what one run of `triad replay` may spend and which models it may call, and counts what it
 * has paid. The cluster's budgets don't apply to a replay, so it has its own.
 */
import { modelOf, type Recording, usd } from "@triad/protocol";
import { textToValue } from "../authoring/results/stored-value.ts";
import type { SdkPorts } from "../ports.ts";
import type { ModelOf } from "../testing/test-models.ts";
import type { ReplayChanges } from "./replay-types.ts";

export class Allowance {
  spentUsd = 0;
  modelCalls = 0;
  /** Why models were not asked. */
  readonly refusals: Set<string> = new Set();
  private readonly budgetUsd: number;
  private readonly models: ReadonlySet<string> | undefined;

  /** @param models default: any */
  constructor(budgetUsd: number = Number.POSITIVE_INFINITY, models?: readonly string[]) {
    this.budgetUsd = budgetUsd;
    this.models = models && new Set(models);
  }

  /** Returns why the model may not be called, or undefined if it may. */
  refusal(model?: string): string | undefined {
    const isNew = model !== undefined && this.models?.has(model) === false;
    if (!isNew && this.spentUsd < this.budgetUsd) return undefined;
    const why = isNew
      ? `these tasks were never sent to ${model}; --allow-model ${model} sends them`
      : `the budget of ${usd(this.budgetUsd)} is spent; --budget raises it`;
    this.refusals.add(why);
    return why;
  }
}

/**
 * The models that a task was meant for, and the fallbacks and per-request models that have
 * answered.
 */
export function modelsIn({ calls }: Recording): readonly string[] {
  return calls
    .filter(({ kind }) => kind === "model")
    .flatMap(({ input, value }) => [modelOf(input), value && Object(textToValue(value)).fallback])
    .filter((model) => typeof model === "string");
}

export interface ReplaySetup extends ReplayChanges {
  readonly models: ModelOf;
  readonly sdk: SdkPorts;
  readonly allowance: Allowance;
  readonly asksAlways?: boolean;
  readonly liveReads?: boolean;
}
