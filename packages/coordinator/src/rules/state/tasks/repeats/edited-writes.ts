/**
 * A recorded tool keeps its idempotency key for a repeat, whatever a deployment has changed. But the
 * writes inside a tool with `effect: false` or a chat agent's tool have keys of their own, and an
 * edit may rename such a write or change its input. This finds the earlier form of such a write, so that it is not paid twice.
 */

import { readShortVersion } from "@triad/protocol/internal";
import type { EffectRecord } from "../../records/effect-records.ts";
import type { Application } from "../../store/application.ts";
import { findRootTask } from "../../store/callers.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { haveTakenOtherPaths } from "../../store/task-patches.ts";
import {
  isSameEffect,
  isSameStep,
  isSameToolCall,
  listRelatedConversations,
  type PlacedEffect,
  readList,
  writeList,
} from "../call-history/call-lists.ts";
import { type ListedCall, readListedCall } from "./listed-calls.ts";

const getListName = ({ equality }: EffectRecord): string | undefined =>
  equality?.inner && `writes ${equality.inner.tool}`;

/** Whether both writes are inside the same call of a tool. */
export const areSiblings = (a: PlacedEffect, b: PlacedEffect): boolean =>
  isSameToolCall(a, b) ||
  (isSameStep(a.place, b.place) &&
    a.effect.parent !== undefined &&
    a.effect.parent === b.effect.parent);

export function indexWriteOfTool(app: Application, write: PlacedEffect): void {
  const name = getListName(write.effect);
  if (name === undefined) return;
  const root = findRootTask(app.tx, write.task);
  const others = readList(app.tx, root, name).filter((other) => !isSameEffect(other, write));
  writeList(app, root, name, [...others, write]);
}

/** The latest writes of the calls that have the same tool and arguments as this write's call. */
export function readWritesOfTool(tx: StateReader, write: PlacedEffect): readonly PlacedEffect[] {
  const name = getListName(write.effect);
  if (name === undefined) return [];
  const root = findRootTask(tx, write.task);
  return listRelatedConversations(tx, root).flatMap((conversation) =>
    readList(tx, root, name, conversation),
  );
}

/** Finds the write of an earlier call that holds its key, and that an edit has changed into this one. */
export function findEarlierForm(
  tx: StateReader,
  write: PlacedEffect,
  writesOfTool: readonly PlacedEffect[],
  hasSameOuterKey: (other: PlacedEffect) => boolean,
): ListedCall | undefined {
  const earlier = writesOfTool.filter(
    (other) => !areSiblings(other, write) && ranOtherCode(tx, other, write),
  );
  const { digest } = write.effect.equality ?? {};
  const isUnchanged = earlier.some(({ effect }) => effect.equality?.digest === digest);
  if (isUnchanged) return undefined;
  const holders = earlier
    .filter((other) => mayBeEdited(other.effect, write.effect))
    .flatMap((other) => readListedCall(tx, other, "effect") ?? [])
    // Without the edit, the write would have got this key again, even if it has not failed.
    .filter((other) => other.holdsKey || (isRunningOrDone(other) && hasSameOuterKey(other)));
  // Several equal calls may have left their keys, and each repeat takes one of them.
  const forms = new Set(holders.map(({ effect }) => effect.equality?.digest));
  const holder = holders.find(hasSameOuterKey) ?? holders[0];
  return holder !== undefined && forms.size === 1 ? { ...holder, holdsKey: true } : undefined;
}

/**
 * Finds this same write in an earlier repeat of the tool, where it got the key of its earlier form.
 * A key that is derived from the tool's key would differ from that one.
 */
export function findEditedRepeat(
  tx: StateReader,
  write: PlacedEffect,
  writesOfTool: readonly PlacedEffect[],
  hasSameOuterKey: (other: PlacedEffect) => boolean,
): ListedCall | undefined {
  const { digest } = write.effect.equality ?? {};
  const repeat = writesOfTool
    .filter(({ effect }) => effect.editedFrom !== undefined && effect.equality?.digest === digest)
    .filter((other) => !areSiblings(other, write) && hasSameOuterKey(other))
    .flatMap((other) => readListedCall(tx, other, "effect") ?? [])
    .find(isRunningOrDone);
  return repeat && { ...repeat, holdsKey: true };
}

const isRunningOrDone = ({ state }: ListedCall): boolean => state === "running" || state === "done";

/** Another version has made the write, or the other path of a patch in the same version. */
const ranOtherCode = (tx: StateReader, earlier: PlacedEffect, now: PlacedEffect): boolean =>
  readShortVersion(earlier.effect.like ?? "") !== readShortVersion(now.effect.like ?? "") ||
  haveTakenOtherPaths(tx, earlier.task, now.task);

/** The writes have the same name, or else the same `id` or input. */
function mayBeEdited(earlier: EffectRecord, now: EffectRecord): boolean {
  const [before, after] = [earlier.equality?.inner, now.equality?.inner];
  if (before?.content === after?.content) return true;
  return earlier.name === now.name && !(before?.isIdentified && after?.isIdentified);
}
