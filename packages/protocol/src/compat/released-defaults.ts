import type { Defaults } from "../team/defaults.ts";

/** The settings of 0.8.0. A function that it has released with them must not ask for more. */
export type ReleasedDefaults = Omit<
  Defaults,
  | "checksNewModels"
  | "failsOverForCustomersKey"
  | "handlesUnknownErrors"
  | "keepsRejectedAnswer"
  | "overtakesWaitingCalls"
  | "releasesEndedStarts"
  | "resumesChatWork"
  | "retriesInPlace"
  | "stopsAtNewWrites"
  | "stopsAtReplacedCalls"
  | "verifiesDeployments"
>;
