/**
 * Records the result of a tool call that has no journal record (effect) for it, so that views and
 * later approvals know how the call has ended. That happens if the tool has `effect: false`, or if
 * `once` has given it an earlier result after its approval. The result is added to the call's last
 * record. No replay reads it.
 */
import type { CommandResult } from "@triad/protocol";
import type { ToolEnded } from "@triad/protocol/internal";
import { type Application, ok } from "../store/application.ts";
import { putEffect } from "./call-lists.ts";
import { updateOpenApprovals } from "./equal-calls.ts";
import { findOwnedStep, isOwned } from "./step-owner.ts";

export function applyToolEnded(app: Application, command: ToolEnded): CommandResult {
  const found = findOwnedStep(app, command);
  if (!isOwned(found)) return found;
  const { task } = found;
  const last = app.tx.effect(task.id, command.step, command.member, command.n);
  if (last !== undefined) {
    putEffect(app, { task, place: command, effect: { ...last, toolEnd: command.outcome } });
    updateOpenApprovals(app, task, last);
    app.emit({ kind: "journal", task: task.id, outcome: "toolEnded" });
  }
  return { ...ok, task: task.id };
}
