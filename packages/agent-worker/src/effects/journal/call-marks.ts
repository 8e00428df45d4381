/**
 * What a call has done beside returning a value. It is recorded with the result, so that a replay
 * knows it too. From feature level 4.
 */

import {
  type EffectDone,
  type FactsDelta,
  type FileView,
  type Json,
  limits,
} from "@triad/protocol";
import { StepStorage } from "../../step-storage.ts";

export interface CallMarks {
  /** The files that it has made for the answer. */
  files: readonly FileView[];
  /** It has used the memory of the task's user. */
  isPrivate: boolean;
  /** The facts that name the workspace, if it has changed that. */
  facts?: FactsDelta | undefined;
  /** Its code has taken its idempotency key. */
  hasReadKey?: true;
  /** The service that has answered it. */
  reached?: string;
  failedModels?: EffectDone["failedModels"];
  invalidCalls?: EffectDone["invalidCalls"];
}

/** Those of the call that is running here. */
export const callMarks: StepStorage<CallMarks> = new StepStorage();

/** What is recorded with the error of a picked model. */
export const pickedModelErrors: WeakMap<
  object,
  Pick<EffectDone, "fallback" | "isCustomersFault">
> = new WeakMap();

export const createMarks = (): CallMarks => ({ files: [], isPrivate: false });

export function markPrivate(): void {
  const marks = callMarks.getStore();
  if (marks !== undefined) marks.isPrivate = true;
}

export function markKeyRead(): void {
  const marks = callMarks.getStore();
  if (marks !== undefined) marks.hasReadKey = true;
}

/** For code that reads all facts on behalf of a call. */
export const runUnmarked = <T>(run: () => T): T => callMarks.run(createMarks(), run);

/** The same code has made the file again, so the later one counts. */
export const addOrReplaceFile = (
  files: readonly FileView[],
  file: FileView,
): readonly FileView[] => [...files.filter(({ name }) => name !== file.name), file];

/** Lets a call that reads a fact of the user be private. Returns the same object. */
export function watchUserFacts(facts: Record<string, Json>): Record<string, Json> {
  for (const name of Object.keys(facts).filter((one) => one.startsWith(limits.USER_FACT_PREFIX))) {
    let value = facts[name] as Json;
    Object.defineProperty(facts, name, {
      get() {
        markPrivate();
        return value;
      },
      set(given: Json) {
        if (Object.isFrozen(facts))
          throw new TypeError(`Cannot assign to read only property '${name}' of the facts`);
        value = given;
      },
    });
  }
  return facts;
}
