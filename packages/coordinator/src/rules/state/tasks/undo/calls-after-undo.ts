/**
 * An undo may also destroy the work of later calls, as when it removes the folder that has their
 * files. So a retry does not simply replay those that have no undo of their own. It repeats a read.
 * About a write, the worker asks an operator (its effects/journal/ask-after-undo.ts).
 */
import { isAgentsDeed } from "@triad/protocol";
import { hasAsked } from "../../records/effects/stored.ts";
import type { Application } from "../../store/application.ts";
import { type JournalAddress, writeEffect } from "../../store/journal.ts";

/** @param undoneSeq the `seq` of the step's first undone result, or 0 if an earlier step has it */
export function markCallsAfterUndo(
  app: Application,
  address: JournalAddress,
  undoneSeq: number,
): void {
  const { upgradedAt = 0 } = app.tx.meta();
  for (const effect of app.tx.effects(address.task, address.step, address.member)) {
    const { after = 0, undo, undoes, again, readOnly } = effect;
    // Stored work goes on as under the release that has recorded it.
    if (upgradedAt === "pending" || (effect.startedAt ?? 0) < upgradedAt) continue;
    // A result that an operator has kept is older than the calls that the last retry has repeated.
    const isLater = after >= undoneSeq || effect.followsUndoAt !== undefined;
    if (!isLater || undo || undoes || again || !isAgentsDeed(effect)) continue;
    if (effect.state !== "done" || hasAsked(effect)) continue;
    // Like that of an undone call, the repeat of a read does not excuse code that leaves out a
    // later write (abandoned-calls.ts of the worker).
    writeEffect(app, address, {
      ...effect,
      ...(readOnly ? { again: true, repeatsUndone: true } : { followsUndoAt: app.at }),
    });
  }
}
