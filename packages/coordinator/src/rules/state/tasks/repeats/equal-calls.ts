/**
 * A model may call the same tool with the same input twice, for example to repeat a payment that
 * has timed out. When a call begins, this compares it with such equal calls:
 *
 * - It is not made while an operator decides about an equal call with `onDoubt: "ask"`. That
 *   service has no idempotency keys, so a repeat would pay twice.
 * - With `once`, it is not made if an equal call of its task has begun (once-calls.ts).
 * - Otherwise it may get the idempotency key of an equal call (choose-key.ts).
 * - An approval shows the equal calls (approval-warnings.ts).
 */

import { type CommandResult, isAgentsDeed, kindOf } from "@triad/protocol";
import {
  findWrite,
  isLookup,
  isRunOf,
  leaveWrite,
  listSenders,
  readWrite,
} from "../../ledger/writes.ts";
import type { EffectRecord } from "../../records/effect-records.ts";
import { getStoredKey, hasUnknownTry, mayHaveHappened } from "../../records/effects/stored.ts";
import type { Application } from "../../store/application.ts";
import { findRootTask } from "../../store/callers.ts";
import { isDetached } from "../../store/detached-questions.ts";
import { isSameEffect, type PlacedEffect } from "../../store/placed-effects.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { isStanding } from "../call-history/call-states.ts";
import { FOR_OPERATOR } from "../undo/undo-by-hand.ts";
import { lacksOutcome } from "../waits/detach-questions.ts";
import { isInEnsemble } from "./alternatives.ts";
import { indexApproval } from "./approval-warnings.ts";
import {
  addToList,
  findToolListName,
  listDigests,
  listNames,
  readEqualCalls,
  readListOfChat,
} from "./call-index.ts";
import { chooseKey, type NewCall } from "./choose-key.ts";
import { isDuplicate, reuseWrite } from "./once-calls.ts";
import { areSiblings, isRunning, maySendKey, readState } from "./open-writes.ts";
import { findReusedResult } from "./reused-results.ts";

const MAY_REPEAT_SEVERAL =
  "After a deployment, this call may be the repeat of more than one earlier write of its tool, so its idempotency key is not known.";

/**
 * Returns the record of an effect that begins, with what the equal calls add to it. If the record
 * has an `error`, an operator must first say whether the call has been made.
 */
export function compareWithEqualCalls(app: Application, call: NewCall): EffectRecord {
  const { effect, previous } = call;
  const record = isAgentsDeed(effect)
    ? beginCall(app, omitUnneededDigest(app.tx, call))
    : beginOtherEffect(app, call);
  if (previous?.write !== undefined && previous.write !== record.write)
    leaveWrite(app, { ...call, effect: previous });
  return record;
}

/** A subagent does not know whether it works for an ensemble. Only then are its effects compared. */
function omitUnneededDigest(tx: StateReader, call: NewCall): NewCall {
  const { kind, equality } = call.effect;
  if (kind !== "effect" || equality === undefined || equality.rule !== undefined) return call;
  const { equality: _, ...effect } = call.effect;
  return isInEnsemble(tx, call.task) ? call : { ...call, effect };
}

function beginOtherEffect(app: Application, call: NewCall): EffectRecord {
  const { effect } = call;
  if (effect.equality === undefined) return effect;
  if (kindOf(effect) === "approval") return indexApproval(app, call, effect.equality.digest);
  return isLookup(effect) ? reuseWrite(app, call, effect.equality.digest) : effect;
}

function beginCall(app: Application, call: NewCall): EffectRecord {
  const { tx } = app;
  const { effect, previous } = call;
  const { equality, askDigest, inTool } = effect;
  // Most effects are plain ones in their first try.
  if ((equality ?? askDigest ?? inTool ?? previous ?? call.repeats) === undefined) return effect;
  const root = findRootTask(tx, call.task);
  const prevent = (preventedBy: "once" | "operator"): EffectRecord => ({
    ...effect,
    ...(previous?.write !== undefined &&
      previous.round === effect.round && { write: previous.write }),
    preventedBy,
  });
  const isOther = (other: PlacedEffect): boolean => !isSameEffect(other, call);

  const asking =
    askDigest === undefined ? [] : readListOfChat(tx, root, listNames.asking(askDigest), "");
  const blocks = (other: PlacedEffect): boolean =>
    isOther(other) && other.effect.askDigest === askDigest && awaitsOperator(tx, other);
  if (asking.some(blocks)) return prevent("operator");
  if (isDuplicate(tx, call)) return prevent("once");

  // A read is only listed, so that approvals can show it.
  const equalCalls =
    !equality || (effect.readOnly && !equality.rule)
      ? []
      : readEqualCalls(tx, root, equality.digest);
  const record = chooseKey(app, call, equalCalls.filter(isOther));
  if (record === undefined) {
    // A chat agent can't wait for an operator.
    if (root.isForChatAgent) return prevent("operator");
    const error = { code: "TRIAD_EFFECT_MISMATCH", message: MAY_REPEAT_SEVERAL } as const;
    return { ...effect, ...FOR_OPERATOR, error };
  }
  indexCall(app, { ...call, effect: record });
  return record;
}

/** Also true shortly before the question opens: the call has thrown, or its run was interrupted. */
function awaitsOperator(tx: StateReader, call: PlacedEffect): boolean {
  if (isDetached(tx, call.place, call.effect.n)) return true;
  return lacksOutcome(call.effect) && call.task.phase !== "ended" && !isRunning(call);
}

function indexCall(app: Application, call: PlacedEffect): void {
  const { tx } = app;
  const { equality, askDigest } = call.effect;
  const root = findRootTask(tx, call.task);
  const isOther = (other: PlacedEffect): boolean => !isSameEffect(other, call);
  // One effect inside a tool with `effect: false` stands for the tool's whole call.
  const isOtherCall = (other: PlacedEffect): boolean =>
    call.effect.inTool === undefined ? isOther(other) : !areSiblings(other, call);
  const matters = (other: PlacedEffect): boolean =>
    other.effect.inTool !== undefined || maySendKey(tx, other) || isStanding(readState(tx, other));

  for (const digest of listDigests(call.effect)) {
    const differs = digest === equality?.digest ? isOther : isOtherCall;
    addToList(app, root, digest, call, (other) => differs(other) && matters(other));
  }
  const toolListName = findToolListName(call.effect);
  if (toolListName !== undefined) addToList(app, root, toolListName, call, isOtherCall);
  if (equality?.inner !== undefined)
    addToList(app, root, listNames.insideTool(equality.inner.tool), call, isOther);
  if (askDigest !== undefined) {
    const isOpen = (other: PlacedEffect): boolean =>
      isOther(other) && other.effect.outcome === null;
    addToList(app, { ...root, user: "" }, listNames.asking(askDigest), call, isOpen);
  }
}

/** Tells the worker, before it calls, that the call is prevented or which key it must use. */
export function describeCallToWorker(
  tx: StateReader,
  call: PlacedEffect,
): CommandResult["equalCall"] {
  const { effect } = call;
  if (effect.preventedBy !== undefined)
    return effect.preventedBy === "once" ? { isDuplicate: true } : { isBlocked: true };
  if ((effect.equality ?? effect.key ?? effect.write) === undefined || isLookup(effect))
    return undefined;
  const key = getStoredKey(effect);
  const unknown = hasUnknownTry(effect) ? ({ isInDoubt: true } as const) : undefined;
  if (key === undefined) return unknown;
  return {
    key,
    ...unknown,
    ...(sharesKey(tx, call) && { sharesKey: true }),
    ...(findReusedResult(tx, call) && { mayReuse: true }),
  };
}

/** Whether another call may have happened under this call's key. */
function sharesKey(tx: StateReader, call: PlacedEffect): boolean {
  const { effect } = call;
  if (findWrite(tx, effect) === undefined) return false;
  const hasWritten = readWrite(tx, effect).requests !== undefined;
  // Inside a tool, the same `key` means the same call in another try of that tool.
  const isOtherCall = (use: PlacedEffect): boolean =>
    !isSameEffect(use, call) &&
    !isRunOf(use, call) &&
    (effect.key === undefined || use.effect.key !== effect.key || use.effect.state === "failed");
  return listSenders(tx, call).some(
    (use) => isOtherCall(use) && (hasWritten || mayHaveHappened(use.effect)),
  );
}
