/**
 * `<data-dir>/run/state.json` lists the running processes, for `down`, `scale` and others. Only the
 * supervisor writes it, as a whole, at every change. It is not synced: after a power cut, none of
 * its processes run anyway.
 */

import type { ProcessIdentity } from "@triad/coordinator/process-identity";
import { readJson, writeFileAtomically } from "../files/durable-file.ts";
import type { ChildKind, Death } from "./child-spec.ts";

export interface ChildState {
  readonly name: string;
  readonly kind: ChildKind;
  readonly group?: string;
  readonly pool?: string;
  /** Absent while the child waits for its next start. */
  readonly process?: ProcessIdentity;
  /** The child is being stopped on purpose and will not be started again. */
  readonly stopping: boolean;
  /** There are more of its kind than wanted. It runs until somebody drains it. */
  readonly surplus?: true;
  readonly starts: number;
  /** Deaths in a row, each before the child had lived long enough to reset the count. */
  readonly deaths: number;
  readonly lastExit?: string;
  readonly lastDeath?: Death["kind"];
  /** The child is started again only on request. */
  readonly gaveUp?: boolean;
  readonly logFile: string;
}

export interface SupervisorState {
  readonly version: 1;
  readonly supervisor: ProcessIdentity;
  readonly stopping: boolean;
  /** The names of the variables that its children inherit. Absent before release 1.0. */
  readonly variables?: readonly string[];
  readonly children: readonly ChildState[];
}

export function writeState(file: string, state: SupervisorState): void {
  writeFileAtomically(file, `${JSON.stringify(state, undefined, 1)}\n`, { sync: false });
}

export function readState(file: string): SupervisorState | undefined {
  const state = readJson(file);
  return isState(state) ? state : undefined;
}

function isState(value: unknown): value is SupervisorState {
  return (
    typeof value === "object" &&
    value !== null &&
    "version" in value &&
    value.version === 1 &&
    "children" in value &&
    Array.isArray(value.children) &&
    "supervisor" in value
  );
}
