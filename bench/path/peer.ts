/** The measurements of each system that `bench path` compares. */
export interface Peer {
  readonly name: string;
  readonly stepsPerSecond: Readonly<Record<string, number>>;
  /** If it was measured several times: the steps per second of each round. */
  readonly rounds?: readonly Peer["stepsPerSecond"][];
  readonly hopP50Ms: number;
  readonly hopP99Ms: number;
  readonly hop200OverHop2: number;
}
