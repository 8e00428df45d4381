/**
 * Reads the records of early releases, which lack fields that the journal now relies on. A task
 * may wait for months, so such records can still be replayed.
 */

import type { TaskError } from "@triad/protocol";
import type { RecordedEffect } from "../core/index.ts";
import { recordToError } from "../effects/errors/thrown-error.ts";
import { isOutcomeUnknown } from "../effects/errors/unknown-outcome.ts";
import type { CallPolicy } from "../effects/policy.ts";

/**
 * Records of the first release have no `like`, and no `again` that says which failure has ended an
 * attempt. So each such failure of an earlier attempt is repeated.
 */
export function isUnmarkedFailure(record: RecordedEffect, attempt: number): boolean {
  return record.like === undefined && record.outcome?.kind === "threw" && record.attempt < attempt;
}

/**
 * Records from before feature level 3 have no flag for an unknown outcome. So the recorded error is classified again,
 * to see whether the call may have happened.
 */
export function hasUnmarkedUnknownOutcome(policy: CallPolicy, error: TaskError): boolean {
  return isOutcomeUnknown(policy, recordToError(error));
}
