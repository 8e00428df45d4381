/** Marks the code of a `readOnly` tool or effect, and of all calls inside it. */
import { StepStorage } from "../step-storage.ts";

const readOnlyCall = new StepStorage<true>();

export const markIfReadOnly = <T>(readOnly: boolean | undefined, code: () => T): T =>
  readOnly === true ? readOnlyCall.run(true, code) : code();

export const isInReadOnlyCall = (): boolean => readOnlyCall.getStore() === true;
