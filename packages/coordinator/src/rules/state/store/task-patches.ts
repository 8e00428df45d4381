/**
 * Keeps what `turn.patched` needs to give one result to a whole task: its earlier results, and the
 * versions of the code that have run the task. Both are stored with the outermost task, so that
 * subagents share them, and a dispatch need not read earlier steps. A task that calls no patch and
 * runs on one version needs no record.
 */

import { CHECK_STEP } from "@triad/protocol";
import {
  PATCHED_NOTE,
  readShortVersion,
  SHORT_VERSION_LENGTH,
  type TaskPatches,
} from "@triad/protocol/internal";
import type { EffectRecord } from "../records/effect-records.ts";
import { keys } from "../records/keys.ts";
import type { TaskRecord } from "../records/records.ts";
import type { StepRecord } from "../records/step-records.ts";
import { sortedEntries } from "../sorted-fields.ts";
import { findRootTask, listCallChain } from "./callers.ts";
import type { JournalAddress } from "./journal.ts";
import type { StateReader } from "./state-reader.ts";
import type { Transaction } from "./transaction.ts";

/** Further patches of a task are decided only by its versions. */
const RESULTS_MAX = 1_000;
/** Of any two versions, one differs from that of the code that asks. */
const VERSIONS_MAX = 2;
/** How many effects are searched for the results of a task from before level 10. */
const SEARCHED_EFFECTS_MAX = 1_000;

const readStored = (tx: StateReader, root: string): TaskPatches =>
  tx.get(keys.patches(root)) ?? { results: {}, versions: [] };

/** Undefined for any other effect than a patch, and during an undo, where new patches are false. */
function readResult({ kind, name, undoes, outcome }: EffectRecord): boolean | undefined {
  const isPatch = kind === "note" && name === PATCHED_NOTE && undoes === undefined;
  return isPatch && outcome?.kind === "returned" ? outcome.value === "true" : undefined;
}

/** Call this when an effect has got its outcome. Once a patch is false, it stays false. */
export function storePatchResult(tx: Transaction, task: TaskRecord, effect: EffectRecord): void {
  const result = readResult(effect);
  if (result === undefined) return;
  const root = findRootTask(tx, task).id;
  const { results, versions } = readStored(tx, root);
  const earlier = results[effect.inputDigest];
  const isChange =
    earlier === undefined ? Object.keys(results).length < RESULTS_MAX : earlier && !result;
  if (isChange)
    tx.put(keys.patches(root), { results: { ...results, [effect.inputDigest]: result }, versions });
}

/** Call this when a step was committed. The versions of the very first step are not stored. */
export function storeStepVersions(tx: Transaction, task: TaskRecord, step: StepRecord): void {
  if (task.parent === undefined && step.n === 1) return;
  const root = findRootTask(tx, task).id;
  const first = listStepVersions(tx, root, 1);
  const others = listStepVersions(tx, task.id, step.n).filter((one) => !first.includes(one));
  if (others.length === 0) return;
  const stored = readStored(tx, root);
  const versions = [...new Set([...stored.versions, ...others])].slice(0, VERSIONS_MAX);
  if (versions.length > stored.versions.length) tx.put(keys.patches(root), { ...stored, versions });
}

/** Whether `turn.patched` has given one of the tasks the old code, and the other one the new. */
export function haveTakenOtherPaths(tx: StateReader, a: TaskRecord, b: TaskRecord): boolean {
  const [first, second] = [a, b].map((task) => readStored(tx, findRootTask(tx, task).id).results);
  return sortedEntries(first ?? {}).some(([patch, result]) => second?.[patch] === !result);
}

export function removePatches(tx: Transaction, task: string): void {
  if (tx.get(keys.patches(task)) !== undefined) tx.remove(keys.patches(task));
}

/** The version that has made the call, if that is known. */
function listCallVersion(
  tx: StateReader,
  { task, step, member }: JournalAddress,
  n: number,
): readonly string[] {
  const version = readShortVersion(tx.get(keys.effect(task, step, member, n))?.like ?? "");
  return version === "" ? [] : [version];
}

/** The versions that have made the step's first call, and that have finished it. */
function listStepVersions(tx: StateReader, task: string, step: number): readonly string[] {
  const hasHadDeployment = (tx.rollout()?.known?.length ?? 0) > 1;
  const last = hasHadDeployment ? tx.step(task, step)?.version : undefined;
  const first = listCallVersion(tx, { task, step, member: 0 }, 1);
  return last === undefined ? first : [...first, last.slice(0, SHORT_VERSION_LENGTH)];
}

/** For a member of the task's open step. Undefined if there is nothing to know. */
export function readTaskPatches(
  tx: StateReader,
  task: TaskRecord,
  member: number,
): TaskPatches | undefined {
  const { n: step = CHECK_STEP, members = [] } = task.step ?? {};
  const chain = listCallChain(tx, task);
  const root = chain.at(-1) ?? task;
  const stored = readStored(tx, root.id);
  const otherMembers = members.filter((other) => other.member !== member);
  const versions = new Set([
    ...stored.versions,
    ...(root !== task || step > 1 ? listStepVersions(tx, root.id, 1) : []),
    ...chain.flatMap(({ parent }) => (parent ? listCallVersion(tx, parent, parent.n) : [])),
    ...otherMembers.flatMap((other) =>
      listCallVersion(tx, { task: task.id, step, member: other.member }, 1),
    ),
  ]);

  const isOld = root.openedAt <= (tx.meta().patchesStoredAfter ?? -1);
  const oldResults = isOld ? searchResults(tx, root.id) : {};
  // An unknown result may be true, so the versions must not make it false.
  if (oldResults === undefined) return { ...stored, versions: [] };
  const results = { ...oldResults, ...stored.results };
  return versions.size + Object.keys(results).length === 0
    ? undefined
    : { results, versions: [...versions] };
}

/** Below level 10, only the journals have the results. Undefined if they are too long to search. */
function searchResults(tx: StateReader, root: string): TaskPatches["results"] | undefined {
  const results: Record<string, boolean> = {};
  const tasks = new Set([root]);
  let effectsLeft = SEARCHED_EFFECTS_MAX;
  for (const task of tasks) {
    for (const effect of tx.first(keys.allEffects(task), effectsLeft).values()) {
      if (--effectsLeft === 0) return undefined;
      if (effect.call !== undefined) tasks.add(effect.call);
      const result = readResult(effect);
      if (result !== undefined)
        results[effect.inputDigest] = result && results[effect.inputDigest] !== false;
    }
  }
  return results;
}
