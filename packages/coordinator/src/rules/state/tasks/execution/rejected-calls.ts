/**
 * A tool call of a round may have its result long before the round is committed. If its change of
 * facts conflicts by then, its model gets an error in place of that result. The call's record must
 * say the same, so that the model's repeat takes over its idempotency key and its undo.
 */

import { listOutcomeBodies, type TaskError } from "@triad/protocol";
import type { EffectRecord } from "../../records/effect-records.ts";
import { hasAsked, markUnknown } from "../../records/effects/stored.ts";
import type { Application } from "../../store/application.ts";
import { writeEffect } from "../../store/journal.ts";
import { isExternalCall } from "../undo/undoable.ts";
import { detachQuestions } from "../waits/detach-questions.ts";
import type { OwnedStep } from "./step-owner.ts";

export const REJECTED_CALL =
  "The call has run, but another task had changed a fact that it read and set.";
const ERROR: TaskError = { code: "TRIAD_FACT_CONFLICT", message: REJECTED_CALL };

/** @param toolCalls the model's ids of the calls */
export function recordRejectedCalls(
  app: Application,
  { task, member }: OwnedStep,
  toolCalls: readonly string[],
): void {
  if (toolCalls.length === 0) return;
  const address = { task: task.id, step: task.step.n, member: member.member };
  const outcome = { kind: "threw", error: ERROR } as const;
  for (const effect of app.tx.effects(task.id, address.step, address.member)) {
    if (!toolCalls.includes((effect.inTool ?? effect).toolCall ?? "")) continue;
    const ended = { ...effect, ...(effect.toolEnd && { toolEnd: outcome }) };
    if (!hasOwnResult(effect)) {
      if (effect.toolEnd !== undefined) writeEffect(app, address, ended);
      continue;
    }
    app.release(...listOutcomeBodies(effect.outcome!));
    const failed: EffectRecord = { ...ended, state: "failed", outcome };
    const record = effect.readOnly ? failed : markUnknown(failed);
    writeEffect(app, address, record);
    // No key protects a call with "ask", so its repeat is blocked until an operator has decided.
    if (record.askDigest !== undefined) detachQuestions(app, task, address, member, [record]);
  }
}

const hasOwnResult = (effect: EffectRecord): boolean =>
  effect.state === "done" &&
  effect.call === undefined &&
  effect.undone !== true &&
  isExternalCall(effect) &&
  !hasAsked(effect);
