/** Adds up the usage of the last days by day, by agent and by model. */
import type { UsageReport, UsageRow } from "@triad/protocol";
import { iso } from "../../iso-time.ts";
import type { HistoryReader } from "../../ports.ts";
import { DAY_MS, NO_SUMS, summed } from "../../rules/state/accounts/usage-sums.ts";
import { keys } from "../../rules/state/records/keys.ts";
import type { UsageCountRecord, UsageRecord } from "../../rules/state/records/report-records.ts";
import type { UsageQuery } from "../reads/api.ts";
import { nextIteration } from "./pace.ts";

const READ_AT_ONCE = 200;

const dateOf = (day: number): string => iso(day * DAY_MS).slice(0, 10);

/** The newest day first. */
async function* usageFrom(history: HistoryReader, firstDay: number): AsyncGenerator<UsageRecord> {
  for (let below: string | undefined; ; await nextIteration()) {
    const read = history.last(keys.allUsage, READ_AT_ONCE, below) as ReadonlyMap<
      string,
      UsageRecord
    >;
    for (const [key, usage] of read) {
      if (usage.day < firstDay) return;
      below = key;
      yield usage;
    }
    if (read.size < READ_AT_ONCE) return;
  }
}

function add(rows: Map<string, UsageRow>, name: string, usage: UsageRecord): void {
  rows.set(name, summed(rows.get(name) ?? { name, ...NO_SUMS }, usage));
}

const byCost = (rows: ReadonlyMap<string, UsageRow>): readonly UsageRow[] =>
  [...rows.values()].sort(
    (a, b) => b.costUsd - a.costUsd || b.failedAttempts - a.failedAttempts || b.steps - a.steps,
  );

export async function usageReport(
  history: HistoryReader,
  query: UsageQuery,
  nowMs: number,
): Promise<UsageReport> {
  const { agent, model, space } = query;
  const firstDay = Math.floor(nowMs / DAY_MS) - query.days + 1;
  const [days, agents, models] = [
    new Map<string, UsageRow>(),
    new Map<string, UsageRow>(),
    new Map<string, UsageRow>(),
  ];
  let total = NO_SUMS;
  for await (const usage of usageFrom(history, firstDay)) {
    if (
      (space || usage.space) !== usage.space ||
      (agent ?? usage.agent) !== usage.agent ||
      (model ?? usage.model) !== usage.model
    )
      continue;
    total = summed(total, usage);
    add(days, dateOf(usage.day), usage);
    add(agents, usage.agent, usage);
    if (usage.calls + usage.tokensIn + usage.tokensOut + usage.costUsd > 0)
      add(models, usage.model, { ...usage, steps: 0, failedAttempts: 0 });
  }
  const { removedDay } = (history.get(keys.usageCount) as UsageCountRecord | undefined) ?? {};
  const removed =
    removedDay === undefined || removedDay < firstDay
      ? {}
      : { incompleteUntil: dateOf(removedDay) };
  return {
    total,
    days: [...days.values()],
    agents: byCost(agents),
    models: byCost(models),
    ...removed,
  };
}
