/**
 * An agent as the router sees it: its skill statistics, its current load, and its affinity to the
 * text. The caller collects these.
 */
import type { MatrixRow } from "./matrix-row.ts";

export interface RoutingCandidate {
  readonly agent: string;
  /** Its rows of the capability matrix M, one per declared skill. */
  readonly skills: Readonly<Record<string, MatrixRow>>;
  /** Steps assigned to it, including those appended but not yet applied. */
  readonly inFlight: number;
  /** Its slots for steps on all live workers, both free and used. */
  readonly capacity: number;
  /** How well the text fits it. 0 if the text does not decide. */
  readonly affinity: number;
  /** How well the text of the previous turn fits the agent. */
  readonly lastTurnAffinity: number;
  /** Whether it was compared with the text. */
  readonly hasExamples: boolean;
}
