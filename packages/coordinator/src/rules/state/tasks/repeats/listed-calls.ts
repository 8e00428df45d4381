/**
 * Reads the calls of a list (call-lists.ts) with their states, and says which of them hold their
 * idempotency key for a repeat. `digest` is the hash of a tool and its input, and `root` is the
 * outermost caller of a task.
 */

import { effectKind } from "@triad/protocol";
import type { CallState } from "@triad/protocol/internal";
import { isInRounds } from "../../conversations/pinned-view.ts";
import type { EffectRecord } from "../../records/effect-records.ts";
import { readEffect, readKey } from "../../records/effects/stored.ts";
import type { TaskRecord } from "../../records/records.ts";
import type { StateReader } from "../../store/state-reader.ts";
import {
  listRelatedConversations,
  type PlacedEffect,
  readList,
} from "../call-history/call-lists.ts";
import {
  type Call,
  getEffectState,
  hasAsked,
  listCalls,
  readStepState,
  type StepState,
} from "../call-history/call-states.ts";

export interface ListedCall extends PlacedEffect {
  readonly state: CallState;
  /** The tool's whole call. Only an effect inside a tool, or a tool that has asked, has this. */
  readonly call: Call | undefined;
  /** The call has failed or has no result, and a repeat of it gets the same idempotency key. */
  readonly holdsKey: boolean;
}

/** A call that a person has edited is equal to calls with either set of arguments. */
export function listDigests({ equality, inTool, edit }: EffectRecord): readonly string[] {
  if ((equality ?? inTool ?? edit) === undefined) return [];
  const digests = [equality?.digest, inTool?.digest, edit?.proposedDigest, edit?.digest];
  return [...new Set(digests)].filter((digest) => digest !== undefined);
}

/** The calls with this digest, the oldest first. */
export function readEqualCalls(
  tx: StateReader,
  root: TaskRecord,
  digest: string,
  conversation?: string,
): readonly ListedCall[] {
  return readList(tx, root, digest, conversation)
    .filter(({ effect }) => listDigests(effect).includes(digest))
    .flatMap((listed) => {
      // An effect inside a tool is listed for itself, and for that tool.
      const isForItself = listed.effect.equality?.digest === digest;
      return readListedCall(tx, listed, isForItself ? "effect" : "tool") ?? [];
    });
}

/** The calls with this digest in all versions of the chat, the oldest first. */
export function readEqualCallsOfChat(
  tx: StateReader,
  root: TaskRecord,
  digest: string,
): readonly ListedCall[] {
  return listRelatedConversations(tx, root)
    .flatMap((conversation) => readEqualCalls(tx, root, digest, conversation))
    .sort(compareStarts);
}

export const compareStarts = (a: PlacedEffect, b: PlacedEffect): number =>
  (a.effect.startedAt ?? 0) - (b.effect.startedAt ?? 0);

/** Reads the state of a listed call. Undefined if another record represents the call. */
export function readListedCall(
  tx: StateReader,
  listed: PlacedEffect,
  standsFor: "effect" | "tool",
): ListedCall | undefined {
  const { effect } = listed;
  if (readKey(effect).is === "passedOn") return undefined;
  const step = readStepOfCall(tx, listed);
  const isInTool = effect.inTool !== undefined;
  const call =
    isInTool || hasAsked(effect)
      ? listCalls(step).find(({ effects }) => effects.some(({ n }) => n === effect.n))
      : undefined;
  // A tool that has asked a person goes on in a later record. Only its last record counts.
  if (hasAsked(effect) && call?.effect.n !== effect.n) return undefined;

  const hasToolFailed =
    isInTool &&
    call?.state === "unknown" &&
    (call.effect.toolEnd !== undefined || step.unfinished === "unknown");
  const holdsKey = (one: EffectRecord): boolean =>
    keepsKey(one, getEffectState(step, one), hasToolFailed);
  if (isInTool && standsFor === "tool" && call !== undefined)
    return { ...listed, call, state: call.state, holdsKey: call.effects.some(holdsKey) };
  return { ...listed, call, state: getEffectState(step, effect), holdsKey: holdsKey(effect) };
}

/**
 * After an undo, a retry asks a round's model again. No worker continues the unfinished calls of the
 * previous response, so for them the step is over, although it is open again.
 */
function readStepOfCall(tx: StateReader, { task, place, effect }: PlacedEffect): StepState {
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

/**
 * Whether a repeat of this call gets the same idempotency key. That depends on the record's
 * `keyUse`, which key-rule.ts of the protocol computes.
 */
function keepsKey(record: EffectRecord, state: CallState, hasToolFailed: boolean): boolean {
  const { equality, keyUse, outcome, onDoubt } = record;
  const effect = equality?.rule === undefined ? undefined : readEffect(record);
  if (effect?.kind !== "action" || effect.key.is === "freed" || effect.key.is === "passedOn")
    return false;
  // While a person is asked what has happened, the key is theirs to decide about.
  if (effect.progress === "asked" || effect.decidedOutcome !== undefined) return false;
  switch (state) {
    case "unknown":
      return outcome === null || keyUse !== "refused";
    case "failed":
      // Before level 7, nobody watched whether a failure was a rejection by the service.
      return keyUse !== undefined && keyUse !== "refused" && onDoubt !== "repeat";
    case "done":
      // If this effect succeeded and its tool failed later, the tool's repeat runs it again.
      return hasToolFailed;
    default:
      return false;
  }
}
