/**
 * Keeps the question whether a call has happened open when no step can wait for it. For example, a
 * payment with `onDoubt: "ask"` gets no response, and its task is then cancelled. Somebody must
 * still check that payment. The answer is only recorded, and never starts any code.
 */

import {
  bodyHead,
  type EffectOutcome,
  type EffectResolved,
  isAgentsDeed,
  limits,
  utf8Length,
} from "@triad/protocol";
import { releaseKey, renewKey, updateWrite } from "../../ledger/writes.ts";
import type { DetachedQuestion, EffectRecord } from "../../records/effect-records.ts";
import { clearFailure, forgetTries, markAsFailed } from "../../records/effects/stored.ts";
import type { Member, OpenStep, TaskRecord } from "../../records/records.ts";
import type { Application } from "../../store/application.ts";
import { addDetached } from "../../store/detached-questions.ts";
import {
  type JournalAddress,
  readAskedEffects,
  readJournal,
  writeEffect,
} from "../../store/journal.ts";
import { createFailure } from "../effects/repeat-call.ts";
import { createResult, createStoredResult, writeResult } from "../effects/results.ts";

/**
 * Call this when a step is over. It detaches the open questions about the step's calls, and asks
 * about the calls that are still running, because their outcomes can't be recorded any more.
 * @param end with `undone`, the undo itself asks about the calls that have an `undo`
 */
export function detachStepQuestions(
  app: Application,
  task: TaskRecord,
  step: OpenStep,
  end: "committed" | "stopped" | "undone",
): void {
  const { tx } = app;
  for (const member of step.members) {
    const address = { task: task.id, step: step.n, member: member.member };
    const { hasAskCalls } = readJournal(tx, address);
    // A step from before level 10 may have such a question without this flag.
    if (!hasAskCalls && end === "committed" && member.state !== "parked") continue;
    const effects = hasAskCalls
      ? tx.effects(task.id, step.n, member.member)
      : readAskedEffects(tx, address);
    const calls = effects.filter(
      (effect) => lacksOutcome(effect) && !(effect.undo && end === "undone"),
    );
    detachQuestions(app, task, address, member, calls);
  }
}

/** Whether this is a call with "ask" that has begun, and of which nobody has said how it ended. */
export function lacksOutcome(record: EffectRecord): boolean {
  if (record.question !== null || record.undoes || !isAgentsDeed(record)) return false;
  const { state, undone, preventedBy, askDigest } = record;
  if (undone || preventedBy !== undefined) return false;
  return state === "asked" || (state === "intended" && askDigest !== undefined);
}

export function detachQuestions(
  app: Application,
  task: TaskRecord,
  address: JournalAddress,
  { agent, start }: Member,
  calls: readonly EffectRecord[],
): void {
  for (const call of calls) {
    writeEffect(app, address, { ...call, answer: { answeredBy: "staff" } });
    if (call.state !== "asked") app.emit({ kind: "journal", task: task.id, outcome: "asked" });
  }
  const common = { step: address.step, member: address.member, agent: agent ?? "", start };
  addDetached(
    app,
    task,
    calls.map(({ n, startedAt = app.at }) => ({ ...common, n, askedAt: startedAt })),
  );
}

/**
 * Records an operator's answer. If the task is retried later, its step gets the given result, or
 * makes the call if that has not happened.
 */
export function recordDetachedAnswer(
  app: Application,
  { step, member, start }: DetachedQuestion,
  call: EffectRecord,
  { task, verdict, by, who }: EffectResolved,
): void {
  const address = { task, step, member };
  const answered = { ...call, ...(by !== undefined && { by }), ...(who !== undefined && { who }) };
  if (call.outcome !== null) {
    const decided =
      verdict.kind === "done" ? createShortResult(verdict.body?.head, verdict.value) : call.outcome;
    const effect = { place: address, effect: answered };
    writeEffect(
      app,
      address,
      updateWrite(app, effect, () => ({ state: "freed", decided })),
    );
  } else if (verdict.kind === "done") {
    const result = verdict.body ? createStoredResult(verdict.body) : createResult(verdict.value);
    writeResult(app, address, clearFailure(forgetTries(answered)), result, start);
  } else {
    releaseKey(app, call);
    const failed: EffectRecord = {
      ...renewKey(app, { place: address, effect: clearFailure(markAsFailed(answered)) }),
      again: true,
    };
    writeResult(
      app,
      address,
      failed,
      { kind: "threw", error: call.error ?? createFailure(call) },
      start,
    );
  }
}

/** No replay needs this result, so only the beginning of a long one is kept. */
function createShortResult(head: string | undefined, value: string): EffectOutcome {
  const fits = head === undefined && utf8Length(value) <= limits.INPUT_SHOWN_BYTES_MAX;
  return { kind: "returned", value: fits ? value : JSON.stringify(`${head ?? bodyHead(value)}…`) };
}
