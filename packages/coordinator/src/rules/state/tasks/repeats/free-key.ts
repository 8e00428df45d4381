/**
 * A provider replays a stored error for the same idempotency key, so a repeat of the call would
 * fail again. This lets an operator free the key, so that the repeat gets a new one.
 */

import type { CommandResult } from "@triad/protocol";
import type { FreeKey } from "@triad/protocol/internal";
import { markKeyFreed, readKey } from "../../records/effects/stored.ts";
import { type Application, ok, refuseCommand } from "../../store/application.ts";
import { putEffect } from "../call-history/call-lists.ts";
import { updateOpenApprovals } from "./approval-warnings.ts";
import { readListedCall } from "./listed-calls.ts";

export function freeKey(app: Application, command: FreeKey): CommandResult {
  const { tx } = app;
  const task = tx.task(command.task);
  if (task === undefined) return refuseCommand("TRIAD_TASK_NOT_FOUND", `no task ${command.task}`);
  const effect = tx.effect(task.id, command.step, command.member, command.n);
  if (effect && readKey(effect).is === "freed") return { outcome: "duplicate", task: task.id };
  const listed = effect && readListedCall(tx, { task, place: command, effect }, "effect");
  if (listed?.holdsKey !== true || listed.effect.fence !== command.fence)
    return refuseCommand(
      "TRIAD_KEY_NOT_HELD",
      "the call has been retried since, or its idempotency key is not held for a retry",
    );
  putEffect(app, { ...listed, effect: markKeyFreed(listed.effect) });
  updateOpenApprovals(app, task, listed.effect);
  return { ...ok, task: task.id };
}
