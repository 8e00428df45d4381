/**
 * Tokens and cost of a task's model calls. Each recorded answer contains its usage, so that failed
 * steps count too.
 */

import type { Usage } from "@triad/protocol";
import { sumUsage } from "@triad/protocol/internal";
import type { OpenStep, TaskRecord } from "../records/records.ts";
import { readJournal } from "./journal.ts";
import type { StateReader } from "./state-reader.ts";

export const NO_USAGE: Usage = { tokensIn: 0, tokensOut: 0, costUsd: 0 };

export { sumUsage };

/** The usage of all members and attempts of a step, or undefined if no answer reports any. */
export function sumStepUsage(tx: StateReader, task: string, step: OpenStep): Usage | undefined {
  let sum: Usage | undefined;
  for (const { member } of step.members) {
    const { usage } = readJournal(tx, { task, step: step.n, member });
    if (usage !== undefined) sum = sumUsage(sum ?? NO_USAGE, usage);
  }
  return sum;
}

export function chargeTask(task: TaskRecord, used: Usage): TaskRecord {
  const isNothing = used.tokensIn === 0 && used.tokensOut === 0 && used.costUsd === 0;
  if (isNothing) return task;
  const { usage = NO_USAGE, budget } = task;
  const paid = { ...task, usage: sumUsage(usage, used) };
  return budget === undefined
    ? paid
    : { ...paid, budget: { ...budget, spentUsd: Math.max(0, budget.spentUsd + used.costUsd) } };
}

/** Subtracts a step's usage because the step continues. It is added again when the step ends. */
export function refundTask(task: TaskRecord, { tokensIn, tokensOut, costUsd }: Usage): TaskRecord {
  return chargeTask(task, { tokensIn: -tokensIn, tokensOut: -tokensOut, costUsd: -costUsd });
}
