/**
 * Tells a dead leader from a busy one. A silent leader gets the whole election timeout. If the bus
 * knows that it is gone, or if there is none, Raft's clock runs faster.
 *
 * This only changes when an election begins. No read relies on a lease, so a wrong answer of the
 * bus costs an election at most.
 */
import { NONE } from "../../raft/types.ts";
import type { RaftBus } from "./ports.ts";

/** Without a leader, an election timeout takes this long. */
const QUICK_ELECTION_MS = 300;
/** The bus is asked once the leader has been silent for this long. */
const SUSPECT_MS = 100;

export interface LeaderWatchOptions {
  readonly bus: Pick<RaftBus, "probe">;
  readonly tickMs: number;
  readonly electionTicks: number;
  /** Called when the bus knows that the leader is gone, so that the next tick need not be awaited. */
  readonly onGone: () => void;
}

export class LeaderWatch {
  readonly #bus: Pick<RaftBus, "probe">;
  readonly #electionTicks: number;
  readonly #suspectTicks: number;
  readonly #speedUp: number;
  readonly #onGone: () => void;
  #goneLeader = NONE;
  #isProbing = false;

  constructor({ bus, tickMs, electionTicks, onGone }: LeaderWatchOptions) {
    this.#bus = bus;
    this.#electionTicks = electionTicks;
    this.#suspectTicks = Math.ceil(SUSPECT_MS / tickMs);
    this.#speedUp = Math.max(1, Math.round((electionTicks * tickMs) / QUICK_ELECTION_MS));
    this.#onGone = onGone;
  }

  /**
   * How many ticks of Raft one real tick counts, for a node that does not lead.
   * @param silentTicks Raft's ticks since the leader's last message
   */
  countTicks(leader: number, silentTicks: number): number {
    if (leader === NONE) return this.#speedUp;
    if (silentTicks < this.#suspectTicks) {
      this.#goneLeader = NONE;
      return 1;
    }
    // Only the random part of the timeout is left, which keeps the candidates apart.
    if (leader === this.#goneLeader)
      return Math.max(this.#speedUp, this.#electionTicks - silentTicks);
    this.#probe(leader);
    return 1;
  }

  #probe(leader: number): void {
    if (this.#isProbing || this.#bus.probe === undefined) return;
    this.#isProbing = true;
    this.#bus.probe(leader, (isGone) => {
      this.#isProbing = false;
      if (!isGone) return;
      this.#goneLeader = leader;
      this.#onGone();
    });
  }
}
