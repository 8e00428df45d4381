/**
 * Records how a tool call has ended, where its journal does not show that. Views, later
 * approvals and an undo need to know it. No replay reads it.
 *
 * A tool usually runs as one effect, whose journal record has the result. There are two exceptions:
 *
 * - A tool with `effect: false` is plain code. Only its approval and the effects that it makes
 *   itself have records.
 * - A tool with `once` never runs twice with the same input. If it gets an earlier result after its
 *   approval, only the approval has a record.
 *
 * The worker names the last of these records (`command.n`), and the result is added there.
 */
import type { CommandResult } from "@triad/protocol";
import type { ToolEnded } from "@triad/protocol/internal";
import { type Application, ok } from "../../store/application.ts";
import { putEffect } from "../../store/placed-effects.ts";
import { findOwnedStep, isOwned } from "../execution/step-owner.ts";
import { updateOpenApprovals } from "../repeats/approval-warnings.ts";

export function applyToolEnded(app: Application, command: ToolEnded): CommandResult {
  const found = findOwnedStep(app, command);
  if (!isOwned(found)) return found;
  const { task } = found;
  const last = app.tx.effect(task.id, command.step, command.member, command.n);
  if (last !== undefined) {
    const { outcome, changedFacts } = command;
    const effect = { ...last, toolEnd: outcome, ...(changedFacts && { changedFacts }) };
    putEffect(app, { place: command, effect });
    updateOpenApprovals(app, task, last);
    app.emit({ kind: "journal", task: task.id, outcome: "toolEnded" });
  }
  return { ...ok, task: task.id };
}
