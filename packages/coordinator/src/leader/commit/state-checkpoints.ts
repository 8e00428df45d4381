/**
 * Takes checkpoints of the state and keeps the latest hashes. Coordinators compare them with each
 * other.
 */

import type { Sha256 } from "../../ports.ts";
import {
  type Checkpointable,
  Checkpoints,
  type SinceCheckpoint,
} from "../../rules/state/store/checkpoint.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";

const HASHES_KEPT = 16;

export class StateCheckpoints {
  private readonly state: Checkpointable & StateReader;
  private readonly sha256: Sha256;
  private readonly isDue: (since: SinceCheckpoint) => boolean;
  private readonly kept = new Map<number, string>();
  private current: Checkpoints;

  constructor(
    state: Checkpointable & StateReader,
    sha256: Sha256,
    isDue: (since: SinceCheckpoint) => boolean,
  ) {
    this.state = state;
    this.sha256 = sha256;
    this.isDue = isDue;
    this.current = new Checkpoints(state, sha256, isDue);
  }

  /** Index → state hash at that index. */
  get hashes(): ReadonlyMap<number, string> {
    return this.kept;
  }

  /** Whether anything was applied since the last checkpoint. */
  get isBehind(): boolean {
    return this.current.isBehind;
  }

  /**
   * Call this after each applied entry, with its weight. Returns true if a checkpoint was taken.
   */
  applied(weight: number): boolean {
    const isTaken = this.current.applied(weight) !== undefined;
    if (isTaken) this.keep();
    return isTaken;
  }

  /** A snapshot replaced the state. */
  restored(): void {
    this.kept.clear();
    this.current = new Checkpoints(this.state, this.sha256, this.isDue);
    this.keep();
  }

  private keep(): void {
    const { index, stateHash } = this.state.checkpoint;
    this.kept.set(index, stateHash);
    const oldest = this.kept.keys().next();
    if (this.kept.size > HASHES_KEPT && !oldest.done) this.kept.delete(oldest.value);
  }
}
