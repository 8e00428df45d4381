/**
 * A provider replays a stored error for the same idempotency key, so a repeat of the call would
 * fail again. This lets an operator free the key, so that the repeat gets a new one.
 */

import type { CommandResult } from "@triad/protocol";
import type { FreeKey } from "@triad/protocol/internal";
import { isReplaced } from "../../ledger/holders.ts";
import { readWrite, updateWrite } from "../../ledger/writes.ts";
import { type Application, ok, refuseCommand } from "../../store/application.ts";
import { type PlacedEffect, putEffect } from "../../store/placed-effects.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { updateOpenApprovals } from "./approval-warnings.ts";
import { lacksResult, maySendKey } from "./open-writes.ts";

/** Whether the next repeat of this call gets its key. */
export const holdsKey = (tx: StateReader, call: PlacedEffect): boolean =>
  lacksResult(tx, call) && maySendKey(tx, call) && !isReplaced(tx, call.effect);

export function freeKey(app: Application, command: FreeKey): CommandResult {
  const { tx } = app;
  const task = tx.task(command.task);
  if (task === undefined) return refuseCommand("TRIAD_TASK_NOT_FOUND", `no task ${command.task}`);
  const effect = tx.effect(task.id, command.step, command.member, command.n);
  if (effect && readWrite(tx, effect).state === "freed")
    return { outcome: "duplicate", task: task.id };
  const call = effect && { task, place: command, effect };
  if (call?.effect.fence !== command.fence || !holdsKey(tx, call))
    return refuseCommand(
      "TRIAD_KEY_NOT_HELD",
      "the call has been retried since, or its idempotency key is not held for a retry",
    );
  putEffect(app, { ...call, effect: updateWrite(app, call, () => ({ state: "freed" })) });
  updateOpenApprovals(app, task, call.effect);
  return { ...ok, task: task.id };
}
