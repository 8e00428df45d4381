/** Adds up the tallies of the last days by day, by agent and by model. */
import type { UsageReport, UsageRow } from "@triad/protocol";
import { iso } from "../../iso-time.ts";
import type { HistoryReader } from "../../ports.ts";
import { keys } from "../../rules/state/keys.ts";
import type { TalliesRecord, TallyRecord } from "../../rules/state/report-records.ts";
import { DAY_MS, NO_SUMS, summed } from "../../rules/state/tallies.ts";
import type { UsageQuery } from "../reads/api.ts";
import { nextIteration } from "./pace.ts";

const READ_AT_ONCE = 200;

const dateOf = (day: number): string => iso(day * DAY_MS).slice(0, 10);

/** The newest day first. */
async function* talliesFrom(history: HistoryReader, firstDay: number): AsyncGenerator<TallyRecord> {
  for (let below: string | undefined; ; await nextIteration()) {
    const read = history.last(keys.allTallies, READ_AT_ONCE, below) as ReadonlyMap<string, TallyRecord>;
    for (const [key, tally] of read) {
      if (tally.day < firstDay) return;
      below = key;
      yield tally;
    }
    if (read.size < READ_AT_ONCE) return;
  }
}

function add(rows: Map<string, UsageRow>, name: string, tally: TallyRecord): void {
  rows.set(name, summed(rows.get(name) ?? { name, ...NO_SUMS }, tally));
}

const byCost = (rows: ReadonlyMap<string, UsageRow>): readonly UsageRow[] =>
  [...rows.values()].sort((a, b) => b.costUsd - a.costUsd || b.failedAttempts - a.failedAttempts || b.steps - a.steps);

export async function usageReport(history: HistoryReader, query: UsageQuery, nowMs: number): Promise<UsageReport> {
  const { agent, model, space } = query;
  const firstDay = Math.floor(nowMs / DAY_MS) - query.days + 1;
  const [days, agents, models] = [new Map<string, UsageRow>(), new Map<string, UsageRow>(), new Map<string, UsageRow>()];
  let total = NO_SUMS;
  for await (const tally of talliesFrom(history, firstDay)) {
    if ((space || tally.space) !== tally.space || (agent ?? tally.agent) !== tally.agent || (model ?? tally.model) !== tally.model)
      continue;
    total = summed(total, tally);
    add(days, dateOf(tally.day), tally);
    add(agents, tally.agent, tally);
    if (tally.calls + tally.tokensIn + tally.tokensOut + tally.costUsd > 0)
      add(models, tally.model, { ...tally, steps: 0, failedAttempts: 0 });
  }
  const { removedDay } = (history.get(keys.tallies) as TalliesRecord | undefined) ?? {};
  const removed = removedDay === undefined || removedDay < firstDay ? {} : { incompleteUntil: dateOf(removedDay) };
  return { total, days: [...days.values()], agents: byCost(agents), models: byCost(models), ...removed };
}
