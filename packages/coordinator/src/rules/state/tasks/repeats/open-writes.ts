/**
 * Finds the earlier call whose idempotency key a new call takes. A model that repeats a failed
 * payment must send the old key, so that the provider pays once.
 *
 * The rule: a call takes the key of an equal write whose outcome it can't know. A use of that write
 * has ended without a result, and the caller knows of no later use. Or the write belongs to another
 * answer to the same message (alternatives.ts). An approval calls the same
 * function, so its warning is true.
 */

import { effectKind, kindOf } from "@triad/protocol";
import type { CallState } from "@triad/protocol/internal";
import { isInRounds } from "../../conversations/pinned-view.ts";
import { findNewestSender, isClosed, listSenders, readWrite } from "../../ledger/writes.ts";
import type { EffectRecord } from "../../records/effect-records.ts";
import { hasAsked, hasResult } from "../../records/effects/stored.ts";
import { findRootTask } from "../../store/callers.ts";
import { isSameEffect, isSameStep, type PlacedEffect } from "../../store/placed-effects.ts";
import type { StateReader } from "../../store/state-reader.ts";
import {
  type Call,
  createCall,
  getEffectState,
  isInUndo,
  listCalls,
  readStepState,
  type StepState,
} from "../call-history/call-states.ts";
import { areAlternatives } from "./alternatives.ts";

/** How long the user's later messages get the key. The approval may take much longer. */
const INHERITANCE_MS = 24 * 3_600_000;

export const hasSameRoot = (tx: StateReader, a: PlacedEffect, b: PlacedEffect): boolean =>
  findRootTask(tx, a.task).id === findRootTask(tx, b.task).id;

/** Whether both are the same effect, or are inside the same call of a tool. */
export const areSiblings = (a: PlacedEffect, b: PlacedEffect): boolean =>
  isSameEffect(a, b) ||
  (isSameStep(a.place, b.place) &&
    getEnclosingCall(a.effect) !== undefined &&
    getEnclosingCall(a.effect) === getEnclosingCall(b.effect));

const getEnclosingCall = ({ parent, inTool }: EffectRecord): number | string | undefined =>
  parent ?? inTool?.toolCall;

/**
 * @param call a call, or its approval
 * @param equalCalls the oldest first
 */
export function findOpenWrite(
  tx: StateReader,
  call: PlacedEffect,
  equalCalls: readonly PlacedEffect[],
): PlacedEffect | undefined {
  const writes = equalCalls
    .filter((other) => maySendKey(tx, other))
    .map((other) => listSenders(tx, other));
  if (writes.length === 0) return undefined;
  const records = listRecordsOfCall(tx, call);
  const madeAt = findCallTime(records);
  const isRepeatOf = (use: PlacedEffect): boolean => {
    if (isMadeAnew(use.effect) || !lacksResult(tx, use) || isInOtherOpenTool(tx, use, call))
      return false;
    const { startedAt = 0, endedAt = startedAt, onDoubt } = use.effect;
    const isRecent = onDoubt !== "repeat" && madeAt - endedAt <= INHERITANCE_MS;
    return isRecent || hasSameRoot(tx, use, call);
  };
  const isAlternative = (use: PlacedEffect): boolean => areAlternatives(tx, use, call);
  const isOwn = (use: PlacedEffect): boolean => hasSameRoot(tx, use, call) && !isAlternative(use);
  const isUnknown = (later: PlacedEffect, use: PlacedEffect): boolean => {
    // A deployment has added a write to the tool, which was taken for a new form of this one.
    if (areSiblings(later, call)) return getDigest(later) !== getDigest(call);
    // Another task or member has repeated this one's call, and this one's model does not know that.
    return isOwn(use) && !isOwn(later);
  };
  const isOpenToCall = (use: PlacedEffect, i: number, uses: readonly PlacedEffect[]): boolean =>
    isRepeatOf(use) && uses.slice(i + 1).every((later) => isUnknown(later, use));
  // An approval that has shown the key of an earlier call keeps that promise.
  const promised = records
    .flatMap(({ recent }) => recent?.calls ?? [])
    .find((one) => one.hasSameKey);
  const isPromised = (uses: readonly PlacedEffect[]): boolean =>
    uses.some((use) => use.task.id === promised?.task) &&
    !uses.some((use) => areSiblings(use, call));
  // Of several parallel repeats, each takes a write of its own.
  const senders =
    writes.findLast((uses) => uses.slice(-1).some(isRepeatOf)) ??
    writes.findLast((uses) => uses.some(isOpenToCall)) ??
    writes.findLast(isPromised) ??
    // If two answers each order twice, the first orders count as one, and so do the second ones.
    writes.find((uses) => uses.every(isAlternative));
  return senders?.at(-1);
}

/** The repeat of a failed write that has not sent its key is a second write, unless `once` stops it. */
const isMadeAnew = (effect: EffectRecord): boolean =>
  effect.isKeyless === true && !hasResult(effect) && effect.equality?.rule !== "once";

export const getDigest = ({ effect }: PlacedEffect): string | undefined => effect.equality?.digest;

/** False if the provider would replay a rejection or an undone result, or an operator decides. */
export const maySendKey = (tx: StateReader, call: PlacedEffect): boolean =>
  readWrite(tx, call.effect).state !== "refused" &&
  findNewestSender(tx, call).effect.state !== "asked" &&
  isStillOpen(tx, call);

/** False once the call's write is freed, or its undo is due. */
export const isStillOpen = (tx: StateReader, call: PlacedEffect): boolean =>
  !isClosed(tx, call.effect) && !isInUndo(readState(tx, findNewestSender(tx, call)));

/** Whether a worker is making the call: it has not thrown, and its run was not interrupted. */
export const isRunning = ({ task, place, effect }: PlacedEffect): boolean =>
  effect.state === "intended" &&
  effect.error === undefined &&
  task.step?.members[place.member]?.fence === effect.fence;

/** Whether the call has ended, and its caller has got no result of it. */
export function lacksResult(tx: StateReader, use: PlacedEffect): boolean {
  const { effect } = use;
  if (effect.equality?.rule === undefined) return false;
  const step = readStepOfCall(tx, use);
  const state = getEffectState(step, effect);
  if (state !== "done")
    return state === "unknown" || (state === "failed" && effect.onDoubt !== "repeat");
  if (!hasResult(effect)) return true;
  // If this effect has succeeded and its tool has failed later, the tool's repeat runs it again.
  const tool = effect.inTool && findToolCall(step, effect);
  const hasToolEnded = tool?.effect.toolEnd !== undefined || step.unfinished === "unknown";
  return tool?.state === "unknown" && hasToolEnded;
}

/** The whole call to which the record belongs. */
export function findToolCall(step: StepState, effect: EffectRecord): Call | undefined {
  // Most calls have one record, and their step may have thousands.
  if (effect.inTool === undefined && !hasAsked(effect)) return createCall(step, [effect]);
  return listCalls(step).find(({ effects }) => effects.some(({ n }) => n === effect.n));
}

export const readState = (tx: StateReader, call: PlacedEffect): CallState =>
  getEffectState(readStepOfCall(tx, call), call.effect);

/**
 * After an undo, a retry asks a round's model again. No worker continues the unfinished calls of the
 * previous response, so for them the step is over, although it is open again.
 */
export function readStepOfCall(tx: StateReader, { task, place, effect }: PlacedEffect): StepState {
  const step = readStepState(tx, task, place.step, place.member);
  if (step.unfinished === "unknown" || effect.outcome !== null) return step;
  const { agent = null, attempt = 0 } = task.step?.members[place.member] ?? {};
  if (effect.attempt >= attempt || agent === null || !isInRounds(tx, task, agent)) return step;
  const response = step.effects.findLast(
    (one) => effectKind(one).operation === "chat" && (one.inTool ?? one.parent) === undefined,
  );
  const isReplaced = response !== undefined && (response.again || response.fence > effect.fence);
  return isReplaced ? { ...step, unfinished: "unknown" } : step;
}

/** A tool that has not ended may retry its inner call, which then needs its key. */
function isInOtherOpenTool(tx: StateReader, inner: PlacedEffect, repeat: PlacedEffect): boolean {
  const around = isSameStep(inner.place, repeat.place) ? listOuterTools(tx, repeat) : [];
  return listOuterTools(tx, inner).some((tool) => {
    if (hasAsked(tool.effect) || around.some((one) => isSameEffect(one, tool))) return false;
    return ["running", "waiting"].includes(readState(tx, tool));
  });
}

/** The recorded tools inside which the call is made, the innermost first. */
export function listOuterTools(tx: StateReader, call: PlacedEffect): readonly PlacedEffect[] {
  const { task, step, member } = call.place;
  const { parent } = call.effect;
  const effect = parent === undefined ? undefined : tx.effect(task, step, member, parent);
  return effect === undefined
    ? []
    : [{ ...call, effect }, ...listOuterTools(tx, { ...call, effect })];
}

/** The call's record and its earlier ones, such as its approval, back to the model's response. */
function listRecordsOfCall(tx: StateReader, { place, effect }: PlacedEffect): EffectRecord[] {
  const { toolCall } = effect.inTool ?? effect;
  const records = [effect];
  for (let n = effect.n - 1; n > 0; n--) {
    const earlier = tx.effect(place.task, place.step, place.member, n);
    if (earlier === undefined) continue;
    if (isModelResponse(earlier)) return [...records, earlier];
    if ((earlier.inTool ?? earlier).toolCall === toolCall) records.push(earlier);
  }
  return records;
}

const isModelResponse = (record: EffectRecord): boolean =>
  kindOf(record) === "model" && record.inTool === undefined;

/** When the model made the call. */
const findCallTime = (records: readonly EffectRecord[]): number =>
  records
    .map((record) => (isModelResponse(record) ? record.endedAt : record.startedAt))
    .findLast((time) => time !== undefined) ?? 0;
