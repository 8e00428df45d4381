/**
 * Handles the question that an operator gets about a call whose undo has failed (undo-work.ts of
 * the worker). The operator either undoes the call by hand, or has its undo run again. The
 * question's `input` is the number of that call.
 */
import { cutWithMark, type EffectIntended } from "@triad/protocol";
import { isQuestionOutcome, UNDO_BY_HAND } from "@triad/protocol/internal";
import type { EffectRecord } from "../../records/effect-records.ts";
import { clearFailure } from "../../records/effects/stored.ts";
import type { Application } from "../../store/application.ts";
import { type JournalAddress, writeEffect } from "../../store/journal.ts";
import { keepEarlierTries } from "../effects/earlier-tries.ts";
import { subtractOutcome } from "../effects/repeat-call.ts";

const SHOWN_LENGTH = 1_000;

export const isFailedUndo = ({ name, undoes }: EffectRecord): boolean =>
  undoes === "call" && name === UNDO_BY_HAND;

/**
 * Adds the call's input and result to the question. Only the state has them if the code no longer
 * makes the call. A user who gets the question does not see the result, which may be a secret.
 */
export function describeFailedUndo(
  { tx }: Application,
  { task, step, member, question = "" }: EffectIntended,
  record: EffectRecord,
): EffectRecord {
  const { name, input, outcome } = tx.effect(task, step, member, Number(record.input)) ?? {};
  const hasResult = outcome?.kind === "returned" && !isQuestionOutcome(outcome);
  const showsResult = hasResult && record.answer?.answeredBy === "staff";
  const lines = [
    question,
    input && `Call: ${name} ${cutWithMark(input, SHOWN_LENGTH)}`,
    showsResult && outcome.value && `Result: ${cutWithMark(outcome.value, SHOWN_LENGTH)}`,
  ];
  return { ...record, question: lines.filter(Boolean).join("\n") };
}

/**
 * Lets the next run repeat the undo. The undo keeps its idempotency key, because an earlier
 * try may have worked.
 */
export function releaseFailedUndo(
  app: Application,
  address: JournalAddress,
  question: EffectRecord,
): void {
  const input = JSON.stringify({ effect: Number(question.input) });
  const undo = app.tx
    .effects(address.task, address.step, address.member)
    .findLast((one) => one.undoes === "call" && one.input === input);
  if (undo?.state !== "failed" || undo.call !== undefined) return;
  subtractOutcome(app, address, undo);
  // "released" means that a person has allowed the call to be made again.
  writeEffect(
    app,
    address,
    keepEarlierTries({ ...clearFailure(undo), state: "released" }, undo, app.at),
  );
}
