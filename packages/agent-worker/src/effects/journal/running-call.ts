import { StepStorage } from "../../step-storage.ts";

/**
 * The journal whose call is running here. It detects a call within another call: a replay would
 * skip the outer call, and with it the inner one.
 */
export const journalOfRunningCall: StepStorage<object> = new StepStorage({});
