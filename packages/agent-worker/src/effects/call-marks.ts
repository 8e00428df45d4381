/**
 * Collects what a call has done besides returning a value, such as attaching a file. The running
 * code sets these marks through its async context. They are recorded with the result, so that a
 * replay knows them too.
 */

import type { EffectDone, FactsDelta, FileView, Json } from "@triad/protocol";
import { StepStorage } from "../step-storage.ts";
import type { RecordedChanges } from "./call.ts";

/** The facts that some code has read. One that it has read from `turn.facts` has that value. */
export type ReadFacts = Map<string, Json | undefined>;

export interface CallMarks {
  /** The files that the call has attached to the step's output. */
  files: readonly FileView[];
  /** The call has read the memory of the task's user, so its result must not reach other users. */
  isPrivate: boolean;
  /** The facts that describe the workspace, if the call has changed it. */
  facts?: FactsDelta | undefined;
  /** The changes of facts that came with the reused result of an equal call. */
  reusedChanges?: RecordedChanges;
  readFacts?: ReadFacts;
  /** For a tool: returns its copy of the facts. */
  getFacts?: () => Record<string, Json>;
  /** For a tool: gets the result of `turn.latestFacts()`, and returns the facts to give its code. */
  onLatestFacts?: (latest: FactsDelta) => FactsDelta;
  /** The call's code has read its idempotency key. */
  hasReadKey?: true;
  /** The service that has responded to the call. */
  reached?: string;
  failedModels?: EffectDone["failedModels"];
  invalidCalls?: EffectDone["invalidCalls"];
  /** Identifies the running call for the tasks that its code starts. It is not recorded. */
  readonly call?: { readonly n: number; readonly key: string } | undefined;
}

/** The marks of the call whose code runs in this async context. */
export const callMarks: StepStorage<CallMarks> = new StepStorage();

/** The fields to record with the error of a model that was chosen for this request. */
export const pickedModelErrors: WeakMap<
  object,
  Pick<EffectDone, "fallback" | "isCustomersFault">
> = new WeakMap();

export const createMarks = (): CallMarks => ({ files: [], isPrivate: false });

export function markPrivate(): void {
  const marks = callMarks.getStore();
  if (marks !== undefined) marks.isPrivate = true;
}

/** @param outside gets the name if no call is running in this async context */
export function markFactRead(name: string, outside: ReadFacts, value?: Json): void {
  const marks = callMarks.getStore();
  if (marks !== undefined) marks.readFacts ??= new Map();
  const reads = marks?.readFacts ?? outside;
  if (reads.get(name) === undefined) reads.set(name, value);
}

export function markKeyRead(): void {
  const marks = callMarks.getStore();
  if (marks !== undefined) marks.hasReadKey = true;
}

/**
 * Runs code whose marks are discarded, such as Triad's own code that copies all facts for a call.
 */
export const runUnmarked = <T>(run: () => T): T => callMarks.run(createMarks(), run);

/** If the same code makes a file of the same name again, the later one replaces the earlier one. */
export const addOrReplaceFile = (
  files: readonly FileView[],
  file: FileView,
): readonly FileView[] => [...files.filter(({ name }) => name !== file.name), file];
