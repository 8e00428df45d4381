import type { Defaults } from "../team/defaults.ts";

/**
 * The fields that `Defaults` had in release 0.8.0. A function that was exported with that type must
 * not require newer fields, or its callers would no longer compile.
 */
export type ReleasedDefaults = Omit<
  Defaults,
  | "checksNewModels"
  | "failsOverForCustomersKey"
  | "finishesStoppedChats"
  | "handlesUnknownErrors"
  | "keepsRejectedAnswer"
  | "notesChangedMemory"
  | "overtakesWaitingCalls"
  | "releasesEndedStarts"
  | "resumesChatWork"
  | "retriesInPlace"
  | "stopsAtNewWrites"
  | "stopsAtReplacedCalls"
  | "suggestsAgentNames"
  | "tightensDeployments"
  | "unifiesCallRules"
  | "convertsZod3"
  | "verifiesDeployments"
>;
