/**
 * Tests a new version of the team. Until one of its steps has succeeded, the previous version
 * repeats the steps that it fails, and these failures do not count for the tasks. After
 * VERSION_TRIES failures, the previous version takes over again.
 */

import { limits, type TaskError } from "@triad/protocol";
import { keys } from "../records/keys.ts";
import type { Application } from "../store/application.ts";
import { noteHistory } from "../store/history.ts";
import type { StateReader } from "../store/state-reader.ts";
import { getWorkerVersion } from "../store/version-choice.ts";
import { setCurrentVersion } from "./versions.ts";

const REASON_LENGTH = 512;

const hasWorkerUp = (tx: StateReader, version: string | undefined): boolean =>
  tx.workers().some((worker) => worker.state === "up" && getWorkerVersion(tx, worker) === version);

/** Whether the version was taken back, and the one that has replaced it still runs. */
export function isRejected(tx: StateReader, version: string | undefined): boolean {
  const { takenBack, current } = tx.rollout() ?? {};
  return takenBack !== undefined && takenBack.version === version && hasWorkerUp(tx, current);
}

/** Whether the version has only failed so far, while a good one runs. Its workers are not ready. */
export function isVersionFailing(tx: StateReader, version: string): boolean {
  const { current, before, trial } = tx.rollout() ?? {};
  if (version !== current) return isRejected(tx, version);
  return trial !== undefined && trial.failures > 0 && hasWorkerUp(tx, before);
}

/** Call this when a step of this version has succeeded. */
export function noteVersionSuccess(app: Application, version: string | undefined): void {
  const rollout = app.tx.rollout();
  if (rollout?.trial === undefined || rollout.current !== version) return;
  const { trial: _trial, ...rest } = rollout;
  app.tx.put(keys.rollout, rest);
}

/**
 * Call this when a step failed in this version. Returns true if the failure counts against the
 * version, and workers of the previous one can repeat the step.
 */
export function noteVersionFailure(
  app: Application,
  version: string | undefined,
  { code, message }: TaskError,
): boolean {
  const { tx } = app;
  // These steps were running when the version was taken back.
  if (isRejected(tx, version)) return true;
  const rollout = tx.rollout();
  if (rollout?.trial === undefined || rollout.before === undefined || rollout.current !== version)
    return false;
  const { before } = rollout;
  if (!hasWorkerUp(tx, before)) return false;
  const failures = rollout.trial.failures + 1;
  if (failures < limits.VERSION_TRIES) {
    tx.put(keys.rollout, { ...rollout, trial: { failures } });
    return true;
  }
  const reason = `its first ${failures} steps failed, the last one with ${code}: ${message}`.slice(
    0,
    REASON_LENGTH,
  );
  noteHistory(app, { kind: "rolledBack", of: version });
  setCurrentVersion(app, before, 1);
  const after = tx.rollout();
  if (after !== undefined)
    tx.put(keys.rollout, { ...after, takenBack: { version, at: app.at, reason } });
  app.emit({ kind: "takenBack", version, reason });
  return true;
}
