/**
 * Records how a tool's call has ended, if no effect says it: the tool has `effect: false`, or `once`
 * has given it an earlier result after its approval. No replay reads this.
 */
import type { CommandResult } from "@triad/protocol";
import type { ToolEnded } from "@triad/protocol/internal";
import { type Application, ok } from "../store/application.ts";
import { putEffect } from "./call-lists.ts";
import { updateOpenApprovals } from "./equal-calls.ts";
import { findOwnedStep, isOwned } from "./steps.ts";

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
