/**
 * A tool that asks a person has one record for each of its runs. A retry does not repeat a failed
 * call, so it must not repeat the runs before the failed one either. If the tool then asked fewer
 * questions, one of those runs would make the call.
 */

import type { EffectRecord } from "../../records/effect-records.ts";
import { hasAsked, readProgress } from "../../records/effects/stored.ts";
import type { Application } from "../../store/application.ts";
import { type JournalAddress, writeEffect } from "../../store/journal.ts";

/**
 * Marks the undone runs before each failed one: they are repeated exactly when the failed one is.
 * A repeat needs them, because the first run gives the call its new idempotency key.
 */
export function markRunsBeforeFailures(app: Application, address: JournalAddress): void {
  const runsByCall = new Map<string, EffectRecord[]>();
  for (const effect of app.tx.effects(address.task, address.step, address.member)) {
    if (effect.toolCall === undefined) continue;
    const call = `${effect.name} ${effect.toolCall}`;
    const earlierRuns = runsByCall.get(call) ?? [];
    if (hasAsked(effect)) {
      runsByCall.set(call, [...earlierRuns, effect]);
      continue;
    }
    runsByCall.delete(call);
    if (earlierRuns.length === 0 || !hasFailed(effect)) continue;
    for (const { again, ...run } of earlierRuns)
      if (run.undone && again !== effect.again)
        writeEffect(app, address, { ...run, ...(effect.again && { again: true }) });
  }
}

const hasFailed = (effect: EffectRecord): boolean =>
  ["failed", "unknown"].includes(readProgress(effect));
