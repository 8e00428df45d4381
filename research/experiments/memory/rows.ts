/** The contents of a row of `experiment memory`. */
import type { Row } from "../harness/experiment.ts";

export interface Crowd {
  /** The number of active agents, each with its own conversation. */
  readonly agents: number;
  /**
   * The number of agents in the team, as the cluster reports it. Missing in rows of version 3,
   * where all agents were active.
   */
  readonly registered?: number;
  readonly hops: number;
  readonly waitMs: number;
  readonly idle: Readonly<Record<string, number>>;
  readonly peak: Readonly<Record<string, number>>;
  readonly after: Readonly<Record<string, number>>;
  readonly idleMib: number;
  readonly peakMib: number;
  readonly afterMib: number;
  readonly stateBytes: number;
  /** The number of stored contexts, one per agent and conversation. */
  readonly triples: number;
  readonly steps: number;
  /** The idle share of processor time before the load. The rest was other work on the machine. */
  readonly processorsIdle: number;
  /**
   * The share of processor time under load that neither the cluster nor its load used. Missing in
   * rows of version 2.
   */
  readonly processorsOther?: number;
  /** Processor time of all cluster processes under load. Missing in rows of version 3. */
  readonly processorMsPerStep?: number;
  /**
   * The mean time from a step's start to the next one's. Missing in rows of version 3, which
   * counted steps in a time window instead (see pace.ts).
   */
  readonly stepMs?: number;
  readonly stepsPerSecond: number;
  readonly waitingPerSecond: number;
}

export const crowdsOf = (rows: readonly Row[]): readonly Crowd[] =>
  rows.map(({ values }) => values as unknown as Crowd);

export const registeredIn = ({ registered, agents }: Crowd): number => registered ?? agents;
/** Whether all agents of the team are active. */
export const isAlone = (crowd: Crowd): boolean => registeredIn(crowd) === crowd.agents;
